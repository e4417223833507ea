package io.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Channels whose client throws, waits for a server or is closed, or knows what cannot be called. */
@Tag("sdk")
class FailingClientTest {

    @RegisterExtension
    final Channels channels = new Channels();

    private final FakeNaming naming = new FakeNaming();

    @TempDir
    Path cache;

    @Test
    void aLookupErrorIsReportedAndRetriedAndShutdownUnsubscribes() {
        channels.register(naming.client());
        naming.fail("getAllInstances", new NoClassDefFoundError("of-the-client"));
        ManagedChannel channel = channels.open("pick_first");

        assertThat(Channels.outcome(channel)).contains("of-the-client");
        naming.mend();
        Await.until("asked again", () -> Channels.outcome(channel).contains("no usable instance"));
        Await.until("subscribed", naming::subscribed);

        channel.shutdownNow();
        Await.until("given back", () -> !naming.subscribed());
    }

    @Test
    @Tag("slow")
    void aRejectedSubscriptionIsRepeatedWhileTheCachedListServes() {
        channels.register(naming.client());
        naming.list(Instance.of("127.0.0.1", channels.greeter("a").port()));
        naming.fail("subscribe", new RegistryException(ErrorCode.FORBIDDEN, "not yet"));

        assertThat(Channels.outcome(channels.open("round_robin"))).isEqualTo("a");
        Await.until("rejected", naming::hasFailed);
        naming.mend();
        Await.until("subscribed", naming::subscribed);
    }

    @Test
    void oneInstanceWithAnImpossiblePortHidesNoOther() {
        channels.register(naming.client());
        naming.list(
                Instance.of("127.0.0.1", 70_000),
                Instance.of("127.0.0.1", channels.greeter("a").port()));

        assertThat(Channels.outcome(channels.open("pick_first"))).isEqualTo("a");
    }

    @Test
    void aSilentRegistryHoldsNoThreadOfTheChannel() throws Exception {
        ExecutorService offload = Executors.newSingleThreadExecutor();
        try (ServerSocket silent = silentServer();
                NamingService waiting = clientOf(silent)) {
            channels.register(waiting);
            ManagedChannel channel = channels.open(builder -> builder.offloadExecutor(offload));

            channel.getState(true);

            assertThat(offload.submit(() -> "free").get(30, TimeUnit.SECONDS)).isEqualTo("free");
            channel.shutdownNow();
        } finally {
            offload.shutdown();
        }
    }

    @Test
    void aProviderWhoseClientIsClosedGivesWayToTheNext() throws Exception {
        naming.list(Instance.of("127.0.0.1", channels.greeter("a").port()));
        try (ServerSocket silent = silentServer();
                NamingService first = clientOf(silent);
                NamingService second = clientOf(silent)) {
            channels.register(first);
            channels.register(second);
            channels.register(naming.client());
        }

        assertThat(Channels.outcome(channels.open("round_robin"))).isEqualTo("a");
    }

    @Test
    @Tag("slow")
    void withOnlyAClosedClientCallsFailUntilAProviderIsRegistered() throws Exception {
        naming.list(Instance.of("127.0.0.1", channels.greeter("a").port()));
        try (ServerSocket silent = silentServer();
                NamingService closed = clientOf(silent)) {
            channels.register(closed);
        }
        ManagedChannel channel = channels.open("round_robin");

        assertThat(Channels.outcome(channel)).contains("UNAVAILABLE", "closed");
        channels.register(naming.client());
        Channels.awaitAnswer(channel, "a");
    }

    private static ServerSocket silentServer() throws Exception {
        return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    }

    private NamingService clientOf(ServerSocket server) {
        return RegistryClient.builder()
                .serverAddr("127.0.0.1:" + server.getLocalPort())
                .grpcPortOffset(0)
                .requestTimeout(Duration.ofSeconds(60))
                .cacheDirectory(cache)
                .build();
    }
}

package io.registry.server.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A list above the client's message limit harms nothing else, and the client knows that it lacks it. The SDK accepts
 * gzip, and these lists would fit if their compressed size counted.
 */
@ExtendWith(SharedServer.class)
@Tag("sdk")
@Tag("slow")
class SdkLargeListTest {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final int SMALL = 65_536;
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path cache;

    private RegistryClient client(TestServer server, String application) {
        return RegistryClient.builder()
                .serverAddr(server.address())
                .appName(application)
                .requestTimeout(SOON)
                .cacheDirectory(cache.resolve(application));
    }

    /** Returns instances of a little more than 8,000 bytes each. */
    private static List<Instance> instances(String ip, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(port -> Instance.builder(ip, port)
                        .metadata("m", "x".repeat(8_000))
                        .build())
                .toList();
    }

    @Test
    void theDefaultLimitRefusesALookupThatARaisedOneServes(TestServer server) {
        String service = Unique.name("huge");
        try (NamingService ordinary = client(server, "ordinary").build();
                NamingService raised =
                        client(server, "raised").maxMessageBytes(16 << 20).build()) {
            ordinary.batchRegisterInstance(service, GROUP, instances("127.0.0.2", 650));
            raised.batchRegisterInstance(service, GROUP, instances("127.0.0.3", 650));

            assertThatThrownBy(() -> ordinary.getAllInstances(service))
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVER_LIMIT))
                    .hasMessageContainingAll("at most 10485760", "registry.max-message-bytes");

            assertThat(raised.getAllInstances(service, false)).hasSize(1_300);
            assertThat(ordinary.figures().connections()).isEqualTo(1);
        }
    }

    @Test
    void aListThatOutgrowsTheLimitIsShownAsRefusedUntilItFits(TestServer server) {
        String service = Unique.name("growing");
        try (NamingService provider = client(server, "provider").build();
                NamingService consumer =
                        client(server, "consumer").maxMessageBytes(SMALL).build()) {
            provider.batchRegisterInstance(service, GROUP, instances("127.0.0.2", 5));
            assertThat(consumer.getAllInstances(service)).hasSize(5);

            List<Instance> all = instances("127.0.0.2", 10);
            provider.batchRegisterInstance(service, GROUP, all);

            Await.until("the refusal", SOON, () -> !consumer.status().refused().isEmpty());
            assertThat(consumer.status().refused().get("subscription " + GROUP + "@@" + service))
                    .contains("at most " + SMALL);
            assertThat(consumer.getAllInstances(service)).hasSize(5);
            assertThat(provider.deregisterAndAwait(service, all.get(0), SOON).missing())
                    .singleElement()
                    .asString()
                    .endsWith("consumer");

            provider.batchRegisterInstance(service, GROUP, instances("127.0.0.2", 6));

            Await.until(
                    "the list", SOON, () -> consumer.getAllInstances(service).size() == 6);
            Await.until("no refusal", SOON, () -> consumer.status().refused().isEmpty());
            assertThat(consumer.figures().connections()).isEqualTo(1);
        }
    }
}

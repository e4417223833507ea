package io.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.registry.api.model.Instance;
import io.registry.testing.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances that are registered by host name. The pom makes this JVM read names from a file, without a cache. */
@Tag("sdk")
class HostNamesTest {

    @RegisterExtension
    final Channels channels = new Channels();

    private final FakeNaming naming = new FakeNaming();
    private final Greeter first = channels.greeter("first");
    private final Instance named = Instance.of("backend.test", first.port());

    @BeforeEach
    void register() {
        channels.register(naming.client());
    }

    @ParameterizedTest
    @ValueSource(strings = {"round_robin", "pick_first"})
    void aHostThatMovesIsFoundAgain(String policy) throws IOException {
        Loopback.assume("127.0.0.3");
        hosts("127.0.0.1 backend.test");
        naming.list(named);
        ManagedChannel channel = channels.open(policy);
        assertThat(Channels.outcome(channel)).isEqualTo("first");

        channels.greeter("moved", "127.0.0.3", first.port());
        hosts("127.0.0.3 backend.test");
        first.close();

        Channels.awaitAnswer(channel, "moved");
    }

    @Test
    @Tag("slow")
    void aHostThatBecomesKnownJoinsTheOthers() throws IOException {
        hosts();
        naming.list(named, Instance.of("127.0.0.1", channels.greeter("other").port()));
        ManagedChannel channel = channels.open("round_robin");
        assertThat(Channels.outcome(channel)).isEqualTo("other");

        hosts("127.0.0.1 backend.test");

        Channels.awaitAnswer(channel, "first");
    }

    @Test
    void aHostKeepsItsAddressWhileItsLookupFails() throws IOException {
        hosts("127.0.0.1 backend.test");
        naming.list(named);
        ManagedChannel channel = channels.open("round_robin");
        assertThat(Channels.outcome(channel)).isEqualTo("first");

        hosts();
        naming.list(named, Instance.of("127.0.0.1", channels.greeter("other").port()));

        Channels.awaitAnswer(channel, "other");
        Channels.awaitAnswer(channel, "first");
    }

    private static void hosts(String... lines) throws IOException {
        Path file = Path.of(Objects.requireNonNull(System.getProperty("jdk.net.hosts.file"), "jdk.net.hosts.file"));
        Files.move(Files.write(Path.of(file + ".new"), List.of(lines)), file, StandardCopyOption.ATOMIC_MOVE);
    }
}

package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code drain --wait} calls one member, and vouches for the subscribers of all. */
@Tag("routing")
@Tag("slow")
class ClusterDrainTest {

    private static final String DRAIN = "drain 127.65.0.1 --wait";

    @Test
    void aDrainAwaitsEveryMemberAndItsSubscribers() {
        try (TestCluster cluster = TestCluster.start(3);
                NamingClient provider = NamingClient.on(cluster.node(0).port());
                NamingClient other = NamingClient.on(cluster.node(0).port());
                NamingClient consumer = NamingClient.on(cluster.node(1).port())) {
            Shell shell = Shell.at(cluster.node(0).address());
            provider.register("orders", "127.65.0.1", 80);
            other.register("orders", "127.65.0.2", 80);
            consumer.subscribe("orders");
            consumer.awaitNotify("orders", "127.65.0.1:80", "127.65.0.2:80");
            consumer.connection().acks(SdkConnection.Acks.NONE);

            assertThat(shell.run(DRAIN + " --timeout=1s").is(1).err()).contains("subscribers that have it: 1");

            // The response to a subscription counts as an acknowledged list.
            consumer.awaitNotify("orders", "127.65.0.2:80");
            consumer.subscribe("orders");
            assertThat(shell.run(DRAIN).is(0).err()).contains("no subscriber has it\n");

            cluster.node(2).stop();
            assertThat(shell.run(DRAIN + " --timeout=1s").is(1).err())
                    .contains("no answer from the member " + cluster.node(2).address());
        }
    }
}

package io.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.registry.api.model.Instance;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How calls spread over two servers. */
@Tag("sdk")
class WeightsTest {

    @RegisterExtension
    final Channels channels = new Channels();

    private final FakeNaming naming = new FakeNaming();
    private final Greeter a = channels.greeter("a");
    private final Greeter b = channels.greeter("b");
    private final int portOfB = b.port();

    @BeforeEach
    void register() {
        channels.register(naming.client());
    }

    private ManagedChannel connected(String policy, double weightOfB) {
        weigh(weightOfB);
        ManagedChannel channel = channels.open(policy);
        Channels.awaitAnswer(channel, "a");
        Channels.awaitAnswer(channel, "b");
        return channel;
    }

    private void weigh(double weightOfB) {
        naming.list(
                Instance.of("127.0.0.1", a.port()),
                Instance.builder("127.0.0.1", portOfB).weight(weightOfB).build());
    }

    @Test
    void theShareFollowsEachStepOfAWarmUpOverTheSameConnections() {
        ManagedChannel channel = connected(WeightedBalancerProvider.POLICY, 0.1);

        for (double weight : List.of(0.1, 0.28, 0.64, 1.0)) {
            weigh(weight);
            double percent = 100 * weight / (1 + weight);
            Await.until("a share of " + percent, () -> Math.abs(Channels.share(channel, "b") - percent) <= 2);
        }

        assertThat(List.of(a.connections(), b.connections())).containsOnly(1);
    }

    @Test
    void equalWeightsTakeTurns() {
        ManagedChannel channel = connected(WeightedBalancerProvider.POLICY, 1);

        assertThat(Stream.generate(() -> Channels.outcome(channel)).limit(6).reduce("", String::concat))
                .isIn("ababab", "bababa");
    }

    @Test
    @Tag("slow")
    void aHeavyServerGetsNoCallWhileItIsDown() {
        ManagedChannel channel = connected(WeightedBalancerProvider.POLICY, 9);

        b.close();
        Await.until(
                "only a",
                () -> Stream.generate(() -> Channels.outcome(channel)).limit(20).allMatch("a"::equals));
        a.close();
        Await.until("a failure", () -> channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE);
        assertThat(Channels.outcome(channel)).startsWith("UNAVAILABLE");

        channels.greeter("back", "127.0.0.1", portOfB);
        Channels.awaitAnswer(channel, "back");
    }

    @Test
    void aServerThatLeavesTheListGetsNoCall() {
        ManagedChannel channel = connected(WeightedBalancerProvider.POLICY, 9);

        naming.list(Instance.of("127.0.0.1", a.port()));

        Await.until("only a", () -> Channels.share(channel, "b") == 0);
    }

    @Test
    void theApplicationsOwnPolicyStays() {
        assertThat(Channels.share(connected("round_robin", 0.1), "b")).isEqualTo(50);
    }
}

package io.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.registry.api.model.Instance;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The last instance leaves the list, while its server keeps running. */
class LastInstanceTest {

    @RegisterExtension
    final Channels channels = new Channels();

    private final FakeNaming naming = new FakeNaming();
    private final Instance a = Instance.of("127.0.0.1", channels.greeter("a").port());

    @BeforeEach
    void register() {
        channels.register(naming.client());
        naming.list(a);
    }

    @ParameterizedTest
    @ValueSource(strings = {"round_robin", "pick_first", "registry_weighted"})
    void callsFailUntilAnInstanceReturns(String policy) {
        ManagedChannel channel = channels.open(policy);
        for (int round = 0; round < 2; round++) {
            removeWhenCalled(channel);

            assertThat(Channels.outcome(channel))
                    .contains("UNAVAILABLE", "no usable instance of DEFAULT_GROUP@@greeter");

            naming.list(a);
            assertThat(Greeter.call(channel, CallOptions.DEFAULT.withWaitForReady()))
                    .isEqualTo("a");
        }
    }

    @Test
    void theDefaultPolicyOfTheChannelAppliesAfterwards() {
        assertCallsSpreadAfterwards(channels.open("round_robin"));
    }

    @Test
    void thePolicyOfAServiceConfigAppliesAfterwards() {
        assertCallsSpreadAfterwards(channels.open(builder ->
                builder.defaultServiceConfig(Map.of("loadBalancingConfig", List.of(Map.of("round_robin", Map.of()))))));
    }

    @Test
    void theMethodsOfAServiceConfigApplyMeanwhile() {
        Map<String, ?> waits = Map.of("name", List.of(Map.of()), "waitForReady", true, "timeout", "0.2s");
        ManagedChannel channel = channels.open(builder -> builder.defaultLoadBalancingPolicy("round_robin")
                .defaultServiceConfig(Map.of("methodConfig", List.of(waits))));

        removeWhenCalled(channel);

        assertThat(Channels.outcome(channel)).startsWith("DEADLINE_EXCEEDED");
    }

    private void assertCallsSpreadAfterwards(ManagedChannel channel) {
        removeWhenCalled(channel);

        naming.list(a, Instance.of("127.0.0.1", channels.greeter("b").port()));

        Set<String> outcomes = new HashSet<>();
        Await.until("answers of both", () -> {
            outcomes.add(Channels.outcome(channel));
            return outcomes.containsAll(Set.of("a", "b"));
        });
    }

    private void removeWhenCalled(ManagedChannel channel) {
        Channels.awaitAnswer(channel, "a");
        Await.until("subscribed", naming::subscribed);
        naming.list();
        Await.until("no connection", () -> channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE);
    }
}

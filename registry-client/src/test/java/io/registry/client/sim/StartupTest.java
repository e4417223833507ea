package io.registry.client.sim;

import static io.registry.client.sim.SimFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.model.Instance;
import io.registry.client.Transport;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** How long the first call of a client waits, in virtual time. */
class StartupTest {

    private final SimFixture sim = new SimFixture();

    private long millisUntilFailure(NamingService naming) {
        long before = sim.time.nowMillis();
        assertFails(ErrorCode.UNREACHABLE, () -> naming.registerInstance("s", "10.1.0.1", 80));
        return sim.time.nowMillis() - before;
    }

    @Test
    void aSlowLoginDoesNotCountAgainstIt() {
        sim.server.standStill(5_000);

        sim.client(Transport.GRPC).registerInstance("s", "10.1.0.1", 80);

        assertThat(sim.registered("s")).containsExactly("10.1.0.1");
    }

    @Test
    void aSilentServerDelaysOnlyTheFirstCall() {
        sim.server.standStill(600_000);
        NamingService naming = sim.client(Transport.GRPC);

        assertThat(millisUntilFailure(naming)).isBetween(6_500L, 16_500L);
        assertThat(millisUntilFailure(naming)).isEqualTo(3_500);
    }

    @Test
    void aRefusedConnectionAddsNoWait() {
        sim.crash();

        assertThat(millisUntilFailure(sim.client(Transport.GRPC))).isLessThan(3_600);
    }

    @Test
    void anEndpointWithoutAListAddsNoWait() {
        sim.proxy = call -> SimFixture.answer(503, "");
        NamingService naming =
                sim.process().build(sim.optionsWithoutServer(Transport.GRPC).endpoint("http://endpoint/list"));

        assertThat(millisUntilFailure(naming)).isLessThan(3_600);
    }

    @Test
    void aTimeoutThatTheCallerGivesIncludesTheWaitForASilentServer() {
        sim.server.standStill(600_000);

        CompletionStage<Void> call = sim.client(Transport.GRPC)
                .registerInstanceAsync(
                        "s", "G", Instance.builder("10.1.0.1", 80).build(), Duration.ofSeconds(1));
        sim.time.pass(1_010);

        assertThat(call).isCompletedExceptionally();
    }
}

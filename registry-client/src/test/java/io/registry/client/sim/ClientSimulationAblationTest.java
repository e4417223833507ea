package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.client.runtime.ClientTimeouts;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation objects to clients that lack one of their rules. */
@Tag("simulation")
@Tag("long")
class ClientSimulationAblationTest {

    private static final long SEEDS = 1_000;
    private static final Duration NEVER = Duration.ofDays(1);
    private static final ClientTimeouts GOOD = ClientTimeouts.ORDINARY;

    static Stream<Arguments> rulesSwitchedOff() {
        return Stream.of(
                Arguments.of(
                        "what was refused is asked for again",
                        new ClientTimeouts(
                                GOOD.connection(), GOOD.token(), NEVER, NEVER, GOOD.newcomer(), GOOD.executor()),
                        "registered for"),
                Arguments.of(
                        "lists shrink on evidence only",
                        new ClientTimeouts(
                                GOOD.connection(),
                                GOOD.token(),
                                GOOD.refusedFirst(),
                                GOOD.refusedLast(),
                                Duration.ZERO,
                                GOOD.executor()),
                        "has lost"),
                Arguments.of(
                        "a new member's older text is not believed",
                        new ClientTimeouts(
                                GOOD.connection(),
                                GOOD.token(),
                                GOOD.refusedFirst(),
                                GOOD.refusedLast(),
                                Duration.ZERO,
                                GOOD.executor()),
                        "after the newer"),
                Arguments.of(
                        "a listener is called again whose executor failed",
                        new ClientTimeouts(
                                GOOD.connection(),
                                GOOD.token(),
                                GOOD.refusedFirst(),
                                GOOD.refusedLast(),
                                GOOD.newcomer(),
                                NEVER),
                        "was told of"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rulesSwitchedOff")
    void theSimulationFailsWithoutTheRule(String rule, ClientTimeouts without, String objection) {
        Optional<String> found = LongStream.range(0, SEEDS)
                .mapToObj(seed -> ClientSimulation.run(seed, without))
                .filter(Objects::nonNull)
                .filter(each -> each.contains(objection))
                .findFirst();

        assertThat(found).as(rule).isPresent();
    }
}

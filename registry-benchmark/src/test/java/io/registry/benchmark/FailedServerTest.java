package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.benchmark.FaultyServer.Fault;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command goes on after a server has failed, and its table and exit code show the failure. */
@Tag("delivery")
class FailedServerTest {

    private static final String CALLS = "--only query --calls 20 --rounds 2 ";
    private static final String ESTATE = "--apps 10 --services 1 --follows 1 --idle-seconds 1 ";
    private static final String QUERY_ROW = "gRPC query of 10: calls";
    private static final String REJECTION = "{\"resultCode\":500}";
    private static final String FIGURE = "\\d[-\\d,. ()]*";

    @Test
    @Tag("slow")
    void theOtherServerTakesAllItsRoundsAndBothTakeTheNextScenario() throws IOException {
        Outcome outcome =
                besideSoundServer("BatchInstanceRequest", "--scenarios calls,memory --warm-up 0 " + CALLS + ESTATE);

        assertThat(outcome.row(QUERY_ROW)).hasSize(2).startsWith("failed");
        assertThat(outcome.row(QUERY_ROW).get(1)).matches(FIGURE);
        assertThat(outcome.row("Idle estate")).hasSize(8).noneMatch(cell -> cell.contains("failed"));
        assertThat(outcome.err())
                .contains("not-faulty: calls, round 2 of 2", " faulty: idle for 1 s")
                .contains("The benchmark failed. faulty, calls: BatchInstanceRequest was rejected")
                .doesNotContain(" faulty: calls, round");
        assertThat(outcome.out()).startsWith("INCOMPLETE RUN. ").contains("faulty, calls: BatchInstanceRequest");
        assertThat(outcome.exitCode()).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void theNextServerGetsItsEstateAndEarlierFiguresStay() throws IOException {
        Outcome outcome =
                besideSoundServer("InstanceRequest", "--scenarios calls,memory --warm-up 0 " + CALLS + ESTATE);

        assertThat(outcome.row(QUERY_ROW)).hasSize(2).allMatch(cell -> cell.matches(FIGURE));
        assertThat(outcome.row("Idle estate: CPU"))
                .hasSize(2)
                .startsWith("failed")
                .containsOnlyOnce("failed");
        assertThat(outcome.exitCode()).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void aServerThatRefusesClientsForAWhileAfterItsCollectionIsAwaited() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.CONSTANT_LISTS)) {
            // One check finds the server, ten start the applications, and one connects before the collection.
            server.respondTo("ServerCheckRequest", request -> {
                long number = server.count("ServerCheckRequest");
                return number > 12 && number <= 22 ? REJECTION : "{\"resultCode\":200}";
            });

            Outcome outcome = Outcome.of("--scenarios memory --warm-up 0 " + ESTATE + server.argument());

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            assertThat(outcome.row("Idle estate: until ready")).hasSize(1).allMatch(cell -> cell.matches(FIGURE));
        }
    }

    @Test
    void aServerThatRefusesConnectionsIsLeftOutOfEveryScenario() throws IOException {
        Outcome outcome = besideSoundServer("ServerCheckRequest", "--scenarios calls --warm-up 0 " + CALLS);

        assertThat(outcome.row(QUERY_ROW)).hasSize(2).startsWith("failed").containsOnlyOnce("failed");
        assertThat(outcome.err())
                .contains("The benchmark failed. faulty, connecting: ")
                .doesNotContain(" faulty: calls");
        assertThat(outcome.exitCode()).isEqualTo(1);
    }

    @Test
    void aServerThatFailsInTheWarmUpIsCleanedUpOnceAndItsScenarioGetsARow() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.CONSTANT_LISTS)) {
            server.respondTo("ConfigPublishRequest", request -> REJECTION);
            Outcome outcome =
                    Outcome.of("--scenarios calls,configuration --warm-up 1 --warm-up-seconds 0 --listeners 1 " + CALLS
                            + server.argument());

            assertThat(outcome.row("configuration")).containsExactly("failed");
            assertThat(outcome.row("listeners")).containsExactly("failed");
            assertThat(server.count("ConfigRemoveRequest")).isEqualTo(2);
            assertThat(outcome.err())
                    .contains(
                            "The benchmark failed. faulty, configuration: ",
                            "The benchmark failed. faulty, listeners: ");
            assertThat(outcome.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void aFailureInALaterRoundMarksTheFiguresOfTheEarlierOnes() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.CONSTANT_LISTS)) {
            // Two queries prepare the scenario, and each round makes 20.
            server.respondTo(
                    "ServiceQueryRequest",
                    request -> server.count("ServiceQueryRequest") > 22
                            ? REJECTION
                            : "{\"resultCode\":200,\"lastRefTime\":1,\"hosts\":"
                                    + Requests.instances(new Needle("q1000").isIn(request) ? 1000 : 10) + "}");
            Outcome outcome = Outcome.of("--scenarios calls --warm-up 0 " + CALLS + server.argument());

            assertThat(outcome.row(QUERY_ROW)).hasSize(1).allMatch(cell -> cell.matches(FIGURE + " \\(failed\\)"));
            assertThat(outcome.exitCode()).isEqualTo(1);
        }
    }

    private static Outcome besideSoundServer(String rejectedType, String options) throws IOException {
        try (FaultyServer faulty = new FaultyServer(Fault.CONSTANT_LISTS);
                FaultyServer sound = new FaultyServer(Fault.CONSTANT_LISTS)) {
            faulty.respondTo(rejectedType, request -> REJECTION);
            return Outcome.of(options + faulty.argument() + " not-" + sound.argument());
        }
    }
}

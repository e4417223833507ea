package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.benchmark.FaultyServer.Fault;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the command sends and counts, and how it ends when its arguments or the server's results are wrong. */
@Tag("delivery")
class BenchmarkTest {

    private static final String ESTATE = "--scenarios memory --warm-up 0 --apps 1 --services 1 --follows 1 ";
    private static final String UNFOLLOWED =
            "--scenarios estate --apps 1 --services 1 --follows 0 --probes 0 --redeploy-seconds 0 ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --apps 0                  | --apps: 0 (expected: 1..100000)
            --services 5 --follows 6  | --follows: 6 (expected: 0..5)
            --scenarios calls --apps 7 | --apps: 7 (expected: only with a scenario of [estate, memory])
            --starting 9 --start-seconds 5 | --starting: 9 (expected: not with --start-seconds)
            --dubbo-apps 7            | --dubbo-apps: 7 (expected: only with a scenario of [dubbo])
            --scenarios dubbo --dubbo-interfaces 2 | --dubbo-references: 20 (expected: 0..8)
            --scenarios all           | --scenarios
            --scenarios push --floor  | --floor (expected: only with the scenario calls)
            --scenarios push --http-api v3 | --http-api (expected: only with calls over HTTP, or with --login)
            --login faulty=secret     | --login: *** (expected: NAME=USER:PASSWORD
            --login faulty=a:b --token faulty=c | --token: *** (expected: NAME=TOKEN
            --no-gzip other           | --no-gzip: other (expected: the name of a server)
            --login-each faulty       | --login-each: faulty (expected: the name of a server that has a --login)
            --scenarios calls --login-each faulty | --login-each (expected: only with the scenario estate, memory, dubbo, client, starter or application)
            --applications src        | --applications (expected: only with the scenario client, starter or application)
            --scenarios client --applications src | --applications: src (expected: registry-benchmark/applications
            --scenarios starter --tls faulty=ca.pem | --tls (expected: not with the scenario client, starter or application)
            --tls other=ca.pem        | --tls: other=ca.pem (expected: NAME=FILE with the name of a server, each once)
            --tls faulty=absent.pem   | --tls: absent.pem (expected: a PEM file of certificates)
            --tls faulty=pom.xml      | --tls: pom.xml (expected: a PEM file of certificates)
            --pids other=1            | --pids: other=1 (expected: NAME=PID[,PID...] with the name of a server)
            --pids faulty=999999999   | --pids: faulty=999999999 (expected: running processes, each once)
            """)
    void wrongOptionsAreRejectedBeforeAnyCall(String options, String message) throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.FORGETS)) {
            Outcome outcome = Outcome.of(options + " " + server.argument());

            assertThat(outcome.err()).contains(message);
            assertThat(outcome.exitCode()).isEqualTo(2);
            assertThat(server.count("ServerCheckRequest")).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            REJECTS_REGISTRATIONS | InstanceRequest was rejected: {"resultCode":500,"message":"full"}
            DROPS_CONNECTIONS     | a connection was lost
            """)
    void aFailedCallOrALostConnectionEndsTheRun(Fault fault, String message) throws IOException {
        try (FaultyServer server = new FaultyServer(fault)) {
            Outcome outcome = Outcome.of(ESTATE + server.argument());

            assertThat(outcome.err()).contains("The benchmark failed. faulty, estate: " + message);
            assertThat(outcome.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void eachColumnHasItsOwnTokenAndCompressionWhichShowsOnTheWire() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.CONSTANT_LISTS)) {
            Outcome outcome = Outcome.of(
                    "--scenarios calls --only large-query --calls 20 --rounds 1 --warm-up 0 --token faulty=abc== --no-gzip also-faulty "
                            + server.argument() + " also-" + server.argument());

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            List<Integer> bytes = outcome.row("gRPC query of 1,000: response on the wire").stream()
                    .map(cell -> Integer.valueOf(cell.replace(",", "")))
                    .toList();
            int list = Requests.instances(1000).length();
            assertThat(bytes.get(0)).isBetween(1000, list / 10);
            assertThat(bytes.get(1)).isBetween(list - 1000, list + 5000);
            assertThat(server.count("BatchInstanceRequest with abc==")).isEqualTo(2);
            assertThat(server.count("BatchInstanceRequest with null")).isEqualTo(2);
            assertThat(server.count("InstanceRequest")).isZero();
        }
    }

    @Test
    @Tag("long")
    void aFurtherProcessReportsItsWrongList() throws Exception {
        Duration timeout = Duration.ofMinutes(2);
        try (FaultyServer faulty = new FaultyServer(Fault.FORGETS);
                Worker worker = new Worker(timeout)) {
            worker.prepare(Server.parse(faulty.argument(), false), "bench", new Estate.Shape(6000, 1, 1, 1, false));
            worker.start(5999).get(timeout.toSeconds(), TimeUnit.SECONDS);
            worker.expect(new Fingerprint[] {Fingerprint.EMPTY.with(5999)});

            assertThat(worker.problem()).contains("a subscriber of bench0 holds 0 instances (expected: 1)");
            assertThat(worker.traffic().toClients()).isPositive();
        }
    }

    /** Sleeps bound the time only from below, so a busy machine cannot fail this. */
    @Test
    @Tag("slow")
    void aPacedStartTakesItsTimeThoughTheServerIsFaster() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.CONSTANT_LISTS)) {
            Outcome outcome = Outcome.of("--scenarios estate --warm-up 0 --apps 10 --services 1 --follows 1 --probes 0"
                    + " --redeployments 0 --start-seconds 2 " + server.argument());

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            assertThat(outcome.out()).contains("arriving in 2 s").doesNotContain("Redeployment");
            assertThat(Double.valueOf(
                            outcome.row("Cold start: until every list is right").get(0)))
                    .isGreaterThanOrEqualTo(2);
            assertThat(server.count("InstanceRequest")).isEqualTo(10);
        }
    }

    @Test
    void aWrongListEndsTheRun() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.FORGETS)) {
            Outcome outcome = timedOut(ESTATE + server.argument());

            assertThat(outcome.err())
                    .containsPattern("faulty, estate: after \\d+ s, a subscriber of bench\\S+ holds 0 instances"
                            + " \\(expected: 1\\)");
            assertThat(outcome.exitCode()).isEqualTo(1);
            assertThat(outcome.out()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void aWrongListThatNobodySubscribesToEndsTheRun() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.FORGETS)) {
            Outcome outcome = timedOut(UNFOLLOWED + "--warm-up 0 " + server.argument());

            assertThat(outcome.err()).containsPattern("a query of bench\\S+ returns 0 instances \\(expected: 1\\)");
            assertThat(outcome.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void theWarmUpDeregistersSoThatNoServerRetainsItsInstancesAsLost() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.REJECTS_DEREGISTRATIONS)) {
            Outcome outcome = timedOut(UNFOLLOWED + "--warm-up 1 " + server.argument());

            assertThat(outcome.err()).contains("faulty, warm-up: InstanceRequest was rejected");
        }
    }

    @Test
    void wrongContentEndsTheRunAndTheEntriesAreRemoved() throws IOException {
        try (FaultyServer server = new FaultyServer(Fault.FORGETS)) {
            Outcome outcome = timedOut("--scenarios configuration --calls 60 --listeners 1 " + server.argument());

            assertThat(outcome.err()).contains("does not return the content that was published last");
            assertThat(outcome.exitCode()).isEqualTo(1);
            assertThat(server.count("ConfigRemoveRequest")).isGreaterThanOrEqualTo(3);
        }
    }

    /** A wrong result shows only at the timeout. A short one is tried first, which a busy machine may itself miss. */
    private static Outcome timedOut(String arguments) {
        Outcome outcome = Outcome.of("--timeout-seconds 1 " + arguments);
        return outcome.err().contains("no response") ? Outcome.of("--timeout-seconds 20 " + arguments) : outcome;
    }
}

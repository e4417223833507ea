package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.api.select.Avoided;
import io.registry.api.select.Outliers;
import io.registry.client.Transport;
import io.registry.proto.payload.AvoidanceRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a consumer tells the server of the providers that it avoids. */
class AvoidanceReportTest {

    private static final List<Avoided> BRIEF = List.of(new Avoided("10.1.0.1:1", "status 500", false));
    private static final List<Avoided> LASTING = List.of(new Avoided("10.1.0.1:1", "status 500", true));

    private final SimFixture sim = new SimFixture();

    /** How the calls to port 1 fail. */
    private @Nullable String failure;

    private NamingService consumer(boolean serverTakesReports) {
        sim.server.takesReports = serverTakesReports;
        NamingService naming = sim.client(Transport.GRPC);
        register(naming, 1);
        call(naming, 5);
        failure = "status 500";
        return naming;
    }

    private static void register(NamingService naming, int firstPort) {
        naming.batchRegisterInstance(
                "s",
                "",
                IntStream.rangeClosed(firstPort, 4)
                        .mapToObj(port -> Instance.of("10.1.0.1", port))
                        .toList());
    }

    /** Makes 20 calls a second. */
    private void call(NamingService naming, int seconds) {
        for (int i = 0; i < seconds * 20; i++) {
            Instance chosen = naming.selectOneHealthyInstance("s");
            try (Outliers.Call call = naming.outliers("s").begin(chosen.address())) {
                if (chosen.port() == 1 && failure != null) {
                    call.failed(failure);
                } else {
                    call.succeeded();
                }
            }
            sim.time.pass(50);
        }
    }

    private List<List<Avoided>> reports() {
        return sim.server.reports.stream().map(AvoidanceRequest::avoided).toList();
    }

    @Test
    void aReportIsSentWhenAProviderIsSetAsideWhenThatLastsAndWhenItIsTakenBack() {
        NamingService naming = consumer(true);

        call(naming, 55);
        assertThat(reports()).containsExactly(BRIEF);
        call(naming, 120);
        assertThat(reports()).containsExactly(BRIEF, LASTING);
        failure = null;
        call(naming, 120);

        assertThat(reports()).containsExactly(BRIEF, LASTING, List.of());
    }

    @Test
    void aConsumerThatStopsCallingAfterABlipNeverSaysThatItLastsAndWithdrawsItsReport() {
        call(consumer(true), 5);

        sim.time.pass(11 * 60_000);

        assertThat(reports()).containsExactly(BRIEF, List.of());
    }

    @Test
    void aProviderThatRestartsAtItsAddressBeginsAnew() {
        NamingService naming = consumer(true);
        call(naming, 90);

        register(naming, 2);
        sim.time.pass(3_000);
        register(naming, 1);
        sim.time.pass(3_000);
        assertThat(reports()).containsExactly(BRIEF, LASTING, List.of());

        call(naming, 40);
        assertThat(reports()).containsExactly(BRIEF, LASTING, List.of(), BRIEF);
    }

    @Test
    void aServerWithoutTheAbilityGetsNoReportAndEachLaterConnectionGetsIt() {
        NamingService naming = consumer(false);
        call(naming, 5);
        assertThat(reports()).isEmpty();
        assertThat(naming.status().refused()).isEmpty();

        sim.server.takesReports = true;
        for (int connections = 1; connections <= 2; connections++) {
            sim.server.kill(0, false);
            sim.time.pass(1_000);
            sim.server.start();
            int expected = connections;
            sim.await(() -> reports().size() == expected);
        }

        assertThat(reports()).containsExactly(BRIEF, BRIEF);
    }

    @Test
    void theTextOfAnExceptionStaysInTheApplication() {
        NamingService naming = consumer(true);
        failure = "java.net.http.HttpTimeoutException: GET /items?password=secret";

        call(naming, 5);

        assertThat(reports()).singleElement().asString().contains("cause=slow").doesNotContain("secret");
    }
}

package io.registry.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.CoreFixture;
import io.registry.server.core.event.Origin;
import io.registry.server.core.member.Problem;
import io.registry.server.diagnostics.HeldBack.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldBackTest {

    private static final Origin POLLER =
            Origin.of(Origin.Protocol.HTTP, "127.0.0.7").as("poller");

    private final CoreFixture core = new CoreFixture();
    private final HeldBack heldBack = new HeldBack("here", core.time);

    @Test
    void aCallerThatIsHeldBackForTenSecondsIsNamedForAMinute() {
        everySecond(10, () -> heldBack.refused(POLLER, Work.SCANS));
        assertThat(problems()).isEmpty();

        heldBack.waited(POLLER, Work.SCANS, 1);

        Problem problem = problems().get(0);
        assertThat(RestrictedValue.shown(problem, true, true).text())
                .isEqualTo(
                        "here holds back 127.0.0.7, which has too many searches, exports and large lists in progress."
                                + " In 10 s, that concerned 11 calls, and 10 were refused. The user is poller.");
        assertThat(RestrictedValue.shown(problem, true, false).toString()).doesNotContain("poller");
        everySecond(61, () -> heldBack.waited(POLLER, Work.SCANS, 1));
        assertThat(problems()).isEmpty();
    }

    @Test
    void burstsAndShortWaitsAreNoProblem() {
        for (int burst = 0; burst < 3; burst++) {
            heldBack.waited(POLLER, Work.HTTP_REQUESTS, Duration.ofMinutes(1).toNanos());
            everySecond(7, () -> heldBack.waited(POLLER, Work.SCANS, 1_000_000));
        }

        assertThat(problems()).isEmpty();
    }

    private void everySecond(int times, Runnable call) {
        for (int i = 0; i < times; i++) {
            call.run();
            core.time.advance(Duration.ofSeconds(1));
        }
    }

    private List<Problem> problems() {
        List<Problem> found = new ArrayList<>();
        heldBack.collect(found::add);
        return found;
    }
}

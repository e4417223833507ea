package io.registry.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.CoreFixture;
import io.registry.server.core.event.Origin;
import io.registry.server.core.member.Problem;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.http.Permits.Permit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("limits")
class PermitsTest {

    private static final Origin POLLER = Origin.of(Origin.Protocol.HTTP, "127.0.0.7");
    private static final Origin OPERATOR = POLLER.as("ann");
    private static final Origin OTHER = Origin.of(Origin.Protocol.HTTP, "127.0.0.8");

    private static final long ROOM = 170L << 20;
    private static final int LONG_BODY = 20_000;

    private final CoreFixture core = new CoreFixture();
    private final HeldBack heldBack = new HeldBack("here", core.time);
    private boolean isPortFull;
    private final Permits permits = new Permits(3, ROOM, () -> isPortFull, heldBack, System::nanoTime);

    @Test
    void aColdStartBehindOneAddressIsServedEvenBeyondTheRoomForWaiting() {
        List<Permit> calls = request(3_000, Cost.SMALL, POLLER);

        assertThat(calls.subList(0, 1_800)).filteredOn(PermitsTest::runs).hasSize(100);
        for (Permit call : calls) {
            assertThat(runs(call)).isTrue();
            call.close();
        }
    }

    @Test
    void manyCallersWithAFewCallsEachNeverWait() {
        Stream<Permit> calls = IntStream.range(0, 250)
                .mapToObj(i -> Origin.of(Origin.Protocol.HTTP, "127.0.1." + i))
                .flatMap(host -> request(20, Cost.SMALL, host).stream());

        assertThat(calls).allMatch(PermitsTest::runs);
    }

    @Test
    void scansLeaveAPlaceToAnotherUserAndCallersTakeTurns() {
        List<Permit> flood = request(30, Cost.SCAN, POLLER);
        assertThat(flood).filteredOn(PermitsTest::runs).hasSize(2);

        assertThat(runs(permits.request(Cost.SCAN, OPERATOR, 0))).isTrue();
        Permit third = permits.request(Cost.SCAN, OTHER, 0);
        assertThat(runs(third)).isFalse();
        flood.get(0).close();

        assertThat(runs(third)).isTrue();
        assertThat(runs(flood.get(2))).isFalse();
    }

    @Test
    void aBurstOfFirstLoginsRunsAFewAtATimeAndLeavesRoomForOthers() {
        List<Permit> burst = request(150, Cost.FIRST_LOGIN, POLLER);

        assertThat(burst).filteredOn(PermitsTest::runs).hasSize(4);
        try (Permit other = permits.request(Cost.FIRST_LOGIN, OTHER, 0)) {
            assertThat(runs(other)).isTrue();
        }
        for (Permit login : burst) {
            assertThat(runs(login)).isTrue();
            login.close();
        }
    }

    @Test
    void noKindWaitsForAnotherEvenOfTheSameCaller() {
        for (Cost cost : Cost.values()) {
            assertThat(runs(request(300, cost, POLLER).get(0))).as("%s", cost).isTrue();
        }
    }

    @Test
    void aCallerThatFillsTheRoomIsRefusedAndNamedWhileOthersMayStillWait() {
        List<Permit> flood = request(2_000, Cost.SMALL, POLLER);

        assertThatThrownBy(permits.request(Cost.SMALL, POLLER, LONG_BODY)::check)
                .hasMessage("requests of this caller in progress: 1913 (expected: fewer at a time, try again later)");
        assertThat(request(10, Cost.SCAN, OTHER).get(9).outcome()).isNotDone();
        for (int second = 0; second < 10; second++) {
            core.time.advance(Duration.ofSeconds(1));
            permits.request(Cost.SMALL, POLLER, LONG_BODY).close();
        }
        List<Problem> found = new ArrayList<>();
        heldBack.collect(found::add);
        assertThat(found)
                .extracting(Problem::subject, Problem::reason)
                .hasToString("[(\"127.0.0.7\", \"caller-http\")]");

        flood.forEach(Permit::close);
        assertThat(request(1_800, Cost.SMALL, POLLER).get(1_799).outcome()).isNotDone();
    }

    @Test
    void bodiesAndLongPollsTakeFromTheRoom() {
        request(100, Cost.SMALL, POLLER);
        assertThat(permits.request(Cost.SMALL, POLLER, 50 << 20).outcome()).isNotDone();
        assertThatThrownBy(permits.request(Cost.SMALL, POLLER, 50 << 20)::check).hasMessageContaining("this caller");

        isPortFull = true;

        assertThatThrownBy(request(20, Cost.SCAN, POLLER).get(19)::check).hasMessageContaining("this caller");
    }

    @Test
    void waitersThatHaveGoneDoNotOverflowTheStack() {
        Permits roomy = new Permits(2, Long.MAX_VALUE, () -> false, heldBack, System::nanoTime);
        Permit first = roomy.take(Cost.SCAN, POLLER);
        for (int i = 0; i < 20_000; i++) {
            Permit gone = roomy.request(Cost.SCAN, POLLER, 0);
            var unused = gone.outcome().thenRun(gone::close);
        }

        first.close();

        assertThat(runs(roomy.take(Cost.SCAN, POLLER))).isTrue();
    }

    @Test
    @Tag("slow")
    void aScanThatHasWaitedTooLongIsToldForWhom() {
        Permit own = request(3, Cost.SCAN, POLLER).get(2);
        permits.take(Cost.SCAN, OPERATOR);
        Permit other = permits.request(Cost.SCAN, OTHER, 0);

        assertThatThrownBy(own::check).hasMessageStartingWith("full scans of this caller in progress: 2 ");
        assertThatThrownBy(other::check).hasMessageStartingWith("full scans of other callers in progress: 3 ");
    }

    private List<Permit> request(int calls, Cost cost, Origin caller) {
        return Stream.generate(() -> permits.request(cost, caller, 0))
                .limit(calls)
                .toList();
    }

    private static boolean runs(Permit permit) {
        return permit.outcome().isDone() && permit.outcome().join() == null;
    }
}

package io.registry.server.http.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.http.servlet.HttpConnections.Connection;
import io.registry.server.http.servlet.HttpConnections.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpConnectionsTest {

    private static final Duration DEADLINE = Duration.ofSeconds(10);

    /** Room for four connections, but for only two open requests beside two idle ones. */
    private static final HttpLimits LIMITS = new HttpLimits(4, 214 * 1024, false);

    private final List<String> closed = new ArrayList<>();
    private final HttpCounters counters = new HttpCounters();
    private long nanos;
    private final HttpConnections all = new HttpConnections(LIMITS, counters, () -> nanos);

    private Connection accept(String name) {
        assertThat(all.makeRoomForNew()).isTrue();
        return all.add(() -> closed.add(name), () -> !name.equals("written"));
    }

    private void event(Connection connection, Phase next, boolean answered) {
        connection.queue(true);
        assertThat(connection.start()).isTrue();
        connection.enter(next, next != Phase.IDLE, answered);
        connection.finish();
        all.trim();
    }

    private void pass(int seconds) {
        nanos += Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void membersHeldRequestsAndRunningOnesOutliveYoungerConnections() {
        accept("member").markMember();
        event(accept("poll"), Phase.HELD, false);
        Connection running = accept("running");
        running.queue(true);
        assertThat(running.start()).isTrue();
        accept("older");
        accept("younger");
        pass(1);

        accept("new");

        assertThat(closed).containsExactly("older");
        assertThat(all.count()).isEqualTo(4);
        assertThat(counters.connections.sum()).isEqualTo(1);
    }

    @Test
    void aStreamWhoseLineHasLeftOutlivesOneWhoseReaderIsSlow() {
        event(accept("written"), Phase.SENDING, false);
        event(accept("slow"), Phase.SENDING, false);
        accept("older");
        accept("younger");
        pass(1);

        accept("new");

        assertThat(closed).containsExactly("slow");
    }

    @Test
    void aNewConnectionHasTimeForItsRequest() {
        List.of("a", "b", "c", "d").forEach(this::accept);

        assertThat(all.makeRoomForNew()).isFalse();

        assertThat(closed).isEmpty();
    }

    @Test
    void aResponseRenewsAConnectionsPlaceAndDrippedBytesDoNot() {
        Connection served = accept("served");
        Connection dripping = accept("dripping");
        accept("c");
        accept("d");
        event(served, Phase.IDLE, true);
        event(dripping, Phase.HEAD, false);
        event(dripping, Phase.BODY, false);
        pass(1);

        accept("new");

        assertThat(closed).containsExactly("dripping");
    }

    @Test
    void requestsThatBeginOnOpenConnectionsStayWithinTheMemory() {
        List<Connection> idle = List.of(accept("a"), accept("b"), accept("c"), accept("d"));

        idle.forEach(connection -> event(connection, Phase.HEAD, false));

        assertThat(closed).containsExactly("a", "b");
        assertThat(all.bytes()).isLessThanOrEqualTo(LIMITS.bytes());
        idle.forEach(Connection::closed);
        assertThat(all.bytes()).isZero();
        assertThat(all.count()).isZero();
    }

    @Test
    void aRequestThatWaitsForAThreadCanBeEvictedAndThenNeverRuns() {
        Connection queued = accept("queued");
        queued.queue(true);
        List.of("b", "c", "d").forEach(this::accept);
        pass(1);

        accept("probe");

        assertThat(closed).containsExactly("queued");
        assertThat(queued.start()).isFalse();
    }

    @Test
    void theDeadlineRunsFromTheFirstByteOfEachRequest() {
        Connection keptAlive = accept("kept alive");
        event(keptAlive, Phase.IDLE, true);
        accept("queued").queue(true);
        pass(50);
        event(keptAlive, Phase.HEAD, false);
        pass(9);
        event(keptAlive, Phase.HEAD, false);
        all.closeOverdue(DEADLINE);
        assertThat(closed).isEmpty();

        pass(2);
        all.closeOverdue(DEADLINE);

        assertThat(closed).containsExactly("kept alive");
        assertThat(counters.deadlines.sum()).isEqualTo(1);
    }
}

package io.registry.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OlderMemberBackoffTest {
    @ParameterizedTest
    @CsvSource({"kind of command: 13, 2", "too many calls, 60"})
    void onlyAMemberThatIsTooOldIsAskedLessOften(String rejection, int callsInAMinute) {
        AtomicLong now = new AtomicLong();
        AtomicInteger calls = new AtomicInteger();
        PeerCalls peers = new OlderMemberBackoff(
                (peer, command, deadline) -> {
                    calls.incrementAndGet();
                    return CompletableFuture.failedFuture(
                            new PeerCallException(PeerCallException.Reason.REFUSED, rejection));
                },
                now::get);

        for (; now.get() < 60_000; now.addAndGet(1_000)) {
            assertThat(peers.ask(new NodeId("old"), new byte[0], PeerCalls.DEADLINE))
                    .isCompletedExceptionally();
        }

        assertThat(calls).hasValue(callsInAMinute);
    }
}

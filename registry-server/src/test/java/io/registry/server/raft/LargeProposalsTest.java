package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.ManualTime;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.raft.port.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // the log shows what has become of a proposal
class LargeProposalsTest {

    private static final int MB = 1 << 20;
    private static final Origin FLOOD = Origin.of(Origin.Protocol.GRPC, "127.0.0.66");
    private static final Origin OTHER = FLOOD.as("shop");

    private final ManualTime time = new ManualTime();
    private final HeldBack heldBack = new HeldBack("here", time);

    /** The entries in the log, by name. */
    private final Map<String, CompletableFuture<String>> log = new LinkedHashMap<>();

    private boolean lacksLeader;

    private final LargeProposals proposals = new LargeProposals(
            8 * MB,
            () -> append("barrier"),
            () -> lacksLeader,
            new RegistryLoop(time, 100),
            () -> time.monotonicMillis() * 1_000_000,
            time,
            heldBack);

    @Test
    void oneLargeProposalAlwaysPassesAndKeepsOutOnlyOtherLargeOnes() {
        propose(FLOOD, "first", 10 * MB);

        assertThatThrownBy(() -> propose(OTHER, "second", MB)).hasMessageContaining("at most " + 8 * MB);
        propose(FLOOD, "small", LargeProposals.SMALL_BYTES_MAX);
        assertThat(log).containsOnlyKeys("first", "small");

        apply("first");
        propose(FLOOD, "third", 10 * MB);
        assertThat(log).containsKey("third");
    }

    @Test
    void aBurstOnASlowDiskWaitsForItselfAndIsWrittenInOrder() {
        List<CompletableFuture<String>> burst = flood(8);

        for (int i = 0; i < 7; i++) {
            assertThat(log).containsOnlyKeys("flood" + i, "flood" + (i + 1));
            time.advance(Duration.ofSeconds(1));
            apply("flood" + i);
        }
        apply("flood7");
        assertThat(burst).allMatch(each -> each.join().equals("done"));
    }

    @Test
    void aChangeSetAtItsLimitGetsTheNextTurnBesideAFloodThatFillsTheShareOfTheHeap() {
        flood(8);
        assertThatThrownBy(() -> propose(FLOOD, "more", MB)).hasMessageContaining("a share of the heap");

        propose(OTHER, "set", 5 * MB);
        apply("flood0");
        apply("flood1");
        assertThat(log).containsOnlyKeys("flood2");
        apply("flood2");

        assertThat(log).containsOnlyKeys("set");
    }

    @Test
    void aChangeOvertakesNoEarlierOneThatItsCallerHasMadeOfTheEntry() {
        flood(2);
        propose(FLOOD, "shop.yaml", "timed out", MB);

        propose(FLOOD, "shop.yaml", "second", 100);
        propose(FLOOD, "shop.yaml", "third", 100);
        propose(FLOOD, "another entry", 100);
        propose(OTHER, "shop.yaml", "another caller", 100);
        apply("flood0");

        // A follower forwards over several connections, so only the answer shows that a change is ahead.
        for (String next : List.of("timed out", "second", "third")) {
            assertThat(log).containsOnlyKeys("flood1", "another entry", "another caller", next);
            apply(next);
        }
    }

    @Test
    void aSmallChangeIsNotOvertakenEither() {
        propose(FLOOD, "shop.yaml", "first", 100);
        propose(FLOOD, "shop.yaml", "second", 100);
        propose(FLOOD, "shop.yaml", "large", MB);

        for (String next : List.of("first", "second", "large")) {
            assertThat(log).containsOnlyKeys(next);
            apply(next);
        }
    }

    @Test
    void aChangeThatHasWaitedTooLongForEarlierOnesOfItsEntryIsRefused() {
        propose(FLOOD, "shop.yaml", "slow", MB);
        List<CompletableFuture<String>> late = IntStream.range(0, 3)
                .mapToObj(i -> propose(FLOOD, "shop.yaml", "late", i == 0 ? MB : 100))
                .toList();
        time.advance(LargeProposals.WAIT_MAX.plusMillis(1));
        propose(FLOOD, "shop.yaml", "recent", 100);
        assertThat(log).containsOnlyKeys("slow");

        apply("slow");

        assertThat(log).containsOnlyKeys("recent");
        assertThat(late).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThatThrownBy(late.get(0)::join).hasMessageContaining("nothing was written");
    }

    @Test
    void aChangeGoesOnWhenTheEarlierOneIsRefused() {
        flood(2);
        propose(FLOOD, "shop.yaml", "refused", MB);
        propose(FLOOD, "shop.yaml", "small", 100);

        time.advance(LargeProposals.WAIT_MAX);

        assertThat(log.keySet()).containsExactly("flood0", "flood1", "small");
    }

    @Test
    void aRestoreTakesNoTurns() {
        flood(4);

        propose(null, "restored", 2 * MB);

        assertThat(log).containsKey("restored");
    }

    @Test
    void whatWaitsTooLongIsRefusedAndNeverWritten() {
        CompletableFuture<String> late = flood(3).get(2);

        time.advance(LargeProposals.WAIT_MAX);
        apply("flood0");
        apply("flood1");

        assertThatThrownBy(() -> late.getNow(""))
                .hasMessageContaining("bytes of large changes in progress: 2097152 and 1048576 more")
                .hasMessageEndingWith("nothing was written by this attempt");
        assertThat(log).isEmpty();
    }

    @Test
    void withoutALeaderARefusalNamesThatCauseAndNoCaller() {
        propose(OTHER, "stuck", 2 * MB);
        lacksLeader = true;
        String cause = Refusal.noLeader().getMessage();

        for (int i = 0; i < 6; i++) {
            CompletableFuture<String> waiting = propose(FLOOD, "waiting", MB);
            time.advance(LargeProposals.WAIT_MAX);
            assertThatThrownBy(() -> waiting.getNow("")).hasRootCauseMessage(cause);
        }
        flood(6);
        assertThatThrownBy(() -> propose(FLOOD, "more", MB)).hasMessage(cause);

        List<String> named = new ArrayList<>();
        heldBack.collect(problem -> named.add(problem.subject()));
        assertThat(named).isEmpty();
    }

    @Test
    void aTimeoutFreesNothingUntilALaterEntryIsApplied() {
        propose(FLOOD, "slow", 2 * MB);
        end("slow").completeExceptionally(Refusal.unknown());

        CompletableFuture<String> refused = propose(FLOOD, "refused", MB);
        end("barrier").completeExceptionally(Refusal.unknown());
        time.advance(Duration.ofMillis(1));
        assertThatThrownBy(() -> refused.getNow("")).hasMessageEndingWith("nothing was written by this attempt");
        propose(FLOOD, "next", MB);
        assertThat(log).containsOnlyKeys("barrier");

        apply("barrier");
        assertThat(log).containsOnlyKeys("next");
    }

    @Test
    void anEntryThatWasNotTakenFreesItsRoomAtOnce() {
        propose(FLOOD, "first", 2 * MB);
        end("first").completeExceptionally(Refusal.noLeader());

        propose(FLOOD, "next", 2 * MB);

        assertThat(log).containsOnlyKeys("next");
    }

    @Test
    void aProblemNamesTheCallerThatKeepsWaiting() {
        propose(OTHER, "slow", 2 * MB);
        for (int i = 0; i < 12; i++) {
            propose(FLOOD, "waiting", MB / 4);
            time.advance(Duration.ofSeconds(1));
        }
        time.advance(LargeProposals.WAIT_MAX);

        List<String> named = new ArrayList<>();
        heldBack.collect(problem -> named.add(problem.subject()));
        assertThat(named).containsExactly("127.0.0.66");
    }

    @Test
    void aCallerThatFloodsOneEntryIsNamed() {
        for (int i = 0; i < 30; i++) {
            propose(FLOOD, "shop.yaml", "text" + i, MB / 4);
            time.advance(Duration.ofSeconds(1));
            if (i >= 5) {
                apply("text" + (i - 5));
            }
        }

        List<String> named = new ArrayList<>();
        heldBack.collect(problem -> named.add(problem.subject()));
        assertThat(named).containsExactly("127.0.0.66");
    }

    private List<CompletableFuture<String>> flood(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> propose(FLOOD, "flood" + i, MB))
                .toList();
    }

    private CompletableFuture<String> propose(@Nullable Origin origin, String name, int bytes) {
        return propose(origin, name, name, bytes);
    }

    private CompletableFuture<String> propose(@Nullable Origin origin, String dataId, String name, int bytes) {
        return proposals
                .admit(origin, List.of(new ConfigKey("public", "G", dataId)), bytes, () -> append(name))
                .toCompletableFuture();
    }

    private CompletableFuture<String> append(String name) {
        return log.computeIfAbsent(name, any -> new CompletableFuture<>());
    }

    private CompletableFuture<String> end(String name) {
        return Objects.requireNonNull(log.remove(name), name);
    }

    private void apply(String name) {
        end(name).complete("done");
        time.advance(Duration.ofMillis(1));
    }
}

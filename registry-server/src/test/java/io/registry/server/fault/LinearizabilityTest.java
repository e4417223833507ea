package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.fault.Linearizability.Effect;
import io.registry.server.fault.Linearizability.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {

    @Test
    void aLostWriteIsRejected() {
        assertThat(holds(put("a", 1, 2, "ok"), put("b", 3, 4, "ok"), read("b", 5)))
                .isTrue();
        assertThat(holds(put("a", 1, 2, "ok"), put("b", 3, 4, "ok"), read("a", 5)))
                .isFalse();
    }

    @Test
    void concurrentWritesTakeEffectInEitherOrder() {
        assertThat(holds(put("a", 1, 4, "ok"), put("b", 2, 3, "ok"), read("a", 5)))
                .isTrue();
        assertThat(holds(put("a", 1, 4, "ok"), put("b", 2, 3, "ok"), read("b", 5)))
                .isTrue();
        assertThat(holds(put("a", 1, 4, "ok"), put("b", 2, 3, "ok"), read("start", 5)))
                .isFalse();
    }

    @Test
    void onlyOneCompareAndSetOfTheSameValueWins() {
        assertThat(holds(swap("start", "a", 1, 4, "conflict"), swap("start", "b", 2, 3, "ok")))
                .isTrue();
        assertThat(holds(swap("start", "a", 1, 4, "ok"), swap("start", "b", 2, 3, "ok")))
                .isFalse();
    }

    @Test
    void aConflictNeedsACauseAndChangesNothing() {
        assertThat(holds(put("a", 1, 2, "ok"), swap("a", "b", 3, 4, "conflict")))
                .isFalse();
        assertThat(holds(swap("other", "b", 1, 2, "conflict"), read("b", 3))).isFalse();
    }

    @Test
    void anUnknownOutcomeTakesEffectLateOrNever() {
        assertThat(holds(put("a", 1, 2, null), put("b", 3, 4, "ok"), read("a", 5)))
                .isTrue();
        assertThat(holds(put("a", 1, 2, null), read("start", 3))).isTrue();
    }

    @Test
    void anUnknownOutcomeTakesEffectNeitherEarlyNorTwice() {
        assertThat(holds(read("a", 1), put("a", 3, 4, null))).isFalse();
        assertThat(holds(put("a", 1, 2, null), swap("a", "b", 3, 4, "ok"), read("a", 5)))
                .isFalse();
    }

    @Test
    void manyConcurrentWritesAreNotTriedInEveryOrder() {
        List<Operation> history = new ArrayList<>();
        for (int i = 0; i < 13; i++) {
            history.add(put("v" + i, 1, 2, "ok"));
        }
        history.add(read("never written", 3));

        assertThat(Linearizability.holds("start", history)).isFalse();
    }

    private static boolean holds(Operation... history) {
        return Linearizability.holds("start", List.of(history));
    }

    private static Operation put(String value, long invoked, long returned, @Nullable String result) {
        return new Operation("put", state -> new Effect(value, "ok"), invoked, returned, result);
    }

    private static Operation swap(String expected, String value, long invoked, long returned, String result) {
        return new Operation(
                "compare-and-set",
                state -> state.equals(expected) ? new Effect(value, "ok") : new Effect(state, "conflict"),
                invoked,
                returned,
                result);
    }

    private static Operation read(String result, long at) {
        return new Operation("read", state -> new Effect(state, state), at, at + 1, result);
    }
}

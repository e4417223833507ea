package io.registry.server.fault;

import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the operations on one object can be put in an order that explains every result, with each operation
 * after all that had returned before it was invoked. This is the search of Wing and Gong, which never revisits a state.
 * Its cost doubles with each concurrent operation, and one with an unknown outcome is concurrent with all later ones.
 */
final class Linearizability {

    /** The state that an operation leaves, and what it returns. */
    record Effect(String state, String result) {}

    /**
     * An operation as its caller saw it.
     *
     * @param specification what it does to a state
     * @param result null if the outcome is unknown: it may take effect at any time after its invocation, or never
     */
    record Operation(
            String description,
            Function<String, Effect> specification,
            long invoked,
            long returned,
            @Nullable String result) {

        @Override
        public String toString() {
            return invoked + ".." + returned + " " + description + ": " + (result == null ? "unknown" : result);
        }
    }

    private record Position(BitSet done, String state) {}

    private final List<Operation> history;
    private final Set<Position> visited = new HashSet<>();

    private Linearizability(List<Operation> history) {
        this.history = history;
    }

    static boolean holds(String initialState, List<Operation> history) {
        return new Linearizability(history).completes(new Position(new BitSet(), initialState));
    }

    private boolean completes(Position from) {
        if (!visited.add(from)) {
            return false;
        }
        long firstReturn = Long.MAX_VALUE;
        for (int i = from.done().nextClearBit(0);
                i < history.size();
                i = from.done().nextClearBit(i + 1)) {
            if (history.get(i).result() != null) {
                firstReturn = Math.min(firstReturn, history.get(i).returned());
            }
        }
        if (firstReturn == Long.MAX_VALUE) {
            return true;
        }
        for (int i = from.done().nextClearBit(0);
                i < history.size();
                i = from.done().nextClearBit(i + 1)) {
            Operation next = history.get(i);
            Effect effect = next.specification().apply(from.state());
            if (next.invoked() <= firstReturn
                    && (next.result() == null || effect.result().equals(next.result()))) {
                BitSet done = (BitSet) from.done().clone();
                done.set(i);
                if (completes(new Position(done, effect.state()))) {
                    return true;
                }
            }
        }
        return false;
    }
}

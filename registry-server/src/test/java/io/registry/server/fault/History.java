package io.registry.server.fault;

import io.registry.server.fault.Linearizability.Effect;
import io.registry.server.fault.Linearizability.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The writes to one object. An object lives for a few writes only: the final state then judges many last writes, and the
 * search for an order stays short.
 *
 * <p><b>Threading</b>: safe for use by any thread.
 */
final class History {

    private static final int UNKNOWN_MAX = 3;

    final Stored kind;
    final int object;

    private final int writesMax;
    private final List<Operation> operations = new ArrayList<>();
    private int begun;
    private String presumed = Stored.ABSENT;

    /** Makes a write from a value that is new to the object, and the state that it probably has. */
    interface Choice {
        Stored.Write of(int value, String presumed);
    }

    History(Stored kind, int object, int writesMax) {
        this.kind = kind;
        this.object = object;
        this.writesMax = writesMax;
    }

    synchronized boolean isFull() {
        return begun >= writesMax
                || operations.stream().filter(each -> each.result() == null).count() >= UNKNOWN_MAX;
    }

    synchronized Stored.Write next(Choice choice) {
        return choice.of(++begun, presumed);
    }

    synchronized void add(Operation operation) {
        operations.add(operation);
        if (operation.result() != null) {
            presumed = operation.specification().apply(presumed).state();
        }
    }

    /** Adds a read that began after all writes had returned, at a member that had caught up since. */
    void end(String state, long time) {
        add(new Operation("final state", each -> new Effect(each, each), time, time, state));
    }

    synchronized boolean isLinearizable() {
        return Linearizability.holds(Stored.ABSENT, operations);
    }

    String name() {
        return kind + " " + kind.key(object);
    }

    @Override
    public synchronized String toString() {
        return operations.stream()
                .sorted(Comparator.comparingLong(Operation::invoked))
                .map(Operation::toString)
                .collect(Collectors.joining("\n    ", name() + "\n    ", ""));
    }
}

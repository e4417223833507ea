package io.registry.server.core.command;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.LoopWatchdog;
import io.registry.server.core.event.RegistryLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether clients may come, and be answered. A node that stood still has them wait until it knows again what the others know;
 * one whose loop does not go on sends them away.
 *
 * <p><b>Threading</b>: from any thread, but for what it is told as a listener.
 */
public final class Readiness implements DistroListener<ServiceKey, ClientData> {

    /** Where in its life the node is. */
    public enum Phase {
        /** Loading; nothing is answered and nothing is pushed. */
        STARTING,
        /** Serving. */
        UP,
        /** No longer a member of its cluster; clients are told to move. */
        OUTSIDE,
        /** Stopping; clients are told to move. */
        STOPPING
    }

    private volatile Phase phase = Phase.STARTING;
    private final Supplier<@Nullable String> overridden;
    private final List<CompletableFuture<@Nullable Void>> waiting = new ArrayList<>();
    private @Nullable RegistryLoop loop;
    private BooleanSupplier behind = () -> false;
    private BooleanSupplier stuck = () -> false;
    private Runnable onCurrent = () -> {};

    /**
     * Makes a node that is starting.
     *
     * @param overridden the status that an operator has set, or null; the protocol's words, such as {@code DOWN}
     */
    public Readiness(Supplier<@Nullable String> overridden) {
        this.overridden = overridden;
    }

    /**
     * Follows the loop and replication. Called once, before the node serves.
     *
     * @param isBehind whether the node stood still, and does not know yet what the others know; from any thread
     * @param whenCurrent what is done each time that it knows it again; on the loop
     */
    public void follow(RegistryLoop on, DistroClock clock, BooleanSupplier isBehind, Runnable whenCurrent) {
        loop = on;
        stuck = new LoopWatchdog(on, clock)::isStuck;
        behind = isBehind;
        onCurrent = whenCurrent;
    }

    /** Returns whether the node stood still, and does not know yet what the others know: nothing is answered, nor pushed. */
    public boolean isBehind() {
        return behind.getAsBoolean();
    }

    /** Returns what is complete when the node is not behind, or no longer. What waits is bounded where calls are taken. */
    public CompletionStage<@Nullable Void> whenCurrent() {
        RegistryLoop on = loop;
        CompletableFuture<@Nullable Void> current = new CompletableFuture<>();
        if (on == null || !isBehind()) {
            current.complete(null);
            return current;
        }
        on.post(() -> {
            if (isBehind()) {
                waiting.add(current);
            } else {
                current.complete(null);
            }
        });
        return current;
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {}

    @Override
    public void ready() {
        List<CompletableFuture<@Nullable Void>> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(current -> current.complete(null));
        onCurrent.run();
    }

    /** Moves to another phase of life. */
    public void enter(Phase next) {
        phase = next;
    }

    /** Returns where in its life the node is. */
    public Phase phase() {
        return phase;
    }

    /** Returns whether the node serves; what an operator has set does not count here. */
    public boolean isServing() {
        return phase == Phase.UP;
    }

    /** Returns whether clients may come: the node serves, and no operator has said otherwise. */
    public boolean isReady() {
        return isServing() && status().equals("UP");
    }

    /**
     * Returns the status in the protocol's words: what an operator has set, else that of the phase. A node that is behind is
     * starting again, one whose loop is stuck is down.
     */
    public String status() {
        String set = overridden.get();
        if (set != null) {
            return set;
        }
        return switch (phase) {
            case STARTING -> "STARTING";
            case UP -> stuck.getAsBoolean() ? "DOWN" : isBehind() ? "STARTING" : "UP";
            case OUTSIDE, STOPPING -> "DOWN";
        };
    }
}

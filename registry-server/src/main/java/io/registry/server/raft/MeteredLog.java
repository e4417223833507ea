package io.registry.server.raft;

import com.google.common.collect.MapMaker;
import io.registry.api.error.RegistryException;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ForwardingLog;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.metrics.Meters;
import io.registry.server.raft.port.Refusal;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the writes that this member proposes, and counts those that fail.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class MeteredLog extends ForwardingLog {

    private enum Cause {
        NO_LEADER,
        SLOW_DISK,
        STORAGE,
        OVERLOADED,
        LIMIT,
        NOT_READY,
        CONFLICT,
        OTHER;

        static Cause of(Throwable failure) {
            if (!(Refusal.root(failure) instanceof RegistryException refusal)) {
                return OTHER;
            }
            return switch (refusal.code()) {
                case NO_LEADER -> Refusal.isSlowDisk(refusal) ? SLOW_DISK : NO_LEADER;
                case STORAGE -> STORAGE;
                case OVERLOADED -> OVERLOADED;
                case OVER_LIMIT -> LIMIT;
                case NOT_READY -> NOT_READY;
                default -> OTHER;
            };
        }
    }

    private final LongSupplier nanos;
    private final LongConsumer writeNanos;
    private final Map<Cause, LongAdder> failures = new EnumMap<>(Cause.class);

    /** The refusal for a limit may pass this log more than once. */
    private final Set<Throwable> counted =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    public MeteredLog(PersistentLog log, LongSupplier nanos, Meters meters) {
        super(log);
        this.nanos = nanos;
        this.writeNanos = meters.histogram(
                "registry.persistent.write",
                "Time of a successful persistent write, from its proposal by this member until it is applied here.");
        for (Cause cause : Cause.values()) {
            LongAdder count = new LongAdder();
            failures.put(cause, count);
            meters.counter(
                    "registry.persistent.write.failures",
                    "Persistent writes through this member that were refused or timed out, by cause.",
                    count::sum,
                    "cause",
                    cause.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
    }

    @Override
    public CompletionStage<CommandResult> propose(PersistentCommand command) {
        long startNanos = nanos.getAsLong();
        CompletionStage<CommandResult> write;
        try {
            write = log.propose(command);
        } catch (RuntimeException e) {
            count(e);
            throw e;
        }
        var unused = write.whenComplete((result, failure) -> {
            if (failure != null) {
                count(failure);
            } else if (result == CommandResult.CONFLICT) {
                count(Cause.CONFLICT);
            } else {
                writeNanos.accept(nanos.getAsLong() - startNanos);
            }
        });
        return write;
    }

    /**
     * Counts a write that fails before its step, or that the step finds above a limit. The step's own proposals count by
     * themselves, and a read's {@link #catchUp} does not count.
     */
    @Override
    public <T extends @Nullable Object> CompletionStage<T> whenCurrent(Supplier<CompletionStage<T>> step) {
        AtomicBoolean began = new AtomicBoolean();
        CompletionStage<T> write = log.whenCurrent(() -> {
            began.set(true);
            return step.get();
        });
        var unused = write.whenComplete((result, failure) -> {
            if (failure != null && (!began.get() || Cause.of(failure) == Cause.LIMIT)) {
                count(failure);
            }
        });
        return write;
    }

    @Override
    public void refused(RegistryException refusal) {
        count(refusal);
    }

    private void count(Throwable failure) {
        Cause cause = Cause.of(failure);
        if (cause != Cause.LIMIT || counted.add(Refusal.root(failure))) {
            count(cause);
        }
    }

    private void count(Cause cause) {
        Objects.requireNonNull(failures.get(cause)).increment();
    }
}

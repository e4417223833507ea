package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.FakeLog;
import io.registry.server.core.LateLog;
import io.registry.server.core.persistent.BoundedLog;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.metrics.Meters;
import io.registry.server.raft.port.Refusal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MeteredLogTest {

    private static final PersistentCommand COMMAND = new NamingCommand.DropOverrides(LogFixture.SERVICE, List.of());

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final AtomicLong nanos = new AtomicLong();
    private final PersistentStore store = new PersistentStore();
    private final LateLog late = new LateLog(store);

    @Test
    void aWriteIsMeasuredUntilItsCommit() {
        late.become(LateLog.Manner.WAITING);
        CompletionStage<CommandResult> write = metered(late).propose(COMMAND);

        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(300));
        late.commit(0);

        assertThat(write).isCompleted();
        assertThat(registry.get("registry.persistent.write").timer().totalTime(TimeUnit.MILLISECONDS))
                .isEqualTo(300);
        assertThat(failures()).isEmpty();
    }

    @Test
    void aWriteThatFailsInItsStepCountsOnce() {
        late.become(LateLog.Manner.REFUSED);
        PersistentLog log = metered(late);

        assertThat(log.whenCurrent(() -> log.propose(COMMAND))).isCompletedExceptionally();

        assertThat(failures()).isEqualTo(Map.of("no-leader", 1.0));
        assertThat(registry.get("registry.persistent.write").timer().count()).isZero();
    }

    @Test
    void aLimitThatAStepFindsCountsOnce() {
        RegistryException refusal = new RegistryException(ErrorCode.OVER_LIMIT, "too many");
        PersistentLog log = metered(late);

        assertThat(log.whenCurrent(() -> CompletableFuture.failedFuture(refusal)))
                .isCompletedExceptionally();
        assertThat(failures()).isEqualTo(Map.of("limit", 1.0));

        log.refused(refusal);
        assertThat(failures()).isEqualTo(Map.of("limit", 1.0));
    }

    @Test
    void aWriteThatIsRefusedAtOnceCounts() {
        PersistentLog log = metered(new BoundedLog(late, store, Long.MAX_VALUE, () -> true));

        assertThatThrownBy(() -> log.propose(COMMAND)).isInstanceOf(RegistryException.class);

        assertThat(failures()).isEqualTo(Map.of("not-ready", 1.0));
    }

    @Test
    void aWriteThatCannotCatchUpCountsButAReadDoesNot() {
        PersistentLog log = metered(new FakeLog() {
            @Override
            public CompletionStage<CommandResult> propose(PersistentCommand command) {
                return late.propose(command);
            }

            @Override
            public <T extends @Nullable Object> CompletionStage<T> whenCurrent(Supplier<CompletionStage<T>> step) {
                return CompletableFuture.failedFuture(Refusal.noLeader());
            }
        });

        assertThat(log.catchUp()).isCompletedExceptionally();
        assertThat(failures()).isEmpty();

        assertThat(log.whenCurrent(() -> log.propose(COMMAND))).isCompletedExceptionally();
        assertThat(failures()).isEqualTo(Map.of("no-leader", 1.0));
    }

    private PersistentLog metered(PersistentLog log) {
        return new MeteredLog(log, nanos::get, new Meters(registry));
    }

    /** Returns the counts above 0 by cause. */
    private Map<String, Double> failures() {
        return registry.get("registry.persistent.write.failures").functionCounters().stream()
                .filter(counter -> counter.count() > 0)
                .collect(Collectors.toMap(
                        counter -> counter.getId().getTags().get(0).getValue(), FunctionCounter::count));
    }
}

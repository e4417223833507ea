package io.registry.spring;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the indicators of a health group, each on a thread of its own, so that one that hangs holds up no other. None is
 * interrupted, since that can close a file or connection of the application.
 *
 * <p><b>Threading</b>: one thread.
 */
final class ReadinessLooks {

    private static final Logger log = LoggerFactory.getLogger(ReadinessLooks.class);

    /** How long an indicator may take. */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    /** A call may hang for good, so another follows after this time. It doubles, which keeps the lost threads few. */
    private static final Duration GIVE_UP_AFTER = Duration.ofSeconds(30);

    /** A health group. */
    interface Group {

        Set<String> contributors();

        /** Runs a contributor. Returns null if it is not in the group. */
        @Nullable
        Object status(String contributor);

        /** Returns the contributors whose statuses make the group's probe fail. */
        List<String> failing(Map<String, Object> statuses);
    }

    private record Call(Future<@Nullable Object> status, long sinceNanos, Duration giveUpAfter) {}

    private final Group group;
    private final Executor threads;
    private final LongSupplier nanos;
    private final Map<String, Call> calls = new HashMap<>();

    ReadinessLooks(Group group, Executor threads, LongSupplier nanos) {
        this.group = group;
        this.threads = threads;
        this.nanos = nanos;
    }

    /** Returns the names of the contributors that fail, throw or hang. */
    SortedSet<String> look() throws InterruptedException {
        Set<String> names = group.contributors();
        calls.keySet().retainAll(names);
        names.forEach(this::ask);
        SortedSet<String> failing = new TreeSet<>();
        Map<String, Object> statuses = new HashMap<>();
        for (Map.Entry<String, Call> each : calls.entrySet()) {
            Call call = each.getValue();
            try {
                long left = ANSWER_MAX.toNanos() - (nanos.getAsLong() - call.sinceNanos());
                Object status = call.status().get(left, TimeUnit.NANOSECONDS);
                if (status != null) {
                    statuses.put(each.getKey(), status);
                }
            } catch (ExecutionException | TimeoutException e) {
                log.debug("health indicator has not answered: name={}", each.getKey(), e);
                failing.add(each.getKey());
            }
        }
        failing.addAll(group.failing(statuses));
        return failing;
    }

    private void ask(String name) {
        long now = nanos.getAsLong();
        Call before = calls.get(name);
        Duration giveUpAfter = GIVE_UP_AFTER;
        if (before != null && !before.status().isDone()) {
            if (now - before.sinceNanos() < before.giveUpAfter().toNanos()) {
                return;
            }
            giveUpAfter = before.giveUpAfter().multipliedBy(2);
        }
        FutureTask<@Nullable Object> status = new FutureTask<>(() -> group.status(name));
        threads.execute(status);
        calls.put(name, new Call(status, now, giveUpAfter));
    }
}

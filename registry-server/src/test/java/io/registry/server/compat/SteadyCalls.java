package io.registry.server.compat;

import io.registry.server.testkit.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Keeps a consumer calling, and counts its calls and failures. It owns the consumer. */
final class SteadyCalls implements AutoCloseable {

    private static final Duration WAIT_MAX = Duration.ofMinutes(3);

    /** The latest answer to a command, and how often it has come in a row. */
    private record Streak(String answer, int length) {}

    private final DrivenProcess consumer;
    private final Duration pause;
    private final ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();
    private final Map<List<String>, Streak> streaks = new ConcurrentHashMap<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Set<String> answers = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();

    SteadyCalls(DrivenProcess consumer, Duration pause) {
        this.consumer = consumer;
        this.pause = pause;
    }

    /** Repeats a command from now on. Its first call counts too, so a provider must be listed. */
    void begin(List<String> command) {
        var unused = caller.scheduleWithFixedDelay(() -> call(command), 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void call(List<String> command) {
        try {
            String answer = consumer.call(command).get(0);
            answers.add(answer);
            streaks.merge(
                    command,
                    new Streak(answer, 1),
                    (last, first) -> last.answer().equals(answer) ? new Streak(answer, last.length() + 1) : first);
        } catch (RuntimeException e) {
            failures.add(Instant.now() + " " + e);
        }
        count.incrementAndGet();
    }

    /** Waits until a provider has answered a command so many times in a row. */
    void awaitAnswers(List<String> command, Framework.Provider provider, int times) {
        awaitAnswers(command, provider.answer(), times);
    }

    void awaitAnswers(List<String> command, String answer, int times) {
        Await.until(answer + " answers " + command, WAIT_MAX, Duration.ofMillis(10), () -> {
            assertNoFailure();
            Streak streak = streaks.get(command);
            return streak != null && streak.answer().equals(answer) && streak.length() >= times;
        });
    }

    /** Returns the different answers since this was last asked. */
    Set<String> takeAnswers() {
        Set<String> taken = Set.copyOf(answers);
        answers.removeAll(taken);
        return taken;
    }

    void awaitCount(int calls) {
        Await.until(calls + " calls", WAIT_MAX, () -> count() >= calls);
    }

    int count() {
        return count.get();
    }

    String summary() {
        return failures.size() + " of " + count + " calls have failed";
    }

    void assertNoFailure() {
        if (!failures.isEmpty()) {
            throw new AssertionError(summary() + ", first: " + failures.get(0));
        }
    }

    @Override
    public void close() {
        caller.shutdownNow();
        consumer.close();
    }
}

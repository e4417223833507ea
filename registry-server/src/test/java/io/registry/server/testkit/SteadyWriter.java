package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.event.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Writes a new configuration entry four times a second, without waiting for the answers, so that Raft is never idle. It
 * repeats no write, and remembers what became of each.
 *
 * <p><b>Threading</b>: one thread, beside its own.
 */
@NullMarked
public final class SteadyWriter implements AutoCloseable {

    public enum Outcome {
        ACKNOWLEDGED,
        /** The error says that the write will never take effect. */
        REFUSED,
        /** Any other error, or no answer yet. */
        UNKNOWN
    }

    private static final int INTERVAL_MILLIS = 250;
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String CONFIGS = "/v1/cs/configs";

    private final String prefix = Unique.name("steady") + "-";
    private final Function<String, CompletionStage<?>> write;
    private final Map<Integer, Outcome> outcomes = new ConcurrentHashMap<>();
    private final AtomicInteger begun = new AtomicInteger();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    /** Starts at once. {@code write} gets a data id, and fails unless the write is acknowledged. */
    public SteadyWriter(Function<String, CompletionStage<?>> write) {
        this.write = write;
        var unused = thread.scheduleWithFixedDelay(this::writeNext, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Writes over HTTP. */
    public static SteadyWriter through(TestServer server) {
        Http http = server.http().anonymous();
        return new SteadyWriter(dataId -> http.start("POST", CONFIGS, "dataId", dataId, "group", "g", "content", "text")
                .thenAccept(response -> {
                    if (response.statusCode() != 200) {
                        throw new IllegalStateException(response.body());
                    }
                }));
    }

    private void writeNext() {
        int number = begun.getAndIncrement();
        outcomes.put(number, Outcome.UNKNOWN);
        var unused = CompletableFuture.completedFuture(prefix + number)
                .thenCompose(dataId -> write.apply(dataId).thenRun(() -> {}))
                .whenComplete((done, failure) ->
                        outcomes.put(number, failure == null ? Outcome.ACKNOWLEDGED : outcome(failure)));
    }

    private static Outcome outcome(Throwable failure) {
        String message = String.valueOf(Failures.cause(failure).getMessage());
        return message.contains("nothing was written") || message.contains("the change was not accepted")
                ? Outcome.REFUSED
                : Outcome.UNKNOWN;
    }

    /** Waits until four writes in a row, all begun after this call, have had an outcome. */
    public void await(Outcome expected) {
        int first = begun.get();
        Await.until("writes that are " + expected, SOON, () -> {
            int inARow = 0;
            for (int number = first; number < begun.get() && inARow < 4; number++) {
                inARow = outcomes.get(number) == expected ? inARow + 1 : 0;
            }
            return inARow == 4;
        });
    }

    /** As {@link #check(List)}, over HTTP. */
    public void checkOn(List<TestServer> servers) {
        check(servers.stream()
                .map(server -> server.http().anonymous())
                .<Predicate<String>>map(http -> dataId ->
                        http.get(CONFIGS, "dataId", dataId, "group", "g").statusCode() == 200)
                .toList());
    }

    /**
     * Waits until writes succeed, and ends them. Then each member must have every acknowledged write and no refused one,
     * and all must agree on the rest.
     *
     * @param members each says whether it has a data id
     */
    public void check(List<Predicate<String>> members) {
        await(Outcome.ACKNOWLEDGED);
        close();
        Map.copyOf(outcomes).forEach((number, outcome) -> {
            String dataId = prefix + number;
            if (outcome == Outcome.ACKNOWLEDGED) {
                Await.until(dataId + " everywhere", SOON, () -> count(members, dataId) == members.size());
            }
        });
        Map.copyOf(outcomes).forEach((number, outcome) -> {
            String dataId = prefix + number;
            if (outcome == Outcome.REFUSED) {
                assertThat(count(members, dataId))
                        .as("members with the refused " + dataId)
                        .isZero();
            } else if (outcome == Outcome.UNKNOWN) {
                Await.until(
                        dataId + " everywhere or nowhere", SOON, () -> count(members, dataId) % members.size() == 0);
            }
        });
    }

    private static long count(List<Predicate<String>> members, String dataId) {
        return members.stream().filter(member -> member.test(dataId)).count();
    }

    @Override
    public void close() {
        thread.shutdown();
        Await.until("the writer ends", SOON, thread::isTerminated);
    }
}

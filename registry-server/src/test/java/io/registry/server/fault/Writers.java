package io.registry.server.fault;

import io.registry.server.fault.Linearizability.Operation;
import io.registry.server.fault.NodeCalls.Answer;
import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Threads that write objects of all {@link Stored} kinds through all members, and record what they are told. Each sends a
 * few writes to one object in a row, through changing members, and competes with the others for it. Nothing is retried.
 *
 * <p><b>Threading</b>: one thread, beside those of its own.
 */
public final class Writers implements AutoCloseable {

    private static final int THREADS = 6;

    /** A member that hangs holds no more threads than this, so that the others go on writing. */
    private static final int THREADS_PER_MEMBER = 3;

    private static final int TEXT_BYTES_MAX = 1_024_000;
    private static final int WRITES_PER_OBJECT_MAX = 16;
    private static final int REPORTED_MAX = 5;
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);
    private static final Duration SETTLED = Duration.ofSeconds(60);

    /** The answers by which the server, a proxy or the HTTP client says that a write reached no log. */
    private static final Pattern NOT_TAKEN = Pattern.compile(
            "persistent writes are rejected|please try again later|is behind the leader|No server is available|ConnectException");

    /**
     * A valid write that got no result.
     *
     * @param definite whether it certainly failed; otherwise its outcome is unknown
     */
    public record Failure(long sentMicros, long endedMicros, boolean definite, String description) {}

    private final NodeCalls calls = new NodeCalls();
    private final long startNanos = System.nanoTime();
    private final Random seeds;
    private final Map<Stored, History> current = new ConcurrentHashMap<>();
    private final List<History> histories = new ArrayList<>();
    private final List<CompletableFuture<?>> threads = new ArrayList<>();
    private final Map<String, Semaphore> turns = new ConcurrentHashMap<>();
    private final Map<String, Integer> results = new ConcurrentHashMap<>();
    private final Map<String, Set<Stored>> answered = new ConcurrentHashMap<>();
    private final Queue<String> rejected = new ConcurrentLinkedQueue<>();
    private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger markers = new AtomicInteger();
    private volatile List<String> members;
    private final List<Stored> kinds = List.of(Stored.values());
    private volatile boolean closed;
    private volatile boolean besideRelease;

    /** @param members their addresses */
    public Writers(long seed, List<String> members) {
        this.seeds = new Random(seed);
        this.members = List.copyOf(members);
    }

    void start() {
        start(THREADS, Duration.ofMillis(150));
    }

    /** Starts so many threads, each of which pauses for a random time before it turns to another object. */
    public void start(int count, Duration pauseMax) {
        for (int i = 0; i < count; i++) {
            Random random = new Random(seeds.nextLong());
            threads.add(CompletableFuture.runAsync(
                    () -> write(random, pauseMax), task -> new Thread(task, "writer").start()));
        }
    }

    /** Call before the start if members of 2.0.0 answer too. They confirm a demotion that a concurrent one has overtaken. */
    public void besideRelease() {
        besideRelease = true;
    }

    /** Sends further writes to these addresses. */
    public void use(List<String> addresses) {
        members = List.copyOf(addresses);
    }

    /** Returns the time that histories are recorded in. */
    public long micros() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos);
    }

    /** Waits until a member acknowledges a write, and so has applied all earlier ones; returns the entry that it wrote. */
    Stored.Request awaitWrite(String member) {
        int marker = -markers.incrementAndGet();
        AtomicReference<Answer> last = new AtomicReference<>();
        try {
            Await.until("a write through " + member, SETTLED, () -> {
                Answer answer = mark(member, marker);
                last.set(answer);
                return answer.status() == 200;
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ", which says " + last, e);
        }
        return Stored.CONFIGURATION.read(marker);
    }

    /** Waits until every member has answered a write of every kind from now on. */
    public void awaitAllKinds() {
        answered.clear();
        try {
            Await.until(
                    "writes of all kinds through " + members,
                    SETTLED,
                    () -> unanswered().isEmpty());
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; answered: " + answered, e);
        }
    }

    private List<Stored> unanswered() {
        return kinds.stream()
                .filter(kind -> members.stream()
                        .anyMatch(member ->
                                !answered.getOrDefault(member, Set.of()).contains(kind)))
                .filter(kind -> !isExhausted(kind))
                .toList();
    }

    /** Writes texts of up to a megabyte through some members, until so many are acknowledged. */
    void writeLargeTexts(int count, List<String> through) {
        Random random = new Random(seeds.nextLong());
        AtomicReference<History> entry = new AtomicReference<>(newHistory(Stored.CONFIGURATION, count));
        for (int i = 0; i < count; i++) {
            int length = TEXT_BYTES_MAX - (i % 2 == 0 ? 0 : random.nextInt(TEXT_BYTES_MAX / 4));
            Await.until("a text of " + length + " bytes is written", SETTLED, () -> {
                History history = Objects.requireNonNull(
                        entry.updateAndGet(last -> last.isFull() ? newHistory(last.kind, count) : last));
                Stored.Write write = history.next((value, presumed) ->
                        Stored.publish(history.object, (value + "x".repeat(length)).substring(0, length), presumed));
                return record(history, write, through.get(random.nextInt(through.size())));
            });
        }
    }

    Answer send(String member, Stored.Request request) {
        return calls.exchange(
                member,
                ANSWER_MAX,
                request.method(),
                request.path(),
                request.parameters().toArray());
    }

    /** Ends the writes, and adds to the histories what the members store; fails unless they all store the same. */
    public void readFinalState() {
        close();
        members.forEach(this::awaitWrite);
        long time = micros();
        for (History history : histories()) {
            Map<String, @Nullable String> states = new TreeMap<>();
            try {
                // A write with an unknown outcome may still be committed between the reads.
                Await.until("equal state", SETTLED, () -> {
                    members.forEach(member ->
                            states.put(member, history.kind.shown(request -> send(member, request), history.object)));
                    return !states.containsValue(null) && new HashSet<>(states.values()).size() == 1;
                });
            } catch (AssertionError e) {
                throw new AssertionError("the members differ: " + states + " after " + history, e);
            }
            history.end(Objects.requireNonNull(states.get(members.get(0))), time);
        }
    }

    /** Call after {@link #readFinalState}; fails unless all members keep the same versions of every entry. */
    public void compareVersions() {
        for (History history : histories()) {
            if (history.kind == Stored.CONFIGURATION || history.kind == Stored.GRAY_RELEASE) {
                Map<String, @Nullable JsonNode> kept = new TreeMap<>();
                try {
                    Await.until("equal versions", SETTLED, () -> {
                        members.forEach(member -> kept.put(member, versions(member, history)));
                        return !kept.containsValue(null) && new HashSet<>(kept.values()).size() == 1;
                    });
                } catch (AssertionError e) {
                    throw new AssertionError("the versions differ: " + kept + " after " + history, e);
                }
            }
        }
    }

    /** Ends the writes; returns in words what no order of them explains, and the valid ones that were rejected. */
    public List<String> violations() {
        close();
        List<String> found =
                new ArrayList<>(rejected.stream().limit(REPORTED_MAX).toList());
        histories().stream()
                .filter(history -> !history.isLinearizable())
                .collect(Collectors.groupingBy(history -> history.kind, TreeMap::new, Collectors.toList()))
                .forEach((kind, bad) -> found.add(bad.size()
                        + " histories are not linearizable, such as this one, in microseconds: "
                        + Collections.min(
                                bad,
                                Comparator.comparingInt(each -> each.toString().length()))));
        return found;
    }

    public List<Failure> failures() {
        return List.copyOf(failures);
    }

    public String summary() {
        return histories().size() + " objects, writes: " + new TreeMap<>(results);
    }

    /** Waits for the writes in flight; throws what ended a thread early. */
    @Override
    public void close() {
        closed = true;
        threads.forEach(CompletableFuture::join);
    }

    private void write(Random random, Duration pauseMax) {
        while (!closed) {
            History history = current(kind(random), random);
            for (int left = 2 + random.nextInt(2); left > 0 && !history.isFull(); left--) {
                writeOnce(history, random);
            }
            WatchedLists.sleep(Duration.ofMillis(random.nextLong(pauseMax.toMillis())));
        }
    }

    private Stored kind(Random random) {
        // Or awaitAllKinds would depend on the luck of the rarest kind.
        List<Stored> awaited = unanswered();
        if (!awaited.isEmpty() && random.nextBoolean()) {
            return awaited.get(random.nextInt(awaited.size()));
        }
        List<Stored> all = kinds;
        Stored kind = random.nextInt(4) == 0 ? Stored.CONFIGURATION : all.get(random.nextInt(all.size()));
        if (isExhausted(kind)) {
            return Stored.CONFIGURATION;
        }
        // Hashing a password takes as long as dozens of other writes.
        return kind == Stored.USER && random.nextInt(3) > 0 ? Stored.CONFIGURATION : kind;
    }

    private boolean isExhausted(Stored kind) {
        return histories().stream().filter(history -> history.kind == kind).count() >= kind.objectsMax();
    }

    private void writeOnce(History history, Random random) {
        List<String> candidates = new ArrayList<>(members);
        Collections.shuffle(candidates, random);
        for (String member : candidates) {
            Semaphore turn = turns.computeIfAbsent(member, key -> new Semaphore(THREADS_PER_MEMBER));
            if (turn.tryAcquire()) {
                try {
                    if (!writeThrough(member, history, random)) {
                        // Or a member that is down would fill the histories with unknown outcomes.
                        WatchedLists.sleep(Duration.ofMillis(500));
                    }
                    return;
                } finally {
                    turn.release();
                }
            }
        }
    }

    private boolean writeThrough(String member, History history, Random random) {
        return record(history, history.next(choose(member, history, random)), member);
    }

    /** Some writes of configuration are rollbacks. */
    private History.Choice choose(String member, History history, Random random) {
        if (history.kind == Stored.CONFIGURATION && random.nextInt(4) == 0) {
            JsonNode versions = versions(member, history);
            if (versions != null && !versions.isEmpty()) {
                JsonNode version = versions.required(random.nextInt(versions.size()));
                results.merge("rollbacks among them", 1, Integer::sum);
                return (value, presumed) -> Stored.rollBack(history.object, version, presumed);
            }
        }
        return (value, presumed) -> history.kind.write(history.object, value, presumed, random);
    }

    /** Returns null if the member did not say. */
    private @Nullable JsonNode versions(String member, History history) {
        Answer answer = send(member, Stored.versions(history.object));
        return answer.status() == 200 ? answer.data().required("pageItems") : null;
    }

    /** Returns whether the outcome is known. */
    private boolean record(History history, Stored.Write write, String member) {
        long invoked = micros();
        Answer answer = send(member, write.request());
        String result = history.kind.result(answer);
        String description = write.description() + " at " + member + " (" + answer.status() + ")";
        var specification = write.specification();
        if (besideRelease && write.description().equals("demote") && Stored.DONE.equals(result)) {
            specification = specification.andThen(effect -> Stored.done(effect.state()));
        }
        history.add(new Operation(description, specification, invoked, micros(), result));
        boolean definite = NOT_TAKEN.matcher(answer.body()).find();
        results.merge(result != null ? result : definite ? "failed" : "unknown", 1, Integer::sum);
        if (result != null) {
            answered.computeIfAbsent(member, key -> ConcurrentHashMap.newKeySet())
                    .add(history.kind);
        } else if (answer.status() / 100 == 4) {
            rejected.add("a valid write was rejected: " + history.name() + ", " + description + ": " + answer.body());
        } else {
            String text =
                    history.name() + ", " + description + ": " + answer.body().strip();
            failures.add(new Failure(invoked, micros(), definite, text));
            System.out.println((definite ? "failed: " : "outcome unknown: ") + text);
        }
        return result != null;
    }

    /** Writes an entry that has no history, since those count from 1. */
    private Answer mark(String member, int marker) {
        return send(member, Stored.publish(marker, "marker", Stored.ABSENT).request());
    }

    private History current(Stored kind, Random random) {
        History last = current.get(kind);
        if (last != null && !last.isFull()) {
            return last;
        }
        History next = newHistory(kind, 2 + random.nextInt(WRITES_PER_OBJECT_MAX - 1));
        current.put(kind, next);
        return next;
    }

    private synchronized History newHistory(Stored kind, int writesMax) {
        History history = new History(kind, histories.size() + 1, writesMax);
        histories.add(history);
        return history;
    }

    private synchronized List<History> histories() {
        return List.copyOf(histories);
    }
}

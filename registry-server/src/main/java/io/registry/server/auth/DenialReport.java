package io.registry.server.auth;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls that report mode admitted but would have denied, by user, address, resource and reason. A caller
 * without a login needs only one remedy, so it has one line, which describes its latest call. The report lives in memory.
 * Once it is full, further kinds of denial are only counted.
 *
 * <p>It leaves out calls whose login could not be checked, as while a member starts.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class DenialReport {

    /** Of users, and again of callers without a login. An entry takes a few hundred bytes. */
    private static final int ENTRIES_MAX = 1_000;

    private static final int NAME_MAX = 128;

    /** The wait time in a rate-limit error varies, and must not create a new entry each time. */
    private static final Pattern WAIT = Pattern.compile("\\d+ s\\b");

    private final LongSupplier wallMillis;
    private final Map<Denial, Counter> entries = new ConcurrentHashMap<>();
    private final Map<String, Counter> withoutLogin = new ConcurrentHashMap<>();
    private final LongAdder all = new LongAdder();
    private final LongAdder unlisted = new LongAdder();

    private record Denial(
            String user,
            String address,
            Rule rule,
            Resource resource,
            String why,
            @Nullable String application) {}

    private static final class Counter {
        private final LongAdder count = new LongAdder();
        private volatile Denial last;
        private volatile long lastMillis;

        Counter(Denial first) {
            last = first;
        }

        Line line() {
            Denial denial = last;
            return new Line(
                    denial.user(),
                    denial.address(),
                    denial.rule(),
                    denial.resource(),
                    denial.why(),
                    count.sum(),
                    lastMillis,
                    denial.application());
        }
    }

    /**
     * One line of the report.
     *
     * @param user empty if the caller was not authenticated
     * @param lastMillis the latest occurrence, in epoch milliseconds
     * @param application what the connection of the latest call declares; only for a caller who was not authenticated
     */
    public record Line(
            String user,
            String address,
            Rule rule,
            Resource resource,
            String why,
            long count,
            long lastMillis,
            @Nullable String application) {

        /** Describes one call. What a read-only token is denied, its user may well be allowed. */
        static Line of(
                Principal caller,
                String address,
                Rule rule,
                Resource resource,
                String why,
                @Nullable String application,
                long millis) {
            return new Line(
                    caller.isReadOnly() ? caller.label() : caller.name(),
                    address,
                    rule,
                    truncate(resource),
                    withoutWaitTime(why),
                    1,
                    millis,
                    caller.isKnown() ? null : application);
        }

        Line plus(long calls) {
            return new Line(user, address, rule, resource, why, count + calls, lastMillis, application);
        }

        public boolean namesCaller() {
            return !user.isEmpty() || application != null;
        }

        /** Returns the verb as the API names it; empty if the rule has none. */
        public String action() {
            Verb verb = rule.verb();
            return verb == null ? "" : verb.name().toLowerCase(Locale.ROOT);
        }
    }

    public DenialReport(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    public void add(
            Principal caller, String address, Rule rule, Resource resource, String why, @Nullable String application) {
        all.increment();
        Line line = Line.of(caller, address, rule, resource, why, application, 0);
        Denial denial = new Denial(line.user(), address, rule, line.resource(), line.why(), line.application());
        if (caller.isKnown()) {
            count(entries, denial, denial);
        } else {
            count(withoutLogin, address, denial);
        }
    }

    private <K> void count(Map<K, Counter> counters, K key, Denial denial) {
        Counter counter = counters.get(key);
        if (counter == null) {
            if (counters.size() >= ENTRIES_MAX) {
                unlisted.increment();
                return;
            }
            counter = counters.computeIfAbsent(key, any -> new Counter(denial));
        }
        counter.count.increment();
        counter.last = denial;
        counter.lastMillis = wallMillis.getAsLong();
    }

    private static String withoutWaitTime(String why) {
        return WAIT.matcher(why).replaceAll("some s");
    }

    private static Resource truncate(Resource resource) {
        return new Resource(
                truncate(resource.namespace()),
                truncate(resource.group()),
                truncate(resource.service()),
                resource.configuration());
    }

    private static String truncate(String name) {
        return name.length() <= NAME_MAX ? name : name.substring(0, NAME_MAX);
    }

    /** Returns the lines, the most frequent first. */
    public List<Line> lines() {
        return Stream.concat(entries.values().stream(), withoutLogin.values().stream())
                .map(Counter::line)
                .sorted(Comparator.comparingLong(Line::count).reversed())
                .toList();
    }

    /** Returns the number of denials since the start. */
    public long count() {
        return all.sum();
    }

    /** Returns the number of denials that did not fit since the last {@link #clear}. */
    public long unlisted() {
        return unlisted.sum();
    }

    /** Resets everything but {@link #count}. */
    public void clear() {
        entries.clear();
        withoutLogin.clear();
        unlisted.reset();
    }
}

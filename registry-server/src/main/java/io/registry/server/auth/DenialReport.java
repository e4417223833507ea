package io.registry.server.auth;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Counts the calls that report mode admitted but would have denied, by user, address, resource and reason. The report
 * lives in memory. Once it is full, further kinds of denial are only counted.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class DenialReport {

    /** An entry takes a few hundred bytes. */
    private static final int ENTRIES_MAX = 1_000;

    private static final int NAME_MAX = 128;

    /** The wait time in a rate-limit error varies, and must not create a new entry each time. */
    private static final Pattern WAIT = Pattern.compile("\\d+ s\\b");

    private final LongSupplier wallMillis;
    private final Map<Denial, Counter> entries = new ConcurrentHashMap<>();
    private final LongAdder all = new LongAdder();
    private final LongAdder unlisted = new LongAdder();

    private record Denial(String user, String address, Rule rule, Resource resource, String why) {}

    private static final class Counter {
        private final LongAdder count = new LongAdder();
        private volatile long lastMillis;
    }

    /**
     * One line of the report.
     *
     * @param user empty if the caller was not authenticated
     * @param lastMillis the latest occurrence, in epoch milliseconds
     */
    public record Line(
            String user, String address, Rule rule, Resource resource, String why, long count, long lastMillis) {

        /** Returns the verb as the API names it; empty if the rule has none. */
        public String action() {
            Verb verb = rule.verb();
            return verb == null ? "" : verb.name().toLowerCase(Locale.ROOT);
        }
    }

    public DenialReport(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    public void add(Principal caller, String address, Rule rule, Resource resource, String why) {
        all.increment();
        // What a read-only token is denied, its user may well be allowed.
        Denial denial = new Denial(
                caller.isReadOnly() ? caller.label() : caller.name(),
                address,
                rule,
                truncate(resource),
                withoutWaitTime(why));
        Counter counter = entries.get(denial);
        if (counter == null) {
            if (entries.size() >= ENTRIES_MAX) {
                unlisted.increment();
                return;
            }
            counter = entries.computeIfAbsent(denial, key -> new Counter());
        }
        counter.count.increment();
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
        List<Line> lines = new ArrayList<>();
        entries.forEach((key, counter) -> lines.add(new Line(
                key.user(),
                key.address(),
                key.rule(),
                key.resource(),
                key.why(),
                counter.count.sum(),
                counter.lastMillis)));
        lines.sort(Comparator.comparingLong(Line::count).reversed());
        return lines;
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
        unlisted.reset();
    }
}

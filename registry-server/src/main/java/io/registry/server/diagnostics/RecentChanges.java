package io.registry.server.diagnostics;

import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The last minutes in memory: which instances left and why, and how many came and went. Works without the audit log.
 *
 * <p><b>Threading</b>: instance events arrive on the loop; operator calls and reads on any thread.
 */
public final class RecentChanges implements Consumer<RegistryEvent> {
    private static final long KEPT_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final int DEPARTURES_MAX = 1 << 13;
    private static final long STEP_MILLIS = 10_000;
    private static final int STEPS = 90;

    /** An operator's call and the removal that it caused are reported at most this far apart, in either order. */
    public static final long CALL_MILLIS = 3_000;

    private static final int CALLS_MAX = 32;

    /** {@code cause} is that of the audit log, or {@code operator}. */
    public record Departure(long atMillis, ServiceKey service, InstanceKey instance, ClientId client, String cause) {}

    /** The numbers of instances that came and went in each step from {@code fromMillis}. */
    public record Activity(long fromMillis, long stepMillis, List<Integer> came, List<Integer> gone) {}

    private record Step(long number, AtomicInteger came, AtomicInteger gone) {}

    private record Call(long atMillis, RegistryEvent.Operated event) {}

    private final LongSupplier wallMillis;
    private final AtomicReferenceArray<Call> calls = new AtomicReferenceArray<>(CALLS_MAX);
    private final AtomicLong called = new AtomicLong();
    private final AtomicReferenceArray<Departure> departures = new AtomicReferenceArray<>(DEPARTURES_MAX);
    private final AtomicLong departed = new AtomicLong();
    private final AtomicReferenceArray<Step> steps = new AtomicReferenceArray<>(STEPS);
    private final AtomicLong version = new AtomicLong();

    public RecentChanges(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.InstanceAdded added && added.isNew()) {
            step(wallMillis.getAsLong()).came().incrementAndGet();
        } else if (event instanceof RegistryEvent.InstanceRemoved removed && removed.removal() != null) {
            record(removed, removed.removal());
        } else if (event instanceof RegistryEvent.Operated call && call.deregistration()) {
            attribute(call);
        }
        version.incrementAndGet();
    }

    private Step step(long now) {
        long number = now / STEP_MILLIS;
        Step step = steps.get(Math.floorMod(number, STEPS));
        if (step == null || step.number() != number) {
            step = new Step(number, new AtomicInteger(), new AtomicInteger());
            steps.set(Math.floorMod(number, STEPS), step);
        }
        return step;
    }

    private void record(RegistryEvent.InstanceRemoved removed, String cause) {
        long now = wallMillis.getAsLong();
        step(now).gone().incrementAndGet();
        Source source = removed.source();
        int slot = Math.floorMod(departed.get(), DEPARTURES_MAX);
        departures.set(
                slot,
                new Departure(now, removed.service(), removed.instance().key(), source.client(), removalCause(cause)));
        departed.incrementAndGet();
        for (int i = 0; i < CALLS_MAX; i++) {
            Call call = calls.get(i);
            if (call != null && call.atMillis() >= now - CALL_MILLIS) {
                attribute(slot, call.event(), now);
            }
        }
    }

    /** A connection deregisters or replaces an instance by publishing its record without it. */
    public static String removalCause(String cause) {
        return cause.equals("published") ? "withdrawn" : cause;
    }

    /** Returns whether a removal with this cause was asked for, by its client or by an operator. */
    public static boolean mayBeDueToCall(String cause) {
        return cause.equals("withdrawn") || cause.equals("deregistered");
    }

    /** Stores the call before it looks for the removal, as {@link #record} does the reverse, so one finds the other. */
    private void attribute(RegistryEvent.Operated call) {
        long now = wallMillis.getAsLong();
        calls.set(Math.floorMod(called.getAndIncrement(), CALLS_MAX), new Call(now, call));
        for (int i = 0; i < DEPARTURES_MAX; i++) {
            attribute(i, call, now - CALL_MILLIS);
        }
    }

    private void attribute(int slot, RegistryEvent.Operated call, long sinceMillis) {
        Departure each = departures.get(slot);
        if (each != null
                && each.atMillis() >= sinceMillis
                && each.service().equals(call.service())
                && each.instance().ip().equals(call.ip())
                && each.instance().port() == call.port()
                && mayBeDueToCall(each.cause())) {
            departures.compareAndSet(
                    slot,
                    each,
                    new Departure(each.atMillis(), each.service(), each.instance(), each.client(), "operator"));
        }
    }

    /** Returns a number that increases with every event. */
    public long version() {
        return version.get();
    }

    /** Returns matching departures of the last five minutes, newest first. The instances may have returned. */
    public List<Departure> departures(Predicate<Departure> wanted) {
        long since = wallMillis.getAsLong() - KEPT_MILLIS;
        long end = departed.get();
        List<Departure> found = new ArrayList<>();
        for (long i = end - 1; i >= Math.max(0, end - DEPARTURES_MAX); i--) {
            Departure each = departures.get(Math.floorMod(i, DEPARTURES_MAX));
            if (each.atMillis() < since) {
                break;
            }
            if (wanted.test(each)) {
                found.add(each);
            }
        }
        return found;
    }

    /** Returns the last 15 minutes. */
    public Activity activity() {
        long first = wallMillis.getAsLong() / STEP_MILLIS - STEPS + 1;
        List<Integer> came = new ArrayList<>();
        List<Integer> gone = new ArrayList<>();
        for (long number = first; number < first + STEPS; number++) {
            Step step = steps.get(Math.floorMod(number, STEPS));
            came.add(step != null && step.number() == number ? step.came().get() : 0);
            gone.add(step != null && step.number() == number ? step.gone().get() : 0);
        }
        return new Activity(first * STEP_MILLIS, STEP_MILLIS, came, gone);
    }
}

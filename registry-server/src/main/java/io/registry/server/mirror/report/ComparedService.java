package io.registry.server.mirror.report;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.service.ServiceView;
import io.registry.server.mirror.report.Difference.State;
import io.registry.server.remote.Catalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The latest comparison of one service. Immutable.
 *
 * @param basis what was compared; null if the service is due in any case
 * @param here the ephemeral instances that are registered here, without copies
 * @param differences worst first
 * @param error why the service could not be read
 */
record ComparedService(
        ServiceKey key,
        State state,
        @Nullable Basis basis,
        long comparedMillis,
        int here,
        int there,
        List<Catalog.Subscriber> consumersThere,
        List<Seen> differences,
        @Nullable String error) {

    /** The mirror takes up to 3 s, so a difference counts only when this many comparisons in a row have seen it. */
    private static final int LASTS_AFTER = 3;

    /** While these stay, a service has most likely not changed. {@code sizeThere} sums all nodes; -1 if none lists it. */
    record Basis(long revisionHere, int sizeThere) {}

    record Seen(Difference difference, long sinceMillis, int times) {
        boolean lasts() {
            return times >= LASTS_AFTER;
        }
    }

    static ComparedService unread(ServiceKey key) {
        return new ComparedService(key, State.UNKNOWN, null, 0, 0, 0, List.of(), List.of(), null);
    }

    /** Returns the result of a further comparison. */
    ComparedService next(
            Basis read, ServiceView view, OtherSide.Service other, List<Difference> found, long nowMillis) {
        Map<InstanceKey, Seen> earlier = new HashMap<>();
        differences.forEach(each -> earlier.put(each.difference.instance(), each));
        List<Seen> seen = new ArrayList<>();
        for (Difference difference : found) {
            Seen before = earlier.get(difference.instance());
            seen.add(
                    before == null || before.difference.state() != difference.state()
                            ? new Seen(difference, nowMillis, 1)
                            : new Seen(difference, before.sinceMillis, Math.min(LASTS_AFTER, before.times + 1)));
        }
        seen.sort(Comparator.comparing((Seen each) -> !each.lasts()).thenComparing(each -> each.difference.state()));
        return new ComparedService(
                key,
                stateOf(seen),
                read,
                nowMillis,
                originals(view.instances()),
                originals(other.originals().values()),
                other.consumers(),
                List.copyOf(seen),
                null);
    }

    private State stateOf(List<Seen> seen) {
        if (seen.isEmpty()) {
            return State.EQUAL;
        }
        if (seen.get(0).lasts()) {
            return seen.get(0).difference.state();
        }
        // Nothing says that a difference is new if the service was never seen without it.
        boolean allNew = !differences.isEmpty() && seen.stream().allMatch(each -> each.times == 1);
        return state == State.UNKNOWN && !allNew ? State.UNKNOWN : State.PENDING;
    }

    private static int originals(Collection<Instance> instances) {
        return (int) instances.stream()
                .filter(each -> each.ephemeral() && !MirrorIds.isCopy(each))
                .count();
    }

    ComparedService failed(Basis tried, String message, long nowMillis) {
        return new ComparedService(
                key, State.UNKNOWN, tried, nowMillis, here, there, consumersThere, List.of(), message);
    }

    ComparedService withoutBasis() {
        return new ComparedService(key, state, null, comparedMillis, here, there, consumersThere, differences, error);
    }

    /** Returns how often a difference has been seen that does not count yet; 0 if there is none. */
    int suspicion() {
        return differences.stream()
                .filter(each -> !each.lasts())
                .mapToInt(Seen::times)
                .max()
                .orElse(0);
    }

    boolean isUsedThere() {
        return there > 0 || !consumersThere.isEmpty();
    }

    /** Returns whether a difference may yet go away, or a failure be over, so that it is worth looking again at once. */
    boolean isOpen() {
        return error != null || suspicion() > 0;
    }

    /** Returns false for a service that nobody uses, and for one whose persistent instances are all here. */
    boolean matters() {
        return state != State.EQUAL || here > 0 || isUsedThere();
    }

    List<Seen> lasting() {
        return differences.stream().filter(Seen::lasts).toList();
    }
}

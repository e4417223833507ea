package io.registry.server.mirror.report;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.service.Drains;
import io.registry.server.core.service.ServiceView;
import io.registry.server.mirror.report.Difference.Cause;
import io.registry.server.mirror.report.Difference.Reason;
import io.registry.server.mirror.report.Difference.State;
import io.registry.server.mirror.sync.Copies;
import io.registry.server.mirror.sync.MirrorConfig;
import io.registry.server.mirror.sync.MirrorStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the instances of one service on both sides. A direction that is switched off lacks no copies. A permanent mirror
 * also leaves the copies of that direction to the other side's mirror, and persistent instances to the side that has them.
 */
final class Differences {

    /** The instances of one side. The other side may list an address as both an original and a copy. */
    private record Side(Map<InstanceKey, Instance> originals, Map<InstanceKey, Instance> copies) {
        static Side of(List<Instance> instances) {
            Side side = new Side(Copies.originals(instances), new HashMap<>());
            instances.stream().filter(MirrorIds::isCopy).forEach(each -> side.copies.put(each.key(), each));
            return side;
        }
    }

    private final MirrorConfig config;
    private final ServiceView view;
    private final Drains drains;

    /** A service without instances has no view that would show its overrides. */
    private final PersistentState.Service stored;

    private final Side here;
    private final Side there;
    private final boolean consumedThere;
    private final List<MirrorStatus.Refusal> refusals;
    private final List<Difference> found = new ArrayList<>();

    private Differences(
            MirrorConfig config,
            ServiceView view,
            Drains drains,
            PersistentState.Service stored,
            List<Instance> there,
            boolean consumedThere,
            List<MirrorStatus.Refusal> refusals) {
        this.config = config;
        this.view = view;
        this.drains = drains;
        this.stored = stored;
        this.here = side(view.instances(), config.imports());
        this.there = side(there, config.exports());
        this.consumedThere = consumedThere;
        this.refusals = refusals;
    }

    private Side side(List<Instance> instances, boolean receives) {
        Side side = Side.of(instances);
        if (config.permanent()) {
            side.originals.values().removeIf(each -> !each.ephemeral());
            if (!receives) {
                side.copies.clear();
            }
        }
        return side;
    }

    /** Returns at most one for each instance, in the order of their keys. {@code refusals} are those of this service. */
    static List<Difference> between(
            MirrorConfig config,
            ServiceView here,
            Drains drains,
            PersistentState.Service stored,
            OtherSide.Service there,
            List<MirrorStatus.Refusal> refusals) {
        Map<InstanceKey, Difference> first = new TreeMap<>();
        Map<InstanceKey, Integer> nodes = new HashMap<>();
        there.byNode().forEach((node, instances) -> {
            for (Difference each : new Differences(
                            config,
                            here,
                            drains,
                            stored,
                            instances,
                            !there.consumers().isEmpty(),
                            refusals)
                    .find()) {
                if (nodes.merge(each.instance(), 1, Integer::sum)
                        == there.byNode().size()) {
                    first.put(each.instance(), each);
                } else {
                    first.putIfAbsent(each.instance(), each.on(node));
                }
            }
        });
        return List.copyOf(first.values());
    }

    /** Returns what the verdicts say about a service beyond its state. */
    static Remarks remarks(ServiceView here, OtherSide.Service there, List<Difference> found, PersistentState state) {
        ServiceKey service = here.key();
        Remarks remarks = new Remarks();
        BiConsumer<Remark, InstanceKey> add =
                (remark, key) -> remarks.add(remark, ImportMark.name(service, key.ip() + ":" + key.port()));
        found.stream()
                .filter(each -> each.cause() == Cause.PERSISTENT)
                .forEach(each -> add.accept(Remark.PERSISTENT_DIFFERING, each.instance()));
        Map<InstanceKey, Instance> theirs = there.originals();
        theirs.values().stream()
                .filter(each -> !each.ephemeral())
                .forEach(each -> add.accept(Remark.PERSISTENT_THERE, each.key()));
        for (Instance ours : here.instances()) {
            if (MirrorIds.isCopy(ours) || theirs.containsKey(ours.key())) {
                continue;
            }
            if (!ours.ephemeral()) {
                boolean imported = ImportMark.hasInstance(state, service, ours.address());
                add.accept(imported ? Remark.PERSISTENT_DELETED_THERE : Remark.PERSISTENT_ONLY_HERE, ours.key());
            }
            if (!ours.enabled() && ImportMark.hasOverride(state, service, ours.address())) {
                add.accept(Remark.DISABLED_BY_IMPORT, ours.key());
            }
        }
        return remarks;
    }

    private List<Difference> find() {
        Set<InstanceKey> keys = new TreeSet<>();
        Stream.of(here.originals, here.copies, there.originals, there.copies)
                .forEach(each -> keys.addAll(each.keySet()));
        for (InstanceKey key : keys) {
            Instance ours = here.originals.get(key);
            Instance theirs = there.originals.get(key);
            if (ours == null && theirs != null) {
                compareImport(theirs, here.copies.get(key));
            } else if (ours != null && theirs == null) {
                compareExport(ours, there.copies.get(key));
            } else if (ours != null && theirs != null) {
                compareOriginals(ours, theirs);
            } else {
                leftOver(key);
            }
        }
        return found;
    }

    private void compareOriginals(Instance ours, Instance theirs) {
        InstanceKey key = ours.key();
        if (getsTraffic(theirs) && !getsTraffic(ours)) {
            drained(ours, State.MISSING_HERE, Cause.DISABLED_HERE);
        } else if (ours.ephemeral() || theirs.ephemeral()) {
            if (getsTraffic(ours) && !getsTraffic(theirs)) {
                drained(theirs, State.CHANGED_THERE, Cause.DRAINED_THERE);
            }
        } else if (ours.enabled() && !theirs.enabled()) {
            add(key, State.CHANGED_THERE, Reason.ORIGINAL_DISABLED, Cause.PERSISTENT);
        } else {
            Reason reason = differingValue(theirs, ours);
            if (reason != null) {
                add(key, State.DIFFERING, reason, Cause.PERSISTENT);
            }
        }
    }

    private static boolean getsTraffic(Instance instance) {
        return instance.enabled() && instance.weight() > 0;
    }

    private void drained(Instance instance, State state, Cause cause) {
        add(instance.key(), state, instance.enabled() ? Reason.WEIGHT : Reason.COPY_DISABLED, cause);
    }

    private void compareImport(Instance original, @Nullable Instance copy) {
        InstanceKey key = original.key();
        if (!original.ephemeral()) {
            add(key, State.MISSING_HERE, Reason.NOT_IMPORTED);
            return;
        }
        // An operator's change to the copy here is meant to differ, unless it would leave the instance unused after its
        // move.
        Instance expected = drains.applyTo(view.withOverrides(stored.withOverrides(
                original.with(original.weight(), true, original.metadata()),
                OverrideTarget.address(key.ip(), key.port()))));
        if (!original.enabled()) {
            if (copy != null) {
                add(key, State.DIFFERING, Reason.LEFT_HERE);
            } else if (expected.enabled() && !config.permanent()) {
                add(key, State.CHANGED_THERE, Reason.ORIGINAL_DISABLED);
            }
        } else if (getsTraffic(original) && !getsTraffic(expected)) {
            drained(expected, State.MISSING_HERE, Cause.DISABLED_HERE);
        } else if (copy != null) {
            compareValues(expected, copy, State.DIFFERING);
        } else if (config.imports()) {
            missing(key, false);
        }
    }

    private void compareExport(Instance original, @Nullable Instance copy) {
        InstanceKey key = original.key();
        if (!original.ephemeral() && original.enabled() && copy == null && consumedThere) {
            add(key, State.MISSING_THERE, Reason.NOT_EXPORTED);
        } else if (Copies.of(view.key(), List.of(original)).isEmpty()) {
            leftOver(key);
        } else if (copy == null) {
            if (config.exports() && Sickness.of(original) == null) {
                missing(key, true);
            }
        } else if (!copy.enabled() || (getsTraffic(original) && !getsTraffic(copy))) {
            drained(copy, State.CHANGED_THERE, Cause.DRAINED_THERE);
        } else {
            compareValues(original, copy, State.CHANGED_THERE);
        }
    }

    /** {@code ofSettings} is what a difference means in the values that an operator can change. */
    private void compareValues(Instance original, Instance copy, State ofSettings) {
        InstanceKey key = original.key();
        Reason reason = differingValue(original, copy);
        // A refused change leaves the old copy in place.
        if (reason != null && !refused(key, ofSettings == State.CHANGED_THERE)) {
            add(key, reason == Reason.HEALTH ? State.DIFFERING : ofSettings, reason);
        }
    }

    private static @Nullable Reason differingValue(Instance original, Instance copy) {
        // Each side decides for itself whether a sick instance must stand in.
        boolean sick = Sickness.of(original) != null || Sickness.of(copy) != null;
        if (!sick && original.healthy() != copy.healthy()) {
            return Reason.HEALTH;
        }
        if (original.weight() != copy.weight()) {
            return Reason.WEIGHT;
        }
        return Sickness.unmarked(original)
                        .metadata()
                        .equals(Sickness.unmarked(copy).metadata())
                ? null
                : Reason.METADATA;
    }

    private void missing(InstanceKey key, boolean export) {
        if (!refused(key, export)) {
            add(key, export ? State.MISSING_THERE : State.MISSING_HERE, Reason.NOT_COPIED);
        }
    }

    /** Adds the refusal that concerns an instance, and returns whether there is one. */
    private boolean refused(InstanceKey key, boolean export) {
        for (MirrorStatus.Refusal refusal : refusals) {
            if (refusal.export() == export && (refusal.instance() == null || key.equals(refusal.instance()))) {
                State state = export ? State.NOT_EXPORTABLE : State.MISSING_HERE;
                found.add(new Difference(key, state, Reason.of(refusal.reason()), refusal.message(), null, null));
                return true;
            }
        }
        return false;
    }

    private void leftOver(InstanceKey key) {
        if (here.copies.containsKey(key)) {
            add(key, State.DIFFERING, Reason.LEFT_HERE);
        } else if (there.copies.containsKey(key)) {
            add(key, State.DIFFERING, Reason.LEFT_THERE);
        }
    }

    private void add(InstanceKey key, State state, Reason reason) {
        add(key, state, reason, null);
    }

    private void add(InstanceKey key, State state, Reason reason, @Nullable Cause cause) {
        found.add(new Difference(key, state, reason, null, cause, null));
    }
}

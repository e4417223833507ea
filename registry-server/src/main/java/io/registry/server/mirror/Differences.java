package io.registry.server.mirror;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.service.ServiceView;
import io.registry.server.mirror.Difference.Reason;
import io.registry.server.mirror.Difference.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the instances of one service on both sides. A direction that is switched off is not compared. */
final class Differences {

    /** The instances of one side. The other side may list an address as both an original and a copy. */
    private record Side(Map<InstanceKey, Instance> originals, Map<InstanceKey, Instance> copies) {
        static Side of(List<Instance> instances) {
            Side side = new Side(new HashMap<>(), new HashMap<>());
            instances.forEach(each -> (MirrorIds.isCopy(each) ? side.copies : side.originals).put(each.key(), each));
            return side;
        }
    }

    private final MirrorConfig config;
    private final ServiceView view;
    private final Side here;
    private final Side there;
    private final boolean consumedThere;
    private final List<MirrorStatus.Refusal> refusals;
    private final List<Difference> found = new ArrayList<>();

    private Differences(
            MirrorConfig config, ServiceView view, OtherSide.Service there, List<MirrorStatus.Refusal> refusals) {
        this.config = config;
        this.view = view;
        this.here = Side.of(view.instances());
        this.there = Side.of(there.instances());
        this.consumedThere = !there.consumers().isEmpty();
        this.refusals = refusals;
    }

    /** Returns at most one for each instance, in the order of their keys. {@code refusals} are those of this service. */
    static List<Difference> between(
            MirrorConfig config, ServiceView here, OtherSide.Service there, List<MirrorStatus.Refusal> refusals) {
        return new Differences(config, here, there, refusals).find();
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
            } else if (ours == null) {
                leftOver(key);
            }
        }
        return found;
    }

    private void compareImport(Instance original, @Nullable Instance copy) {
        InstanceKey key = original.key();
        if (!original.ephemeral()) {
            add(key, State.MISSING_HERE, Reason.NOT_IMPORTED);
            return;
        }
        // An operator's change to the copy here is meant to differ.
        Instance expected = view.withOverrides(original.with(original.weight(), true, original.metadata()));
        if (!original.enabled()) {
            if (copy != null) {
                add(key, State.DIFFERING, Reason.LEFT_HERE);
            } else if (expected.enabled()) {
                add(key, State.CHANGED_THERE, Reason.ORIGINAL_DISABLED);
            }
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
            if (config.exports()) {
                missing(key, true);
            }
        } else if (copy.enabled()) {
            compareValues(original, copy, State.CHANGED_THERE);
        } else {
            add(key, State.CHANGED_THERE, Reason.COPY_DISABLED);
        }
    }

    /** {@code ofSettings} is what a difference means in the values that an operator can change. */
    private void compareValues(Instance original, Instance copy, State ofSettings) {
        InstanceKey key = original.key();
        Reason reason;
        if (original.healthy() != copy.healthy()) {
            reason = Reason.HEALTH;
        } else if (original.weight() != copy.weight()) {
            reason = Reason.WEIGHT;
        } else if (!original.metadata().equals(copy.metadata())) {
            reason = Reason.METADATA;
        } else {
            return;
        }
        // A refused change leaves the old copy in place.
        if (!refused(key, ofSettings == State.CHANGED_THERE)) {
            add(key, reason == Reason.HEALTH ? State.DIFFERING : ofSettings, reason);
        }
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
                found.add(new Difference(key, state, Reason.of(refusal.reason()), refusal.message()));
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
        found.add(new Difference(key, state, reason, null));
    }
}

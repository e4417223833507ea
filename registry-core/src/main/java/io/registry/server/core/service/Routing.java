package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.server.core.model.naming.TrafficRule;
import org.pcollections.TreePMap;

/**
 * What the traffic rule needs to shape the lists of one revision.
 *
 * @param warming the instances that have not reached their weight; may include some that have just left
 */
record Routing(TrafficRule rule, Zones zones, TreePMap<InstanceKey, Warming> warming) {

    static final Routing NONE = new Routing(TrafficRule.NONE, Zones.NONE, TreePMap.empty());

    /** Returns the routing under another rule or other zones. It equals this one if that changes no list. */
    Routing under(TrafficRule next, Zones nextZones) {
        return next.changesLists()
                ? new Routing(
                        next,
                        next.nearby() ? nextZones : Zones.NONE,
                        next.warmUpSeconds() > 0 ? warming : TreePMap.empty())
                : NONE;
    }

    /** Returns the part of its share that an instance gets. */
    int percent(Instance instance) {
        Warming found = warming.isEmpty() ? null : warming.get(instance.key());
        return found == null ? WeightScale.FULL_PERCENT : found.percent();
    }

    Routing with(TreePMap<InstanceKey, Warming> nextWarming) {
        return new Routing(rule, zones, nextWarming);
    }
}

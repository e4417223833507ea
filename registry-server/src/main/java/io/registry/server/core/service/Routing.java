package io.registry.server.core.service;

import io.registry.api.model.InstanceKey;
import io.registry.server.core.persistent.TrafficRule;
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

    Routing with(TreePMap<InstanceKey, Warming> nextWarming) {
        return new Routing(rule, zones, nextWarming);
    }
}

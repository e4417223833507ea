package io.registry.api.select;

import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import java.util.List;

/** The server keeps sickness from emptying the list that it sends. This does the same for a part that a client selects. */
final class StandIns {

    private StandIns() {}

    static boolean serves(Instance instance) {
        return instance.healthy() && instance.enabled() && instance.weight() > 0;
    }

    /** Returns the list, with the sick instances as healthy if no other one serves. */
    static List<Instance> ifNoneServes(List<Instance> instances) {
        if (instances.stream().anyMatch(StandIns::serves) || instances.stream().noneMatch(StandIns::isSick)) {
            return instances;
        }
        return instances.stream()
                .map(each -> isSick(each) ? each.withHealthy(true) : each)
                .toList();
    }

    private static boolean isSick(Instance instance) {
        return instance.metadata().containsKey(PreservedMetadata.UNHEALTHY)
                || instance.metadata().containsKey(PreservedMetadata.CHECK_FAILED);
    }
}

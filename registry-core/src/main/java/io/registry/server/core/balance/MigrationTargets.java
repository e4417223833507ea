package io.registry.server.core.balance;

import io.registry.distro.model.NodeId;
import io.registry.server.core.balance.MemberLoads.Report;
import io.registry.server.core.member.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Chooses the member with the fewest clients, counting those already sent to it. Not thread-safe. */
final class MigrationTargets {

    private final Map<HostPort, Integer> clients = new LinkedHashMap<>();

    /** Chooses among the other members that accept clients. */
    static MigrationTargets of(NodeId self, List<Report> members) {
        MigrationTargets targets = new MigrationTargets();
        for (Report known : members) {
            if (known.isServing() && !known.member().id().equals(self)) {
                targets.clients.put(HostPort.of(known.member().http()), known.clients());
            }
        }
        return targets;
    }

    static MigrationTargets only(HostPort address) {
        MigrationTargets targets = new MigrationTargets();
        targets.clients.put(address, 0);
        return targets;
    }

    boolean isEmpty() {
        return clients.isEmpty();
    }

    /** Returns the next client's target and counts the client there; null if there is no target. */
    @Nullable
    HostPort next() {
        HostPort fewest = null;
        int least = 0;
        for (Map.Entry<HostPort, Integer> each : clients.entrySet()) {
            if (fewest == null || each.getValue() < least) {
                fewest = each.getKey();
                least = each.getValue();
            }
        }
        if (fewest != null) {
            clients.put(fewest, least + 1);
        }
        return fewest;
    }
}

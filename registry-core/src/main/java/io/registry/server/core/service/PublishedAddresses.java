package io.registry.server.core.service;

import io.registry.api.model.InstanceKey;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.Version;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.client.Published;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records that hold each address of a service. After a restart or a move, the old connection's record outlasts
 * the registration of its successor, and people must see the two as one instance.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class PublishedAddresses {

    private record Ending(Version version, Cause cause, boolean imported) {}

    private final Map<InstanceKey, Integer> records = new HashMap<>(2);

    /** How a connection last left an address that other records still hold. */
    private final Map<InstanceKey, Ending> endings = new HashMap<>(2);

    /** Returns whether the address is new. */
    boolean add(InstanceKey address) {
        endings.remove(address);
        return records.merge(address, 1, Integer::sum) == 1;
    }

    /**
     * Returns why the address is gone, or null if another record holds it. An old connection that expires after its
     * successor has ended is not the reason. Heartbeats succeed no connection, and a mirror's imports only other imports.
     */
    @Nullable
    Cause remove(InstanceKey address, DistroRecord<?> record, Cause cause) {
        boolean connection = record.kind() == ClientKind.CONNECTION;
        boolean imported = MirrorIds.isImports(record.client());
        boolean expired = connection && cause.isExpiry();
        if (records.computeIfPresent(address, (any, count) -> count == 1 ? null : count - 1) != null) {
            if (connection && !expired) {
                endings.put(address, new Ending(record.version(), cause, imported));
            }
            return null;
        }
        Ending other = endings.remove(address);
        if (!expired || other == null || other.imported() != imported) {
            return cause;
        }
        return other.version().isAfter(record.version()) ? other.cause() : cause;
    }

    void recount(Collection<Published> publications) {
        records.clear();
        endings.clear();
        publications.forEach(each ->
                each.publication().instances().forEach(one -> add(one.instance().key())));
    }

    int size() {
        return records.size();
    }
}

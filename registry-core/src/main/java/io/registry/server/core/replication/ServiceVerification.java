package io.registry.server.core.replication;

import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.ServiceRecords;
import io.registry.server.core.member.ServiceRecords.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of comparing one service's records across members.
 *
 * @param members the reply of every member, including this one, ordered by id
 * @param differing the buckets in which the replies differ
 * @param compared the differing buckets that were compared record by record; the rest exceeded the limit
 * @param differences the clients in those buckets whose records differ, in order
 */
public record ServiceVerification(
        List<MemberResult<ServiceRecords>> members, Buckets differing, Buckets compared, List<Difference> differences) {

    public ServiceVerification {
        members = List.copyOf(members);
        differences = List.copyOf(differences);
    }

    /** How a member's copy relates to the newest record. */
    public enum Has {
        NEWEST,
        OLDER,
        /** The same version with different content or owner: one of the copies is corrupt. */
        OTHER,
        NOTHING
    }

    /**
     * A client whose record differs between members.
     *
     * @param newest the copy with the highest version; on a tie, the owner's
     * @param members the state of each member that replied
     */
    public record Difference(Entry newest, Map<NodeId, Has> members) {}

    /** Returns whether all members replied and agree. */
    public boolean isEqual() {
        return differing.isEmpty() && members.stream().allMatch(replied -> replied.value() != null);
    }

    /** Compares the checksums of all buckets and the records that the replies list. */
    static ServiceVerification of(List<MemberResult<ServiceRecords>> members, Buckets compared) {
        Map<ClientId, Map<NodeId, Entry>> byClient = new TreeMap<>();
        List<NodeId> replied = new ArrayList<>();
        for (MemberResult<ServiceRecords> each : members) {
            ServiceRecords records = each.value();
            if (records != null) {
                NodeId node = each.member().id();
                replied.add(node);
                records.entries()
                        .forEach(entry -> byClient.computeIfAbsent(entry.client(), c -> new LinkedHashMap<>())
                                .put(node, entry));
            }
        }
        List<Difference> differences = new ArrayList<>();
        byClient.values().forEach(entries -> {
            Difference difference = difference(replied, entries);
            if (difference != null) {
                differences.add(difference);
            }
        });
        return new ServiceVerification(members, differing(members), compared, differences);
    }

    private static @Nullable Difference difference(List<NodeId> replied, Map<NodeId, Entry> entries) {
        Entry newest = null;
        for (Map.Entry<NodeId, Entry> each : entries.entrySet()) {
            Entry entry = each.getValue();
            int order = newest == null ? 1 : entry.version().compareTo(newest.version());
            if (order > 0 || (order == 0 && each.getKey().equals(entry.owner()))) {
                newest = entry;
            }
        }
        if (newest == null) {
            return null;
        }
        Map<NodeId, Has> has = new LinkedHashMap<>();
        for (NodeId node : replied) {
            Entry entry = entries.get(node);
            if (entry == null) {
                has.put(node, Has.NOTHING);
            } else if (entry.isSame(newest)) {
                has.put(node, Has.NEWEST);
            } else {
                has.put(node, newest.version().isAfter(entry.version()) ? Has.OLDER : Has.OTHER);
            }
        }
        boolean same = has.values().stream().allMatch(each -> each == Has.NEWEST);
        return same ? null : new Difference(newest, has);
    }

    /** Returns the buckets whose checksums differ among the members that replied. */
    static Buckets differing(List<MemberResult<ServiceRecords>> members) {
        Buckets differing = Buckets.NONE;
        ServiceRecords first = null;
        for (MemberResult<ServiceRecords> each : members) {
            ServiceRecords records = each.value();
            if (records == null) {
                continue;
            }
            if (first == null) {
                first = records;
            }
            for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
                if (first.sums().of(bucket) != records.sums().of(bucket)) {
                    differing = differing.with(bucket);
                }
            }
        }
        return differing;
    }
}

package io.registry.distro.store;

import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.Checksum;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import java.util.Map;
import java.util.TreeMap;

/**
 * Incrementally maintained bucket checksums per owner and incarnation. They cover client id, version and content.
 *
 * <p><b>Threading:</b> runs on the owner's loop.
 */
public final class OwnedSums {

    private final Map<NodeId, Map<Long, Sums>> byOwner = new TreeMap<>();

    private static final class Sums {
        private final long[] byBucket = new long[Buckets.COUNT];
        private int records;
    }

    public void add(DistroRecord<?> record, long contentSum) {
        Sums sums = byOwner.computeIfAbsent(record.owner(), owner -> new TreeMap<>())
                .computeIfAbsent(record.ownerIncarnation(), incarnation -> new Sums());
        sums.records++;
        sums.byBucket[Buckets.of(record.client())] += sum(record, contentSum);
    }

    /** Removes a record, which must have been added with the same version and content. */
    public void remove(DistroRecord<?> record, long contentSum) {
        Map<Long, Sums> incarnations = byOwner.get(record.owner());
        Sums sums = incarnations == null ? null : incarnations.get(record.ownerIncarnation());
        if (incarnations == null || sums == null) {
            throw new IllegalStateException("never counted: " + record.client() + " of " + record.owner());
        }
        sums.records--;
        sums.byBucket[Buckets.of(record.client())] -= sum(record, contentSum);
        if (sums.records == 0) {
            incarnations.remove(record.ownerIncarnation());
            if (incarnations.isEmpty()) {
                byOwner.remove(record.owner());
            }
        }
    }

    public BucketSums of(NodeId owner, long incarnation) {
        Map<Long, Sums> incarnations = byOwner.get(owner);
        Sums sums = incarnations == null ? null : incarnations.get(incarnation);
        return sums == null ? BucketSums.ZERO : BucketSums.of(sums.byBucket);
    }

    private static long sum(DistroRecord<?> record, long contentSum) {
        Version version = record.version();
        long sum = Checksum.of(
                record.client().checksum(), Checksum.of(version.writer().value()));
        sum = Checksum.of(sum, version.contentTime());
        sum = Checksum.of(sum, version.renewedTime());
        sum = Checksum.of(sum, version.timeouts());
        sum = Checksum.of(sum, version.writerIncarnation());
        return Checksum.of(sum, contentSum);
    }
}

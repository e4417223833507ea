package io.registry.server.core.member;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.Checksum;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.Publication;
import io.registry.server.core.model.Fault;
import io.registry.server.core.service.ServiceManager;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * A summary of a member's records of one service, for locating differences between members.
 *
 * @param sums per bucket, a checksum over each record's identity, version and instances of the service
 * @param count the total number of records
 * @param orphans the number of records without a live owner
 * @param hidden whether the service is persistent on this member, which hides its ephemeral records
 * @param entries the records of the requested buckets, ordered by client
 */
public record ServiceRecords(BucketSums sums, int count, int orphans, boolean hidden, List<Entry> entries) {

    /** The limit per reply, at a few hundred bytes each. Above it the caller must request fewer buckets. */
    public static final int ENTRIES_MAX = 20_000;

    public ServiceRecords {
        entries = List.copyOf(entries);
    }

    /**
     * One publisher of the service.
     *
     * @param sum the checksum of its instances in the service
     * @param orphan whether the record has no live owner
     */
    public record Entry(
            ClientId client,
            NodeId owner,
            long ownerIncarnation,
            Version version,
            long sum,
            int instances,
            boolean orphan) {

        /** Compares version, content and owner. */
        public boolean isSame(Entry other) {
            return version.equals(other.version)
                    && sum == other.sum
                    && owner.equals(other.owner)
                    && ownerIncarnation == other.ownerIncarnation;
        }

        private long total() {
            long total = Checksum.of(client.checksum(), Checksum.of(owner.value()));
            total = Checksum.of(total, ownerIncarnation);
            total = Checksum.of(total, version.contentTime());
            total = Checksum.of(total, version.renewedTime());
            total = Checksum.of(total, version.timeouts());
            total = Checksum.of(total, Checksum.of(version.writer().value()));
            total = Checksum.of(total, version.writerIncarnation());
            return Checksum.of(total, sum);
        }
    }

    /**
     * Takes time linear in the service's size.
     *
     * @param records in any order
     * @param wanted the buckets whose records are listed individually
     * @throws RegistryException {@code OVER_LIMIT} if they hold more than {@link #ENTRIES_MAX} records
     */
    public static ServiceRecords of(
            ServiceKey service,
            boolean hidden,
            List<DistroRecord<ClientData>> records,
            Predicate<ClientId> orphan,
            Buckets wanted) {
        long[] sums = new long[Buckets.COUNT];
        int count = 0;
        int orphans = 0;
        List<Entry> entries = new ArrayList<>();
        for (DistroRecord<ClientData> record : records) {
            ClientData data = record.data();
            Publication publication = data == null ? null : data.about(service);
            if (publication == null) {
                continue;
            }
            Entry entry = new Entry(
                    record.client(),
                    record.owner(),
                    record.ownerIncarnation(),
                    record.version(),
                    publication.sum(),
                    publication.size(),
                    orphan.test(record.client()));
            int bucket = Buckets.of(record.client());
            sums[bucket] += entry.total();
            count++;
            orphans += entry.orphan() ? 1 : 0;
            if (wanted.has(bucket)) {
                entries.add(entry);
            }
        }
        if (entries.size() > ENTRIES_MAX) {
            throw Fault.LIST_TOO_LONG.error(
                    "records of " + wanted + ": " + entries.size() + " (expected: at most " + ENTRIES_MAX + ")");
        }
        entries.sort(Comparator.comparing(Entry::client));
        return new ServiceRecords(BucketSums.of(sums), count, orphans, hidden, entries);
    }

    /** Returns the local records that publish instances of a service. On the loop only. */
    public static List<DistroRecord<ClientData>> published(
            ServiceKey service, ServiceManager services, DistroProtocol<ServiceKey, ClientData> distro) {
        List<DistroRecord<ClientData>> records = new ArrayList<>();
        for (ClientId client : services.publishers(service).keySet()) {
            DistroRecord<ClientData> record = distro.record(client);
            if (record != null) {
                records.add(record);
            }
        }
        return records;
    }
}

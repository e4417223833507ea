package io.registry.distro.sim;

import io.registry.distro.DistroProtocol;
import io.registry.distro.SavedRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A snapshot of what a process knew, on the disk of its machine.
 *
 * @param <D> what clients publish
 * @param records with the lease that was left of each. An outage uses up none of it
 * @param savedMillis when they were current; 0 without a snapshot
 */
public record KeptOnDisk<D>(List<SavedRecord<D>> records, long savedMillis) {

    /** Stands for an empty disk. */
    public static <D> KeptOnDisk<D> nothing() {
        return new KeptOnDisk<>(List.of(), 0);
    }

    /** Takes what a protocol knows now. */
    public static <D> KeptOnDisk<D> of(DistroProtocol<?, D> protocol, Duration ownerLease) {
        List<SavedRecord<D>> records = new ArrayList<>();
        protocol.forEachRecord(record -> {
            Duration left = protocol.restoredLeaseLeft(record.client());
            records.add(new SavedRecord<>(record, left == null ? ownerLease : left));
        });
        return new KeptOnDisk<>(records, protocol.savedMillis());
    }
}

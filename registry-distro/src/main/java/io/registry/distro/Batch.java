package io.registry.distro;

import io.registry.distro.message.RecordUpdate;
import java.util.ArrayList;
import java.util.List;

/** Collects the updates of one message. */
final class Batch<K, D> {

    private final Updates<K, D> sizes;
    private final int bytesMax;
    private final long sinceMillis;
    private final List<RecordUpdate<K, D>> updates = new ArrayList<>();
    private int bytes;

    /** {@code sinceMillis} is when the oldest of its updates was queued. */
    Batch(Updates<K, D> sizes, int bytesMax, long sinceMillis) {
        this.sizes = sizes;
        this.bytesMax = bytesMax;
        this.sinceMillis = sinceMillis;
    }

    /** Adds all updates or none. An empty batch accepts any size. */
    boolean takes(List<RecordUpdate<K, D>> more) {
        int needed = more.stream().mapToInt(sizes::bytes).sum();
        if (!updates.isEmpty() && !sizes.fits(updates.size() + more.size(), bytes + needed, bytesMax)) {
            return false;
        }
        updates.addAll(more);
        bytes += needed;
        return true;
    }

    List<RecordUpdate<K, D>> updates() {
        return updates;
    }

    int bytes() {
        return bytes;
    }

    int bytesMax() {
        return bytesMax;
    }

    long sinceMillis() {
        return sinceMillis;
    }
}

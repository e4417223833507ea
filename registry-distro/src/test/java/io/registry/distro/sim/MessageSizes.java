package io.registry.distro.sim;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Digest;
import io.registry.distro.message.DistroMessage.Resync;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Chunk;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.Buckets;
import io.registry.distro.port.DataPort;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** About how many bytes a message takes on a real link. */
public final class MessageSizes {

    /** The ids and the version of one update. */
    static final int UPDATE_BYTES = 100;

    private static final int FRAME_BYTES = 50;
    private static final int PART_BYTES = 25;
    private static final int SUMS_BYTES = Buckets.COUNT * Long.BYTES;

    private MessageSizes() {}

    /** Returns the size of a message. */
    public static <K, D> int of(DistroMessage<K, D> message, DataPort<K, D> port) {
        if (message instanceof Sync<K, D> sync) {
            return FRAME_BYTES + of(sync.updates(), port);
        }
        if (message instanceof BucketSync<K, D> buckets) {
            return FRAME_BYTES
                    + buckets.parts().stream()
                            .mapToInt(part -> PART_BYTES + of(part.updates(), port))
                            .sum();
        }
        boolean sums = message instanceof Digest || (message instanceof Resync<K, D> resync && resync.held() != null);
        return sums ? FRAME_BYTES + SUMS_BYTES : FRAME_BYTES;
    }

    private static <K, D> int of(List<RecordUpdate<K, D>> updates, DataPort<K, D> port) {
        int bytes = updates.size() * UPDATE_BYTES;
        for (RecordUpdate<K, D> update : updates) {
            D data = dataOf(update);
            if (data != null) {
                for (K key : port.keys(data)) {
                    bytes += port.bytes(data, key);
                }
            }
        }
        return bytes;
    }

    private static <K, D> @Nullable D dataOf(RecordUpdate<K, D> update) {
        if (update instanceof Whole<K, D> whole) {
            return whole.record().data();
        }
        return update instanceof Chunk<K, D> chunk ? chunk.puts() : null;
    }
}

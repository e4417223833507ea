package io.registry.server.core.service;

import io.registry.api.model.InstanceKey;
import io.registry.proto.json.ServiceInfoJson;
import io.registry.server.core.client.InstanceBytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Positional edits that turn one instance list into another, preserving order.
 *
 * <p>Positions need no keys or history, and one full list repairs a mismatch.
 *
 * @param from revision of the base list
 * @param edits the indexes, as a JSON fragment; shared, must not be modified
 * @param put the added and changed instances, with the new revision
 */
@SuppressWarnings("ArrayRecordComponent") // the bytes are shared by design, and never compared
public record ServiceDelta(long from, byte[] edits, ServicePayload put) {

    /** Smaller lists are sent in full, because message overhead outweighs the saving. */
    private static final int WORTH_FROM_BYTES = 4_096;

    /** A delta must be this many times smaller than the full list. */
    private static final int WORTH_TIMES = 2;

    /** Approximate size of one encoded index. */
    private static final int PLACE_BYTES = 6;

    /** Returns the delta, or null if the full list should be sent. */
    public static @Nullable ServiceDelta between(InstanceSnapshot before, ServicePayload now) {
        if (now.length() < WORTH_FROM_BYTES) {
            return null;
        }
        Edits edits = new Edits(before.instances(), now.snapshot().instances());
        edits.find();
        int[] places = edits.put.toArray();
        List<InstanceBytes> put = new ArrayList<>(places.length);
        for (int place : places) {
            put.add(now.snapshot().instances().get(place));
        }
        ServicePayload difference = new ServicePayload(
                new InstanceSnapshot(now.revision(), put), now.reachProtectionThreshold(), now.keepsSick(), false);
        long bytes = difference.length() + (long) PLACE_BYTES * (edits.put.count + edits.removed.count);
        if (bytes * WORTH_TIMES > now.length()) {
            return null;
        }
        byte[] json = ServiceInfoJson.edits(edits.removed.toArray(), places, now.count());
        return new ServiceDelta(before.revision(), json, difference);
    }

    /** Ascending list indexes. */
    private static final class Places {

        private int[] places = new int[8];
        private int count;

        void add(int place) {
            if (count == places.length) {
                places = Arrays.copyOf(places, 2 * count);
            }
            places[count++] = place;
        }

        int[] toArray() {
            return Arrays.copyOf(places, count);
        }
    }

    /** Compares two lists, skipping their common prefix and suffix. */
    private static final class Edits {

        final List<InstanceBytes> before;
        final List<InstanceBytes> now;
        final Places removed = new Places();
        final Places put = new Places();

        Edits(List<InstanceBytes> before, List<InstanceBytes> now) {
            this.before = before;
            this.now = now;
        }

        void find() {
            int oldEnd = before.size();
            int newEnd = now.size();
            int start = 0;
            while (start < oldEnd && start < newEnd && same(start, start)) {
                start++;
            }
            while (oldEnd > start && newEnd > start && same(oldEnd - 1, newEnd - 1)) {
                oldEnd--;
                newEnd--;
            }
            walk(start, oldEnd, newEnd);
        }

        private void walk(int start, int oldEnd, int newEnd) {
            Map<InstanceKey, Integer> left = places(before, start, oldEnd);
            Map<InstanceKey, Integer> come = places(now, start, newEnd);
            int i = start;
            int j = start;
            while (i < oldEnd || j < newEnd) {
                if (i < oldEnd && j < newEnd && same(i, j)) {
                    i++;
                    j++;
                } else if (i < oldEnd && !stays(come, key(before, i), j)) {
                    removed.add(i++);
                } else if (j < newEnd && !stays(left, key(now, j), i)) {
                    put.add(j++);
                } else {
                    // Changed or reordered: remove it and insert it again.
                    if (i < oldEnd) {
                        removed.add(i++);
                    }
                    if (j < newEnd) {
                        put.add(j++);
                    }
                }
            }
        }

        private static boolean stays(Map<InstanceKey, Integer> places, InstanceKey key, int from) {
            Integer place = places.get(key);
            return place != null && place >= from;
        }

        private static Map<InstanceKey, Integer> places(List<InstanceBytes> list, int from, int to) {
            Map<InstanceKey, Integer> places = new HashMap<>((to - from) * 2);
            for (int i = from; i < to; i++) {
                places.put(key(list, i), i);
            }
            return places;
        }

        private static InstanceKey key(List<InstanceBytes> list, int at) {
            return list.get(at).instance().key();
        }

        /** Compares bytes, not references: an instance with overrides is encoded again for each revision. */
        private boolean same(int i, int j) {
            return before.get(i).equals(now.get(j));
        }
    }
}

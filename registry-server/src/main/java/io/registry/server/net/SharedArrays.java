package io.registry.server.net;

import java.util.IdentityHashMap;
import java.util.List;

/** Counts the memory of messages that may share arrays, each array once. Not thread-safe. */
public final class SharedArrays {

    private final IdentityHashMap<byte[], Integer> references = new IdentityHashMap<>();
    private long bytes;

    public long bytes() {
        return bytes;
    }

    public void add(List<byte[]> parts) {
        for (byte[] part : parts) {
            if (references.merge(part, 1, Integer::sum) == 1) {
                bytes += part.length;
            }
        }
    }

    /** Undoes an {@link #add}. */
    public void remove(List<byte[]> parts) {
        for (byte[] part : parts) {
            if (references.computeIfPresent(part, (same, count) -> count == 1 ? null : count - 1) == null) {
                bytes -= part.length;
            }
        }
    }
}

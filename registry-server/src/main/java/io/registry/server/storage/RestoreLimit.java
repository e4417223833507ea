package io.registry.server.storage;

/**
 * How large a backup a server restores: whatever it may hold itself, and in any case what fills half of its heap.
 *
 * @param heapBytes for the state without its history; see {@link BackupCounts#heapBytes}
 */
public record RestoreLimit(long heapBytes) {

    /** {@code stateBytesMax} is the limit for writes, which concurrent ones on several members can exceed a little. */
    public static RestoreLimit of(long heap, long stateBytesMax) {
        long own = Math.min(heap, stateBytesMax);
        return new RestoreLimit(Math.max(heap / 2, own + own / 8));
    }

    /** Returns a length that no such file exceeds. Text at most doubles in UTF-8, and the history is less than half the state's limit. */
    public long fileBytes() {
        return 3 * heapBytes;
    }
}

package io.registry.server.storage;

/**
 * How large a backup a server restores: whatever it may hold itself. A larger state passes only if it takes a quarter of the
 * heap in the file and half in memory. That size is an estimate.
 *
 * @param stateBytes in memory, without the history; see {@link BackupCounts#heapBytes}
 */
public record RestoreLimit(long heap, long stateBytes) {

    /** {@code stateBytesMax} is the limit for writes, which concurrent ones on several members can exceed a little. */
    public static RestoreLimit of(long heap, long stateBytesMax) {
        long own = Math.min(heap, stateBytesMax);
        return new RestoreLimit(heap, own + own / 8);
    }

    /** Returns a length that no admitted file exceeds. Text at most doubles in UTF-8; the rest is for the history. */
    public long fileBytes() {
        return 2 * stateBytes + heap;
    }

    public boolean admits(long length, BackupCounts counts) {
        return counts.heapBytes() <= stateBytes
                || length - counts.versionBytes() <= heap / 4 && counts.heapBytes() <= heap / 2;
    }
}

package io.registry.server.mirror.sync;

/**
 * What all namespaces of a mirror count together.
 *
 * <p><b>Threading</b>: on the client loop.
 */
final class Totals {

    long writes;
    long refusedWrites;
    long lists;
    long connections;

    private final long listBytesMax;
    private long listBytes;

    /** {@code listBytesMax} bounds the JSON of the other side's lists that are held at one time. */
    Totals(long listBytesMax) {
        this.listBytesMax = listBytesMax;
    }

    /** Accounts for a list that replaces another. Returns false, and changes nothing, if there is no room. */
    boolean resize(long beforeBytes, long afterBytes) {
        if (listBytes - beforeBytes + afterBytes > listBytesMax) {
            return false;
        }
        listBytes += afterBytes - beforeBytes;
        return true;
    }

    MirrorStatus.Counters counters() {
        return new MirrorStatus.Counters(writes, refusedWrites, lists, connections);
    }
}

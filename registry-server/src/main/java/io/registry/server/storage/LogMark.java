package io.registry.server.storage;

import java.io.IOException;
import java.util.OptionalLong;

/**
 * How far a node's Raft log is known to have reached, stored with the node's id. A log that ends before it has lost
 * entries, and the id must not vote or serve with it.
 */
public interface LogMark {

    /** The index before the first entry. */
    long EMPTY = -1;

    /** Returns an index that was committed and on this disk; empty if an older version wrote the directory last. */
    OptionalLong reached();

    /** Returns after the index is synced to disk. */
    void reach(long index) throws IOException;

    /**
     * Records that the log is a clone, and has been left behind by that of the running member. No later start is
     * allowed with this id. Returns after that is synced to disk.
     *
     * @param original the address of that member
     */
    void markAsClone(String original) throws IOException;
}

package io.registry.server.raft;

import java.io.File;
import java.nio.file.Path;

/**
 * Reserves free disk space, so that the disk does not fill up in the middle of a Raft log entry.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class DiskReserve {

    private final File directory;
    private final long bytes;

    DiskReserve(Path directory, long bytes) {
        this.directory = directory.toFile();
        this.bytes = bytes;
    }

    /** Costs one system call. */
    boolean hasRoom() {
        return bytes == 0 || directory.getUsableSpace() >= bytes;
    }

    /** Returns the error message for a rejected write. */
    String refusal() {
        return "the disk of " + directory + " has " + directory.getUsableSpace() + " bytes left (expected: at least "
                + bytes + "; writes resume when space is free)";
    }
}

package io.registry.server.raft.disk;

import java.io.IOException;

/** The Raft log cannot be opened or used further. The message names the location and the remedy. */
public final class UnusableLogException extends IOException {

    /** Names the whole directory: a node whose log alone is gone does not start either. */
    public static final String REMEDY =
            "with an empty data directory, a member rejoins its cluster and a standalone server can restore a backup";

    private static final long serialVersionUID = 1L;

    public UnusableLogException(String message) {
        super(message);
    }
}

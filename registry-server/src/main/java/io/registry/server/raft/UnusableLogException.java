package io.registry.server.raft;

import java.io.IOException;

/** The Raft log cannot be opened or used further. The message names the location and the remedy. */
public final class UnusableLogException extends IOException {

    private static final long serialVersionUID = 1L;

    UnusableLogException(String message) {
        super(message);
    }
}

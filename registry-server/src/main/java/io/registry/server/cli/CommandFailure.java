package io.registry.server.cli;

import java.io.IOException;

/** A command failed. The message is written for the operator. */
final class CommandFailure extends IOException {

    private static final long serialVersionUID = 1L;

    CommandFailure(String message) {
        super(message);
    }
}

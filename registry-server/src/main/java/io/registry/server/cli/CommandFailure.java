package io.registry.server.cli;

import java.io.IOException;

/** Why a command did not do what it should; the message is for the operator. */
final class CommandFailure extends IOException {

    private static final long serialVersionUID = 1L;

    CommandFailure(String message) {
        super(message);
    }
}

package io.registry.server.cli;

/** A command was given wrong arguments. The message names the argument and the rule. */
final class UsageError extends Exception {

    private static final long serialVersionUID = 1L;

    UsageError(String message) {
        super(message);
    }
}

package io.registry.server.cli.shell;

/** A command was given wrong arguments. The message names the argument and the rule. */
public final class UsageError extends Exception {

    private static final long serialVersionUID = 1L;

    public UsageError(String message) {
        super(message);
    }
}

package io.registry.server.cli.shell;

import java.io.IOException;

/** A command, whose fields picocli has filled from the arguments. */
public interface Subcommand {

    /** The exit code of a usage error, and by default of a failure. */
    int ERROR = 2;

    /** Returns the exit code. */
    int run(Terminal terminal) throws UsageError, IOException, InterruptedException;

    default int failureCode() {
        return ERROR;
    }

    /** Returns whether errors go to standard output, as part of a report, instead of standard error. */
    default boolean printsReport() {
        return false;
    }
}

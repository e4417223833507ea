package io.registry.server.cli.config;

import io.registry.server.cli.shell.Terminal;
import io.registry.server.syntax.Masks;
import picocli.CommandLine.Option;

/** The option of every command that prints parts of texts. */
final class ShowSecrets {

    @Option(
            names = "--show-secrets",
            description = "Prints all values. Otherwise a terminal gets masks for secrets, and a log for most values.")
    private boolean shown;

    boolean areShown() {
        return shown;
    }

    /** Some pipelines give their jobs a terminal, and most set {@code CI}. */
    Masks masks(Terminal terminal) {
        boolean watched = terminal.attached().contains(Terminal.Channel.OUT)
                && terminal.variable("CI").isEmpty();
        return shown ? Masks.NONE : watched ? Masks.SCREEN : Masks.LOG;
    }
}

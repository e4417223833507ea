package io.registry.server.cli.config;

import io.registry.server.syntax.Secrets;
import picocli.CommandLine.Option;

/** The option of every command that prints parts of texts. */
final class ShowSecrets {

    @Option(names = "--show-secrets", description = "Prints passwords and the like, instead of masks.")
    private boolean shown;

    boolean areShown() {
        return shown;
    }

    /** Returns a whole text as it may be printed, with the same lines. */
    String mask(String text) {
        return shown ? text : Secrets.mask(text);
    }

    /** Returns the value of a key, such as {@code db.password}, as it may be printed. */
    String mask(String key, String value) {
        return shown ? value : Secrets.mask(key, value);
    }
}

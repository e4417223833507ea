package io.registry.example;

import io.registry.api.NamingService;
import io.registry.client.NamingFactory;
import picocli.CommandLine.Option;

/** The options that all programs have. */
final class CommonOptions {

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            description = "where the registry is; several with commas between them (default: ${DEFAULT-VALUE})")
    private String server = "127.0.0.1:8848";

    String server() {
        return server;
    }

    /** Returns a client, which has to be closed. */
    NamingService connect() {
        return NamingFactory.createNamingService(server);
    }

    /** Throws {@link WrongOptionException} if an option is out of range. */
    static void check(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new WrongOptionException(option + ": " + value + " (expected: " + min + ".." + max + ")");
        }
    }

    /** An option has an invalid value. */
    static final class WrongOptionException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        WrongOptionException(String message) {
            super(message);
        }
    }
}

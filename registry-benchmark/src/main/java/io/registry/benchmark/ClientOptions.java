package io.registry.benchmark;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/** How the clients of each server log in, and what they accept. No message repeats a password or a token. */
final class ClientOptions {

    @Option(
            names = "--login",
            paramLabel = "NAME=USER:PASSWORD",
            description =
                    "log in to a server, once; @FILE reads arguments from a file, which hides them from other users")
    private List<String> logins = new ArrayList<>();

    @Option(names = "--token", paramLabel = "NAME=TOKEN", description = "send this bearer token to a server")
    private List<String> tokens = new ArrayList<>();

    @Option(
            names = "--no-gzip",
            paramLabel = "NAME",
            description = "do not tell a server that its gRPC clients accept gzip, as the SDK does")
    private List<String> uncompressed = new ArrayList<>();

    /** @throws IllegalArgumentException if an option is malformed, or names none of the servers */
    void check(List<String> servers) {
        Set<String> withoutCredentials = new HashSet<>(servers);
        check("--login", logins, "[^:]+:.*", "USER:PASSWORD", withoutCredentials);
        check("--token", tokens, "\\p{Graph}+", "TOKEN", withoutCredentials);
        checkNames("--no-gzip", uncompressed, servers);
    }

    static void checkNames(String option, List<String> names, List<String> servers) {
        for (String name : names) {
            if (!servers.contains(name)) {
                throw new IllegalArgumentException(option + ": " + name + " (expected: the name of a server)");
            }
        }
    }

    private static void check(String option, List<String> values, String pattern, String form, Set<String> servers) {
        for (String value : values) {
            if (!servers.removeIf(name -> of(name, List.of(value))
                    .filter(rest -> rest.matches(pattern))
                    .isPresent())) {
                throw new IllegalArgumentException(option + ": *** (expected: NAME=" + form
                        + " with the name of a server that has no other login or token)");
            }
        }
    }

    /** Logs in, if the server has a login. */
    Server applyTo(Server server, HttpApi http) {
        String token = of(server.name(), logins)
                .map(login -> login.split(":", 2))
                .map(login -> http.logIn(login[0], login[1]))
                .or(() -> of(server.name(), tokens))
                .orElse("");
        return server.calledWith(token, !uncompressed.contains(server.name()));
    }

    private static Optional<String> of(String name, List<String> values) {
        return values.stream()
                .filter(value -> value.startsWith(name + "="))
                .map(value -> value.substring(name.length() + 1))
                .findFirst();
    }
}

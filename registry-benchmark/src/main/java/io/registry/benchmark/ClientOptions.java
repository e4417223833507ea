package io.registry.benchmark;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How the clients of each server log in, and what they accept. No message repeats a password or a token. */
final class ClientOptions {

    @Option(
            names = "--login",
            paramLabel = "NAME=USER:PASSWORD",
            description =
                    "log in to a server, once; @FILE reads arguments from a file, which hides them from other users")
    private List<String> logins = new ArrayList<>();

    @Option(
            names = "--login-each",
            paramLabel = "NAME",
            description = "each application, and each of the four clients in a process of Dubbo, repeats that"
                    + " server's --login, on a connection of its own")
    private List<String> loginEach = new ArrayList<>();

    @Option(
            names = "--tls",
            paramLabel = "NAME=FILE",
            description = "call a server over TLS, both HTTP and gRPC, and trust the certificates in this PEM file")
    private List<String> trusted = new ArrayList<>();

    @Option(names = "--token", paramLabel = "NAME=TOKEN", description = "send this bearer token to a server")
    private List<String> tokens = new ArrayList<>();

    @Option(
            names = "--no-gzip",
            paramLabel = "NAME",
            description = "do not tell a server that its gRPC clients accept gzip, as the SDK does")
    private List<String> uncompressed = new ArrayList<>();

    @Option(
            names = "--http-api",
            paramLabel = "VERSION",
            description = "${COMPLETION-CANDIDATES}: the API for the logins and HTTP calls at all servers (default: the"
                    + " first that all have, or else each server's own)")
    private @Nullable Api api;

    /** @throws IllegalArgumentException if an option is malformed, or names none of the servers */
    void check(List<String> servers) {
        Set<String> withoutCredentials = new HashSet<>(servers);
        check("--login", logins, "[^:]+:.*", "USER:PASSWORD", withoutCredentials);
        check("--token", tokens, "\\p{Graph}+", "TOKEN", withoutCredentials);
        checkNames("--no-gzip", uncompressed, servers);
        for (String name : loginEach) {
            if (!servers.contains(name) || of(name, logins).isEmpty()) {
                throw new IllegalArgumentException(
                        "--login-each: " + name + " (expected: the name of a server that has a --login)");
            }
        }
        Set<String> withoutTls = new HashSet<>(servers);
        for (String value : trusted) {
            if (!withoutTls.removeIf(name -> value.startsWith(name + "="))) {
                throw new IllegalArgumentException(
                        "--tls: " + value + " (expected: NAME=FILE with the name of a server, each once)");
            }
        }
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

    /** @throws IllegalArgumentException if the server's certificates cannot be read */
    Server applyTo(Server server) {
        String name = server.name();
        return server.calledWith(new ClientSettings(
                of(name, tokens).orElse(""),
                loginEach.contains(name) ? of(name, logins).orElseThrow() : "",
                !uncompressed.contains(name),
                api == null ? Api.V1 : api,
                of(name, trusted).map(Tls::trusting).orElse(null)));
    }

    /** Chooses the API of each server, unless the user has. A server whose HTTP port the run does not need is not asked. */
    List<Server> withApis(List<Server> servers, boolean callsOverHttp, Function<Server, HttpApi> http) {
        if (api != null) {
            return servers;
        }
        Map<String, Set<Api>> offered = servers.stream()
                .filter(server -> callsOverHttp || of(server.name(), logins).isPresent())
                .collect(Collectors.toMap(
                        Server::name, server -> http.apply(server).offered()));
        return servers.stream()
                .map(server -> server.calledWith(server.clients()
                        .withApi(Api.choose(offered.getOrDefault(server.name(), Set.of()), offered.values()))))
                .toList();
    }

    /** Logs in, if the server has a login. */
    Server loggedIn(Server server, HttpApi http) {
        return of(server.name(), logins)
                .map(login -> server.calledWith(server.clients().withToken(http.logIn(0, login))))
                .orElse(server);
    }

    private static Optional<String> of(String name, List<String> values) {
        return values.stream()
                .filter(value -> value.startsWith(name + "="))
                .map(value -> value.substring(name.length() + 1))
                .findFirst();
    }
}

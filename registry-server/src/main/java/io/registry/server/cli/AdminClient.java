package io.registry.server.cli;

import java.io.Console;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client through which a command calls a running server.
 *
 * @param authorization the value of the {@code Authorization} header; null for none
 */
record AdminClient(URI base, @Nullable String authorization) {

    static final String SERVER = "--server=";
    static final String USER = "--user=";
    static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    private static final String PASSWORD = "REGISTRY_ACCESS_ADMIN_PASSWORD";

    /** Returns the URL of a path on {@code host:port}. */
    static URI at(String server, String path) {
        return URI.create("http://" + server + path);
    }

    /** Removes an option from the arguments and returns its value. */
    static String option(List<String> arguments, String name, String otherwise) {
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).startsWith(name)) {
                return arguments.remove(i).substring(name.length());
            }
        }
        return otherwise;
    }

    /** The password is never an argument, because all users of a machine can see a process's arguments. */
    @SuppressWarnings("SystemConsoleNull") // A missing console and missing input are handled alike.
    static String authorization(String user) throws CommandFailure {
        String password = System.getenv(PASSWORD);
        if (password == null || password.isEmpty()) {
            Console console = System.console();
            char[] typed = console == null ? null : console.readPassword("password of %s: ", user);
            if (typed == null) {
                throw new CommandFailure(
                        "no password of " + user + " (expected: in the environment variable " + PASSWORD + ")");
            }
            password = new String(typed);
        }
        byte[] login = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(login);
    }

    HttpRequest.Builder request(String name) {
        HttpRequest.Builder request = HttpRequest.newBuilder(base.resolve(name));
        return authorization == null ? request : request.header("Authorization", authorization);
    }

    static HttpClient http() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_MAX)
                .build();
    }

    static <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        try {
            return http().send(request, handler);
        } catch (IOException e) {
            throw unreachable(request, e);
        }
    }

    static CommandFailure unreachable(HttpRequest request, Throwable why) {
        return new CommandFailure("no answer of " + request.uri() + ": " + why);
    }

    static CommandFailure refused(int status, String answer) {
        return new CommandFailure("refused with status " + status + ": " + answer);
    }
}

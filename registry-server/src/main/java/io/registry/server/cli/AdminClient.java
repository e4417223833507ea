package io.registry.server.cli;

import io.registry.api.text.SavedText;
import io.registry.server.remote.Reasons;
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
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The HTTP client through which a command calls a running server.
 *
 * @param base the URL of the context path
 * @param authorization the value of the {@code Authorization} header; null for none
 */
record AdminClient(URI base, String user, @Nullable String authorization) {

    static final List<String> OPTIONS = List.of("--server", "--user");
    static final String PASSWORD = "REGISTRY_ACCESS_ADMIN_PASSWORD";
    static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    @FunctionalInterface
    interface Call<T> {
        T with(AdminClient client) throws IOException, InterruptedException;
    }

    /** Returns a client that does not log in. */
    static AdminClient of(Arguments arguments) throws UsageError {
        URI base = ServerUrl.parse("--server", arguments.option("--server", "127.0.0.1:8848"), "--user", PASSWORD);
        return new AdminClient(base, arguments.option("--user", "nacos"), null);
    }

    String readPassword() throws CommandFailure {
        return readPassword(System.getenv(), PASSWORD, user);
    }

    /** A password is never an argument, because all users of a machine can see a process's arguments. */
    @SuppressWarnings("SystemConsoleNull") // A missing console and missing input are handled alike.
    static String readPassword(Map<String, String> environment, String variable, String user) throws CommandFailure {
        String password = environment.get(variable);
        if (password != null && !password.isEmpty()) {
            return password;
        }
        Console console = System.console();
        char[] typed = console == null ? null : console.readPassword("password of %s: ", user);
        if (typed == null) {
            throw new CommandFailure(
                    "no password of " + user + " (expected: in the environment variable " + variable + ")");
        }
        return new String(typed);
    }

    /**
     * Makes a call as the user. The server trims the password that it reads from the same variable, so a denied call is
     * repeated with the trimmed one.
     */
    <T> T loggedIn(String password, Call<T> call) throws IOException, InterruptedException {
        try {
            return call.with(withPassword(password));
        } catch (Refusal e) {
            String trimmed = trimmed(password);
            if (!e.isDenial() || trimmed.equals(password)) {
                throw e;
            }
            return call.with(withPassword(trimmed));
        }
    }

    static String trimmed(String password) {
        return SavedText.stripBom(password).trim();
    }

    private AdminClient withPassword(String password) {
        byte[] login = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return new AdminClient(base, user, "Basic " + Base64.getEncoder().encodeToString(login));
    }

    HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(base.resolve(path));
        return authorization == null ? request : request.header("Authorization", authorization);
    }

    static HttpClient http() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_MAX)
                .build();
    }

    <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        try {
            return http().send(request, handler);
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    /** Returns the {@code data} of a successful response. */
    static JsonNode data(HttpResponse<byte[]> response) throws CommandFailure {
        if (response.statusCode() != 200) {
            throw new Refusal(response.statusCode(), response.body());
        }
        JsonNode data;
        try {
            data = JsonMapper.shared().readTree(response.body()).path("data");
        } catch (JacksonException e) {
            throw new CommandFailure(Refusal.NO_REGISTRY);
        }
        if (!data.isContainer()) {
            throw new CommandFailure(Refusal.NO_REGISTRY);
        }
        return data;
    }

    CommandFailure unreachable(Throwable failure) {
        String port = base.getPort() < 0 ? "; without a port, it is that of " + base.getScheme() + ", not 8848" : "";
        return new CommandFailure("no answer from " + base + ": " + Reasons.ofSilence(failure)
                + " (expected: the HTTP port of a running server in --server" + port + ")");
    }
}

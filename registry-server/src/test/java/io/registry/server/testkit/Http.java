package io.registry.server.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The HTTP client of the tests. It is immutable: a method that sets something returns a copy.
 *
 * <pre>{@code
 * Http reader = server.http().newUser("ann", "public:*:*", "r");
 * reader.post("/v3/admin/cs/config", "dataId", id, "groupName", "G", "content", text).expect(403);
 * }</pre>
 *
 * <p>A path is sent as written, with any query that it has. Parameters are names and values in turn, which are encoded
 * and added to the query. The client speaks HTTP/1.1, accepts any certificate, follows no redirect and never repeats a
 * write.
 */
public final class Http {

    public static final String FORM = "application/x-www-form-urlencoded";

    private static final HttpClient SHARED = connections().build();

    private final HttpClient client;
    private final String base;
    private final Map<String, String> headers;
    private final BodyPublisher body;
    private final Duration timeout;

    private Http(HttpClient client, String base, Map<String, String> headers, BodyPublisher body, Duration timeout) {
        this.client = client;
        this.base = base;
        this.headers = headers;
        this.body = body;
        this.timeout = timeout;
    }

    /** Returns a client without credentials that puts {@code base}, such as {@code http://127.0.0.1:80}, before paths. */
    public static Http at(String base) {
        return new Http(SHARED, base, Map.of(), BodyPublishers.noBody(), Duration.ofMinutes(1));
    }

    /** Calls another base URL, with the same credentials and settings. */
    public Http to(String otherBase) {
        return new Http(client, otherBase, headers, body, timeout);
    }

    /** Leaves the pool of connections that all tests share for a new one. */
    public Http ownConnections() {
        return ownConnections(UnaryOperator.identity());
    }

    /** The same with further settings, such as a client certificate. */
    public Http ownConnections(UnaryOperator<HttpClient.Builder> settings) {
        return new Http(settings.apply(connections()).build(), base, headers, body, timeout);
    }

    /** Waits this long for a response to begin, instead of a minute. */
    public Http timeout(Duration max) {
        return new Http(client, base, headers, body, max);
    }

    /** Sets a header, or removes it if the value is null. */
    public Http header(String name, @Nullable String value) {
        Map<String, String> changed = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        changed.putAll(headers);
        changed.compute(name, (key, old) -> value);
        return new Http(client, base, changed, body, timeout);
    }

    /** Sets headers, given as names and values in turn. */
    public Http headers(String... namesAndValues) {
        requirePairs(namesAndValues);
        Http changed = this;
        for (int i = 0; i < namesAndValues.length; i += 2) {
            changed = changed.header(namesAndValues[i], namesAndValues[i + 1]);
        }
        return changed;
    }

    public Http anonymous() {
        return header("Authorization", null);
    }

    /** Sends the name and the password with each request. */
    public Http as(String user, String password) {
        return header("Authorization", basic(user, password));
    }

    public Http asAdministrator() {
        return as("nacos", Administrator.PASSWORD);
    }

    public Http bearer(String token) {
        return header("Authorization", "Bearer " + token);
    }

    /** Logs in, and returns the access token. */
    public String login(String user, String password) {
        return anonymous()
                .form("username", user, "password", password)
                .post("/v3/auth/user/login")
                .expect(200)
                .json()
                .required("accessToken")
                .asString();
    }

    /** Creates a user with one permission, and returns its client. Its role and its password equal its name. */
    public Http newUser(String name, String resource, String action) {
        post("/v3/auth/user", "username", name, "password", name).ok();
        post("/v3/auth/role", "username", name, "role", name).ok();
        post("/v3/auth/permission", "role", name, "resource", resource, "action", action)
                .ok();
        return as(name, name);
    }

    /** Sends parameters in the body, where they may be long. */
    public Http form(Object... parameters) {
        return body(FORM, query(parameters));
    }

    public Http json(String text) {
        return body("application/json", text);
    }

    public Http body(String contentType, String text) {
        return body(contentType, text.getBytes(UTF_8));
    }

    public Http body(String contentType, byte[] bytes) {
        return header("Content-Type", contentType).body(BodyPublishers.ofByteArray(bytes));
    }

    /** Sends a body without setting its type. */
    public Http body(BodyPublisher publisher) {
        return new Http(client, base, headers, publisher, timeout);
    }

    public Response get(String path, Object... parameters) {
        return exchange("GET", path, parameters);
    }

    public Response post(String path, Object... parameters) {
        return exchange("POST", path, parameters);
    }

    public Response put(String path, Object... parameters) {
        return exchange("PUT", path, parameters);
    }

    public Response delete(String path, Object... parameters) {
        return exchange("DELETE", path, parameters);
    }

    /**
     * Returns the response, whatever its status.
     *
     * @throws UncheckedIOException if there is none
     */
    public Response exchange(String method, String path, Object... parameters) {
        HttpRequest request = request(method, path, parameters);
        try {
            return new Response(client.send(request, BodyHandlers.ofByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + request.uri(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Tells whether a GET gets status 200, from a server that may be down. */
    public boolean succeeds(String path) {
        try {
            return get(path).statusCode() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** Sends a request without waiting for the response. */
    public CompletableFuture<Response> start(String method, String path, Object... parameters) {
        return client.sendAsync(request(method, path, parameters), BodyHandlers.ofByteArray())
                .thenApply(Response::new);
    }

    /** Sends a request whose response is read as it arrives. */
    public <T> CompletableFuture<HttpResponse<T>> stream(String method, String path, BodyHandler<T> reader) {
        return client.sendAsync(request(method, path), reader);
    }

    /** Encodes a value for a query or a form. */
    public static String encode(String value) {
        return URLEncoder.encode(value, UTF_8);
    }

    /** Returns the value of the header {@code Authorization} for a name and a password. */
    public static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    private HttpRequest request(String method, String path, Object... parameters) {
        String query = parameters.length == 0 ? "" : (path.contains("?") ? "&" : "?") + query(parameters);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path + query));
        headers.forEach(request::header);
        return request.method(method, body).timeout(timeout).build();
    }

    private static String query(Object[] parameters) {
        requirePairs(parameters);
        StringJoiner query = new StringJoiner("&");
        for (int i = 0; i < parameters.length; i += 2) {
            query.add(parameters[i] + "=" + encode(String.valueOf(parameters[i + 1])));
        }
        return query.toString();
    }

    private static void requirePairs(Object[] values) {
        if (values.length % 2 != 0) {
            throw new IllegalArgumentException(Arrays.toString(values) + " (expected: names and values in turn)");
        }
    }

    private static HttpClient.Builder connections() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(AnyCertificate.context());
    }

    /** A response that has been read to its end. */
    public static final class Response {
        private final HttpResponse<byte[]> response;

        private Response(HttpResponse<byte[]> response) {
            this.response = response;
        }

        public URI uri() {
            return response.uri();
        }

        public int statusCode() {
            return response.statusCode();
        }

        public HttpHeaders headers() {
            return response.headers();
        }

        /** Returns the value of a header that must be present. */
        public String header(String name) {
            return headers().firstValue(name).orElseThrow(() -> new AssertionError("no " + name + " in " + this));
        }

        public byte[] bytes() {
            return response.body();
        }

        public String body() {
            return new String(bytes(), UTF_8);
        }

        public JsonNode json() {
            return JsonMapper.shared().readTree(bytes());
        }

        /** Fails unless the response has this status. */
        public Response expect(int status) {
            if (statusCode() != status) {
                throw new AssertionError(this + " (expected: status " + status + ")");
            }
            return this;
        }

        /** Expects status 200, and returns the body. */
        public String ok() {
            return expect(200).body();
        }

        /** Expects status 200, and returns the {@code data} of a v2 or v3 response. */
        public JsonNode data() {
            return expect(200).json().required("data");
        }

        @Override
        public String toString() {
            return response.request().method() + " " + uri() + ": " + statusCode() + " " + body();
        }
    }
}

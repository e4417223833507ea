package io.registry.server.remote;

import io.registry.server.codec.UntrustedText;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The HTTP port of another server. Every response is bounded in size and time.
 *
 * <p><b>Threading</b>: thread-safe; calls block.
 */
public final class RemoteServer {

    /** Nacos returns all of a list in one page, and only then misses no item that moves between pages. */
    static final int PAGE_SIZE = 100_000;

    private static final int ITEMS_MAX = 1_000_000;

    /** How often a list is read from its start because it changed between two pages. */
    private static final int LIST_ATTEMPTS = 3;

    private static final String STATE_V1 = "v1/console/server/state";
    private static final String STATE_V3 = "v3/admin/core/state";

    /** What the lists call their rows. */
    private static final List<String> ROWS = List.of("pageItems", "list", "serviceList", "subscribers");

    private static final int REASON_MAX = 400;
    private static final Pattern VERSION = Pattern.compile("[1-9]\\.[\\w.+-]{1,30}");
    private static final Pattern TOKEN = Pattern.compile("[!-~]{1,4096}");

    public enum Product {
        NACOS_1,
        NACOS_2,
        NACOS_3,
        /** A server of this project. */
        REGISTRY
    }

    /**
     * Where a server is, and the bounds of each call.
     *
     * @param http must not follow redirects, which would take the login to another host
     * @param base the URL of the context path, with a slash at its end
     * @param timeout for the headers of a response, and again for its body
     */
    public record Endpoint(HttpClient http, URI base, Duration timeout, int bodyBytesMax) {
        public Endpoint {
            if (http.followRedirects() != HttpClient.Redirect.NEVER) {
                throw new IllegalArgumentException("redirects: " + http.followRedirects() + " (expected: NEVER)");
            }
        }
    }

    private record Login(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    private final Endpoint endpoint;
    private final Product product;
    private final String version;
    private final @Nullable Login login;
    private volatile String token = "";

    private RemoteServer(Endpoint endpoint, Product product, String version, @Nullable Login login) {
        this.endpoint = endpoint;
        this.product = product;
        this.version = version;
        this.login = login;
    }

    /** Asks a server what it is. The result does not log in. */
    public static RemoteServer at(Endpoint endpoint) throws RemoteException, InterruptedException {
        RemoteServer unknown = new RemoteServer(endpoint, Product.NACOS_1, "", null);
        try {
            // This project answers here too, with the version of Nacos 2 whose protocol it speaks.
            String version = unknown.askVersion(STATE_V3);
            return new RemoteServer(
                    endpoint, version.startsWith("2.") ? Product.REGISTRY : Product.NACOS_3, version, null);
        } catch (RemoteException e) {
            if (e.isTransient()) {
                throw e;
            }
            String version = unknown.askVersion(STATE_V1);
            return new RemoteServer(
                    endpoint, version.startsWith("1.") ? Product.NACOS_1 : Product.NACOS_2, version, null);
        }
    }

    private String askVersion(String path) throws RemoteException, InterruptedException {
        String stated = Json.text(call(Call.get(path)), "version");
        if (!VERSION.matcher(stated).matches()) {
            throw RemoteException.unusable(address() + " states no version");
        }
        return stated;
    }

    /** Fails unless the server still answers. */
    public void ping() throws RemoteException, InterruptedException {
        askVersion(speaksV3() ? STATE_V3 : STATE_V1);
    }

    /** Returns whether an operator must log in. Nacos's own statement about that cannot be trusted. */
    public boolean needsLogin() throws RemoteException, InterruptedException {
        if (product == Product.REGISTRY) {
            return true;
        }
        try {
            call(Call.get(speaksV3() ? "v3/admin/ns/service/list" : "v1/ns/catalog/services")
                    .with("pageNo", 1)
                    .with("pageSize", 1));
            return false;
        } catch (RemoteException e) {
            if (e.isOutage()) {
                throw e;
            }
            return e.isDenial();
        }
    }

    /** Logs in. The result does so again when its token is refused. */
    public RemoteServer loggedIn(String user, String password) throws RemoteException, InterruptedException {
        Login credentials = new Login(user, password);
        RemoteServer server = new RemoteServer(endpoint, product, version, credentials);
        server.logIn(credentials);
        return server;
    }

    private void logIn(Login credentials) throws RemoteException, InterruptedException {
        Call call = Call.of("POST", speaksV3() ? "v3/auth/user/login" : "v1/auth/login")
                .with("username", credentials.user())
                .with("password", credentials.password());
        String issued = Json.text(send(call, ""), "accessToken");
        if (!TOKEN.matcher(issued).matches()) {
            throw RemoteException.unusable(address() + " gave no token for the login of " + credentials.user());
        }
        token = issued;
    }

    public Product product() {
        return product;
    }

    /** Returns whether the calls below {@code v3} are those to use, instead of those below {@code v1}. */
    public boolean speaksV3() {
        return product == Product.NACOS_3 || product == Product.REGISTRY;
    }

    public String address() {
        return endpoint.base().getAuthority();
    }

    /** Returns the JSON of a successful response without its envelope; a missing node if the body is empty. */
    public JsonNode call(Call call) throws RemoteException, InterruptedException {
        String used = token;
        try {
            return send(call, used);
        } catch (RemoteException e) {
            if (!e.isDenial() || login == null) {
                throw e;
            }
            if (used.equals(token)) {
                logIn(login);
            }
            return send(call, token);
        }
    }

    /** Like {@link #call}, but returns null for status 404. */
    public @Nullable JsonNode find(Call call) throws RemoteException, InterruptedException {
        try {
            return call(call);
        } catch (RemoteException e) {
            if (e.status() != 404) {
                throw e;
            }
            return null;
        }
    }

    private JsonNode send(Call call, String bearer) throws RemoteException, InterruptedException {
        HttpRequest.Builder request = call.request(endpoint.base()).timeout(endpoint.timeout());
        if (!bearer.isEmpty()) {
            request.header("Authorization", "Bearer " + bearer);
        }
        BoundedBody bounded = new BoundedBody(endpoint.bodyBytesMax(), endpoint.timeout());
        HttpResponse<byte[]> response;
        try {
            response = endpoint.http().send(request.build(), head -> bounded);
        } catch (IOException | IllegalArgumentException e) {
            // The JDK's client throws the latter for some malformed headers.
            throw unanswered(call, bounded.failureOr(e));
        }
        byte[] body = response.body();
        if (response.statusCode() != 200) {
            throw refusal(call, response.statusCode(), body);
        }
        JsonNode json;
        try {
            json = JsonMapper.shared().readTree(body);
        } catch (JacksonException e) {
            throw RemoteException.unusable(address() + " answered " + call + " with something other than JSON");
        }
        if (!json.path("code").isInt() || !json.has("data")) {
            return json;
        }
        int code = json.path("code").intValue();
        if (code != 0 && code != 200) {
            throw refusal(call, 200, body);
        }
        return json.path("data");
    }

    private RemoteException unanswered(Call call, Throwable failure) {
        if (failure instanceof BoundedBody.TooLong) {
            return new RemoteException(
                    RemoteException.TOO_LONG,
                    address() + " answered " + call + " with more than " + endpoint.bodyBytesMax() + " bytes");
        }
        return new RemoteException(
                RemoteException.NO_ANSWER, "no answer from " + address() + ": " + shown(Reasons.ofSilence(failure)));
    }

    private RemoteException refusal(Call call, int status, byte[] body) {
        String reason = status / 100 == 3 ? "a redirect, which is not followed" : shown(Reasons.ofRefusal(body));
        return new RemoteException(
                status,
                address() + " refused " + call + " with status " + status + ": "
                        + (reason.isEmpty() ? "the answer is not a registry's" : reason));
    }

    /** A server may quote the request in its error. */
    private String shown(String reason) {
        String text = reason;
        for (String secret : List.of(token, login == null ? "" : login.password())) {
            text = secret.isEmpty() ? text : text.replace(secret, "***");
        }
        return UntrustedText.truncate(text, REASON_MAX);
    }

    /** Reads the rows of a list. */
    @FunctionalInterface
    public interface Row<T> {
        T read(JsonNode row) throws RemoteException;
    }

    /**
     * Returns all items of a paged list, or fails: never a part of them.
     *
     * @param identity tells an item that two pages repeat
     */
    public <T> List<T> list(Call call, Row<T> row, Function<T, Object> identity)
            throws RemoteException, InterruptedException {
        return list(call, PAGE_SIZE, row, identity);
    }

    /** {@code pageSize} is a power of ten. */
    <T> List<T> list(Call call, int pageSize, Row<T> row, Function<T, Object> identity)
            throws RemoteException, InterruptedException {
        int size = pageSize;
        int attempts = 0;
        while (attempts < LIST_ATTEMPTS) {
            try {
                List<T> items = pages(call.with("pageSize", size), row, identity);
                if (items != null) {
                    return items;
                }
                attempts++;
            } catch (RemoteException e) {
                // This project refuses a page that would be too long.
                boolean tooLong = e.status() == RemoteException.TOO_LONG
                        || e.status() == 400 && String.valueOf(e.getMessage()).contains("pageSize");
                if (!tooLong || size == 1) {
                    throw e;
                }
                size /= 10;
            }
        }
        throw RemoteException.unusable(address() + " answered " + call + " with fewer items than it counts");
    }

    /** Returns null if the list changed meanwhile. An empty page cannot mark the end: Nacos may repeat the last one. */
    private <T> @Nullable List<T> pages(Call call, Row<T> row, Function<T, Object> identity)
            throws RemoteException, InterruptedException {
        Map<Object, T> items = new LinkedHashMap<>();
        int firstTotal = 0;
        for (int number = 1; ; number++) {
            JsonNode page = call(call.with("pageNo", number));
            JsonNode rows =
                    page.path(ROWS.stream().filter(page::has).findFirst().orElse(""));
            int total =
                    page.path(page.has("totalCount") ? "totalCount" : "count").asInt(-1);
            if (total < 0 || total > ITEMS_MAX || total > 0 && !rows.isArray()) {
                throw RemoteException.unusable(
                        address() + " answered " + call + " with no list of at most " + ITEMS_MAX + " items");
            }
            int before = items.size();
            for (JsonNode each : rows) {
                T item = row.read(each);
                items.put(identity.apply(item), item);
            }
            firstTotal = number == 1 ? total : firstTotal;
            if (total != firstTotal) {
                return null;
            }
            if (items.size() >= total || rows.size() >= total) {
                return new ArrayList<>(items.values());
            }
            if (items.size() == before) {
                return null;
            }
        }
    }

    @Override
    public String toString() {
        return (product == Product.REGISTRY ? "the registry" : "Nacos " + version) + " at " + address();
    }
}

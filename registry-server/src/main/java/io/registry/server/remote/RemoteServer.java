package io.registry.server.remote;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.query.Paging;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The HTTP client of the commands and the mirror. Every response but a download is bounded in size and time.
 *
 * <p><b>Threading</b>: thread-safe; calls block.
 */
public final class RemoteServer {

    /** Nacos returns all of a list in one page, and only then misses no item that moves between pages. */
    static final int PAGE_SIZE = 100_000;

    private static final int ITEMS_MAX = 1_000_000;

    /** How often a list is read from its start because it changed between two pages. */
    private static final int LIST_ATTEMPTS = 3;

    /** What the lists call their rows. */
    private static final List<String> ROWS = List.of("pageItems", "list", "serviceList", "subscribers");

    private static final int REASON_MAX = 400;

    /** A conflict may list the records that cause it. */
    private static final int CONFLICT_MAX = 8_000;

    /** How this project and Nacos refuse a login, whichever of name and password is wrong. */
    private static final Pattern UNKNOWN_USER = Pattern.compile("(?i)user not found|unknown user");

    public enum Product {
        NACOS_1,
        NACOS_2,
        NACOS_3,
        /** A server of this project. */
        REGISTRY
    }

    /** A login that is repeated when its token is refused. */
    private final class Session implements Credentials {
        private final String user;
        private final String password;
        private volatile String authorization = "";

        Session(String user, String password) {
            this.user = user;
            this.password = password;
        }

        @Override
        public String authorization() {
            return authorization;
        }

        @Override
        public String password() {
            return password;
        }

        @Override
        public boolean renew(String denied) throws RemoteException, InterruptedException {
            if (denied.equals(authorization)) {
                authorization = "Bearer " + Json.text(logIn(), "accessToken");
            }
            return true;
        }

        JsonNode logIn() throws RemoteException, InterruptedException {
            Call call = Call.of("POST", speaksV3() ? "v3/auth/user/login" : "v1/auth/login")
                    .with("username", user)
                    .with("password", password)
                    .asRead();
            RemoteServer server = as(this);
            JsonNode answer = data(server.parse(call, server.send(call, "", false)));
            if (!TOKEN.matcher(Json.text(answer, "accessToken")).matches()) {
                throw RemoteException.unusable(address() + " gave no token for the login of " + user);
            }
            return answer;
        }
    }

    private final Endpoint endpoint;
    private final Dialect dialect;
    private final Credentials credentials;

    private RemoteServer(Endpoint endpoint, Dialect dialect, Credentials credentials) {
        this.endpoint = endpoint;
        this.dialect = dialect;
        this.credentials = credentials;
    }

    /** Takes a server for one of this project, without asking it. */
    public static RemoteServer assumed(Endpoint endpoint) {
        return new RemoteServer(endpoint, Dialect.OWN, Credentials.NONE);
    }

    /** Asks a server what it is. The result does not log in. */
    public static RemoteServer at(Endpoint endpoint) throws RemoteException, InterruptedException {
        RemoteServer unknown = assumed(endpoint);
        Iterator<String> states = Dialect.STATES.iterator();
        while (true) {
            try {
                return new RemoteServer(endpoint, unknown.ask(states.next()), Credentials.NONE);
            } catch (RemoteException e) {
                if (e.isTransient() || !states.hasNext()) {
                    throw e;
                }
            }
        }
    }

    private Dialect ask(String state) throws RemoteException, InterruptedException {
        return Dialect.of(state, envelope(Call.get(state)), address());
    }

    /** Fails unless the server still answers. */
    public void ping() throws RemoteException, InterruptedException {
        ask(dialect.state());
    }

    /** Returns whether an operator must log in. Nacos's own statement about that cannot be trusted. */
    public boolean needsLogin() throws RemoteException, InterruptedException {
        if (product() == Product.REGISTRY) {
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
        Session session = new Session(user, password);
        session.renew("");
        return as(session);
    }

    /** Logs in once, and returns the answer with {@code accessToken} and {@code tokenTtl}. */
    public JsonNode logIn(String user, String password) throws RemoteException, InterruptedException {
        return new Session(user, password).logIn();
    }

    public RemoteServer as(Credentials caller) {
        return new RemoteServer(endpoint, dialect, caller);
    }

    /** For optional calls: a denial does not ask for a password. */
    public RemoteServer withoutPrompt() {
        return isAnonymous() ? as(Credentials.NONE) : this;
    }

    private boolean isAnonymous() {
        return credentials.authorization().isEmpty();
    }

    public Product product() {
        return dialect.product();
    }

    public Dialect dialect() {
        return dialect;
    }

    public boolean speaksV3() {
        return dialect.speaksV3();
    }

    public String address() {
        return endpoint.address();
    }

    /** Returns the JSON of a successful response without its envelope; a missing node if the body is empty. */
    public JsonNode call(Call call) throws RemoteException, InterruptedException {
        return data(envelope(call));
    }

    /** Returns all of the JSON of a successful response. */
    public JsonNode envelope(Call call) throws RemoteException, InterruptedException {
        return parse(call, authorized(call, false));
    }

    /** Returns the body of a successful response as it is. */
    public String text(Call call) throws RemoteException, InterruptedException {
        return new String(authorized(call, false).body(), StandardCharsets.UTF_8);
    }

    /** Opens the body of a successful response, which is bounded in time only. */
    public Endpoint.Download download(Call call) throws RemoteException, InterruptedException {
        return Objects.requireNonNull(authorized(call, true).download());
    }

    /** Like {@link #call}, but returns null if the server says that it has no such thing. */
    public @Nullable JsonNode find(Call call) throws RemoteException, InterruptedException {
        try {
            return call(call);
        } catch (RemoteException e) {
            if (!e.isAbsence()) {
                throw e;
            }
            return null;
        }
    }

    private Endpoint.Answer authorized(Call call, boolean streams) throws RemoteException, InterruptedException {
        String used = credentials.authorization();
        try {
            return send(call, used, streams);
        } catch (RemoteException e) {
            if (!e.isDenial() || !credentials.renew(used)) {
                throw e;
            }
            return send(call, credentials.authorization(), streams);
        }
    }

    private Endpoint.Answer send(Call call, String authorization, boolean streams)
            throws RemoteException, InterruptedException {
        Endpoint.Answer answer;
        try {
            answer = endpoint.send(call, authorization, streams);
        } catch (RemoteException e) {
            throw new RemoteException(
                    e.status(), shown(String.valueOf(e.getMessage()), REASON_MAX), "", e.isInDoubt(), false);
        }
        if (answer.status() != 200) {
            throw refusal(call, answer);
        }
        credentials.accepted();
        return answer;
    }

    private JsonNode parse(Call call, Endpoint.Answer answer) throws RemoteException {
        JsonNode json;
        try {
            json = Json.parse(answer.body());
        } catch (JacksonException e) {
            throw RemoteException.unusable(answer.address() + " answered " + call + " with something other than JSON");
        }
        int code = isEnvelope(json) ? json.path("code").intValue() : 0;
        if (code != 0 && code != 200) {
            throw refusal(call, answer);
        }
        return json;
    }

    private static boolean isEnvelope(JsonNode json) {
        return json.path("code").isInt() && json.has("data");
    }

    static JsonNode data(JsonNode json) {
        return isEnvelope(json) ? json.path("data") : json;
    }

    private RemoteException refusal(Call call, Endpoint.Answer answer) {
        int status = answer.status();
        String reason = reason(status, Reasons.ofRefusal(answer.body()));
        if (!answer.ours()
                && (reason.isEmpty() || status == 407)
                && !endpoint.through().isEmpty()) {
            reason = "an answer" + endpoint.through() + " that is not a registry's";
        }
        return new RemoteException(
                status,
                answer.address() + " refused " + call + " with status " + status + ": "
                        + (reason.isEmpty() ? "the answer is not a registry's" : reason),
                reason,
                status >= 500 && !call.repeatable(),
                status == 404 && Reasons.isAbsence(answer.body()));
    }

    private String reason(int status, String given) {
        if (status / 100 == 3) {
            return "a redirect, which is not followed";
        }
        if (status == 403
                && UNKNOWN_USER.matcher(given).lookingAt()
                && !credentials.password().isEmpty()) {
            return "wrong user name or password";
        }
        return shown(status == 403 ? credentials.explain(given) : given, status == 409 ? CONFLICT_MAX : REASON_MAX);
    }

    /** A server may quote the request in its error. */
    private String shown(String reason, int lengthMax) {
        String header = credentials.authorization();
        String text = reason;
        for (String secret : List.of(header.substring(header.indexOf(' ') + 1), credentials.password())) {
            text = secret.isEmpty() ? text : text.replace(secret, "***");
        }
        return UntrustedText.truncate(text, lengthMax);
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
                size = Math.max(size / 10, size > Paging.SIZE_MAX ? Paging.SIZE_MAX : 1);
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
            JsonNode answer = call(call.with("pageNo", number));
            // The catalog of a service has its page beside a summary.
            JsonNode page = answer.path("instances").isObject() ? answer.path("instances") : answer;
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
        return (product() == Product.REGISTRY ? "the registry" : "Nacos " + dialect.version()) + " at " + address();
    }
}

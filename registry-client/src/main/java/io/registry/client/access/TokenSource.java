package io.registry.client.access;

import io.registry.api.error.RegistryException;
import io.registry.client.http.HttpCaller;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains an access token at start, shortly before expiry, and after a 403. Requests wait for the first login and for
 * logins triggered by a 403, then proceed with or without a token. Does nothing if no user is configured.
 *
 * <p><b>Threading</b>: for the client loop, but for {@link #explain}.
 */
public final class TokenSource {

    private static final Logger log = LoggerFactory.getLogger(TokenSource.class);
    private static final String TOKEN = "accessToken";

    /** What this server and Nacos respond when they reject the token itself, as opposed to its permissions. */
    private static final List<String> TOKEN_ERRORS = List.of("token invalid", "token expired", "Invalid signature");

    /** How this server and Nacos refuse a login, whichever of name and password is wrong. */
    private static final Pattern WRONG_LOGIN = Pattern.compile("(?i)user not found|unknown user");

    private static final Duration RETRY = Duration.ofSeconds(5);

    /** A server without a login endpoint is unlikely to gain one soon. */
    private static final Duration RETRY_WITHOUT_LOGIN = Duration.ofMinutes(1);

    /**
     * The login interval while requests are still denied. It starts doubling once denials have lasted long enough to
     * suggest missing permissions.
     */
    private static final Duration STILL_REFUSED_FIRST = Duration.ofSeconds(10);

    private static final Duration STILL_REFUSED_LAST = Duration.ofMinutes(30);
    private static final int ALLOWED_MAX = 3;
    private static final Duration BACKOFF_AFTER = Duration.ofMinutes(10);

    /** The maximum number of denied subjects to track. */
    private static final int REFUSED_MAX = 1000;

    /** A starting server may answer requests shortly before it answers logins. */
    private static final Duration UNREACHABLE_RETRY = Duration.ofSeconds(1);

    private static final int UNREACHABLE_RETRIES = 3;

    /** A token is renewed after this share of its lifetime. */
    private static final int LIFE_PERCENT = 90;

    private final ClientLoop loop;
    private final HttpCaller http;
    private final String contextPath;
    private final String user;
    private final String password;
    private final Map<String, String> always;
    private final List<Runnable> renewals = new ArrayList<>();
    private final List<Runnable> failures = new ArrayList<>();
    private final List<CompletableFuture<@Nullable Void>> waiters = new ArrayList<>();

    /** The time of the last denial for each subject that has not been granted since. */
    private final Map<Object, Long> refused = new HashMap<>();

    private Map<String, String> headers;
    private boolean v3 = true;
    private boolean running;
    private boolean closed;

    /** Why the last login failed; empty if it did not. */
    private volatile String trouble = "";

    /** Whether requests must wait for a running or imminent login. */
    private boolean awaited;

    /** Ends the requests' wait for a login. */
    private ClientLoop.Timer waited = () -> {};

    /** Whether the last login reached no server. */
    private boolean unreachable;

    /** The remaining quick retries of a login that reached no server. */
    private int retries = UNREACHABLE_RETRIES;

    /** A token bucket for immediate logins after denials, and its last refill time. */
    private int allowed = ALLOWED_MAX;

    private long allowedMillis;

    /** When the current denials began. */
    private long refusedMillis;

    private Duration stillRefused = STILL_REFUSED_FIRST;

    /** When the last login finished. */
    private long lastMillis;

    /** The next login. */
    private ClientLoop.Timer next = () -> {};

    private long nextMillis;

    private CompletableFuture<Void> first = CompletableFuture.completedFuture(null);

    /**
     * Creates a token source.
     *
     * @param user empty to skip login
     * @param app the application name sent with every naming request
     */
    public TokenSource(ClientLoop loop, HttpCaller http, String contextPath, String user, String password, String app) {
        this.loop = loop;
        this.http = http;
        this.contextPath = contextPath;
        this.user = user;
        this.password = password;
        this.always = Map.of("app", app);
        this.headers = always;
    }

    /** Starts the first login. The result completes when the login ends or the wait times out. */
    public CompletableFuture<Void> start() {
        if (!user.isEmpty()) {
            first = new CompletableFuture<>();
            await();
            login();
        }
        return first;
    }

    /** Adds callbacks for a successful and for a failed login. */
    public void onLogin(Runnable renewed, Runnable failure) {
        renewals.add(renewed);
        failures.add(failure);
    }

    /** Whether requests must wait for a login. */
    public boolean isAwaited() {
        return awaited;
    }

    /** Returns a future that completes when requests no longer need to wait for a login. */
    public CompletableFuture<@Nullable Void> settled() {
        if (!awaited) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> waiter = new CompletableFuture<>();
        waiters.add(waiter);
        return waiter;
    }

    private void await() {
        if (!awaited) {
            awaited = true;
            waited = loop.after(loop.timeouts().token(), () -> {
                settle();
                failures.forEach(Runnable::run);
            });
        }
    }

    private void settle() {
        awaited = false;
        waited.cancel();
        first.complete(null);
        List<CompletableFuture<@Nullable Void>> all = List.copyOf(waiters);
        waiters.clear();
        all.forEach(waiter -> waiter.complete(null));
    }

    /** Returns the headers for naming requests. */
    public Map<String, String> headers() {
        return headers;
    }

    /** Returns the token as an HTTP parameter, or an empty map. */
    public Map<String, String> parameters() {
        String token = headers.get(TOKEN);
        return token == null ? Map.of() : Map.of(TOKEN, token);
    }

    /** Returns the token for an HTTP call, or null. */
    public @Nullable String bearer() {
        return parameters().get(TOKEN);
    }

    /** Returns the message of a call's failure, with that of the last login if it can be the cause. Thread-safe. */
    public String explain(RegistryException failure) {
        String cause = trouble;
        String message = failure.getMessage();
        if (cause.isEmpty() || message.contains(cause)) {
            return message;
        }
        return switch (failure.code()) {
            case FORBIDDEN -> "cannot log in as " + user + ": " + cause + "; the call was then denied: " + message;
            case UNREACHABLE -> message + ", last attempt to log in: " + cause;
            default -> message;
        };
    }

    /** Whether any subject was denied and has not been granted since. */
    public boolean hasDenials() {
        return !refused.isEmpty();
    }

    /** Records that a request was authorized. */
    public void granted(Object subject) {
        if (refused.remove(subject) != null && refused.isEmpty()) {
            stillRefused = STILL_REFUSED_FIRST;
        }
    }

    /**
     * Records a 403, and logs in again if that may help.
     *
     * @param subject identifies the request across retries
     * @param sent the {@link #headers} or {@link #parameters} of the request
     * @param message the text of the response
     * @return whether to retry with a new token instead of failing the call
     */
    public boolean denied(Object subject, Map<String, String> sent, @Nullable String message) {
        if (user.isEmpty() || closed) {
            return false;
        }
        if (!Objects.equals(sent.get(TOKEN), headers.get(TOKEN))) {
            return true;
        }
        if (running || awaited) {
            // Retry after the pending login, even if it fails.
            await();
            return true;
        }
        if (unreachable && retries > 0) {
            // The last login reached no server, but a server has just responded.
            retries--;
            await();
            later(Duration.ofMillis(Math.max(0, lastMillis + UNREACHABLE_RETRY.toMillis() - loop.nowMillis())));
            return true;
        }
        if (refused.isEmpty()) {
            refusedMillis = loop.nowMillis();
        }
        Long before = refused.get(subject);
        boolean firstDenial = before == null && refused.size() < REFUSED_MAX;
        if (firstDenial || before != null) {
            refused.put(subject, loop.nowMillis());
        }
        if (!firstDenial && loop.nowMillis() - refusedMillis > BACKOFF_AFTER.toMillis()) {
            Duration twice = stillRefused.multipliedBy(2);
            stillRefused = twice.compareTo(STILL_REFUSED_LAST) < 0 ? twice : STILL_REFUSED_LAST;
        }
        // A first denial suggests an expired token; a denial right after a login does not. After a while the
        // permissions may have been granted and the token may have expired.
        boolean rested = loop.nowMillis() - (before == null ? lastMillis : before) >= RETRY.toMillis();
        // The signing key can change again right after a login, which only the message reveals.
        boolean badToken =
                trouble.isEmpty() && message != null && TOKEN_ERRORS.stream().anyMatch(message::contains);
        boolean atOnce = firstDenial ? rested || mayLogin() : (rested || badToken) && mayLogin();
        if (!atOnce) {
            notLaterThan(firstDenial ? RETRY : stillRefused);
            return false;
        }
        await();
        login();
        return true;
    }

    /** Rate-limits logins after denials, which a new token cannot always fix. */
    private boolean mayLogin() {
        long sinceMillis = loop.nowMillis() - allowedMillis;
        if (sinceMillis >= stillRefused.toMillis()) {
            allowed = (int) Math.min(ALLOWED_MAX, allowed + sinceMillis / stillRefused.toMillis());
            allowedMillis = loop.nowMillis();
        }
        if (allowed == 0) {
            return false;
        }
        allowed--;
        return true;
    }

    public void close() {
        closed = true;
        next.cancel();
        settle();
    }

    private void login() {
        if (closed || running) {
            return;
        }
        running = true;
        String path = contextPath + (v3 ? "/v3/auth/user/login" : "/v1/auth/users/login");
        Outcome.of(http.login(path, user, password), (answer, failure) -> {
            running = false;
            lastMillis = loop.nowMillis();
            unreachable = failure != null;
            if (!unreachable) {
                retries = UNREACHABLE_RETRIES;
            }
            if (failure != null) {
                failed(Objects.requireNonNullElse(failure.getMessage(), failure.toString()), RETRY);
            } else if (v3 && (answer.status() == 404 || answer.status() == 501)) {
                v3 = false;
                login();
            } else if (!answer.succeeded()) {
                boolean none = answer.status() == 404 || answer.status() == 501;
                boolean wrong = answer.status() == 403
                        && WRONG_LOGIN.matcher(answer.text()).find();
                failed(wrong ? "wrong user name or password" : answer.describe(), none ? RETRY_WITHOUT_LOGIN : RETRY);
            } else {
                take(answer.body());
            }
        });
    }

    private void take(byte[] body) {
        String token;
        long seconds;
        try {
            Map<String, String> read = ServerDecoder.texts(body);
            token = read.getOrDefault(TOKEN, "");
            seconds = Long.parseLong(read.getOrDefault("tokenTtl", "0"));
        } catch (MalformedBodyException | NumberFormatException e) {
            failed("malformed response", RETRY);
            return;
        }
        if (token.isEmpty()) {
            failed("response has no token", RETRY);
            return;
        }
        if (!trouble.isEmpty()) {
            log.info("logged in again: user={}", user);
            trouble = "";
        }
        Map<String, String> next = new LinkedHashMap<>();
        next.put(TOKEN, token);
        next.putAll(always);
        headers = next;
        later(Duration.ofMillis(Math.max(RETRY.toMillis(), seconds * 10 * LIFE_PERCENT)));
        settle();
        renewals.forEach(Runnable::run);
    }

    private void failed(String cause, Duration retry) {
        if (trouble.isEmpty()) {
            log.warn("login failed, retrying in the background: user={} cause={}", user, cause);
        }
        trouble = cause;
        // Subtract up to 50% jitter, so that clients do not all retry at once after an outage.
        later(Duration.ofMillis(retry.toMillis() - (long) (retry.toMillis() / 2.0 * loop.random())));
        settle();
        failures.forEach(Runnable::run);
    }

    private void notLaterThan(Duration delay) {
        if (loop.nowMillis() + delay.toMillis() < nextMillis) {
            later(delay);
        }
    }

    private void later(Duration delay) {
        next.cancel();
        nextMillis = loop.nowMillis() + delay.toMillis();
        if (closed) {
            return;
        }
        next = loop.after(delay, () -> {
            // Try v3 again: the 404 may have come from a proxy.
            v3 = true;
            login();
        });
    }
}

package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.Principal;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.Origin;
import io.registry.server.net.ip.CallerAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One request, as handlers see it.
 *
 * <p><b>Threading</b>: belongs to the container thread that serves the request.
 */
public final class HttpCall {

    /** Longer than every timeout inside the core. */
    private static final Duration AWAIT_MAX = Duration.ofSeconds(10);

    private static final byte[] NO_BODY = {};
    private static final Pattern GZIP_REFUSED = Pattern.compile("gzip\\s*;\\s*q=0(\\.0*)?\\s*(,|$)");

    private final String method;
    private final String path;
    private final Params params;
    private final Headers headers;
    private final CallerAddress source;
    private final Principal caller;
    private final byte[] body;
    private final @Nullable Route route;
    private boolean jsonRead;
    private Map<String, String> notes = Map.of();
    private @Nullable CompletionStage<Response> laterResponse;

    @FunctionalInterface
    public interface Headers {
        /** Returns the first header of this name, whatever its case, or null. */
        @Nullable
        String header(String name);
    }

    public HttpCall(String method, String path, Params params, Headers headers, String remoteAddress) {
        this(method, path, params, headers, CallerAddress.direct(remoteAddress));
    }

    public HttpCall(String method, String path, Params params, Headers headers, CallerAddress source) {
        this(method, path, params, headers, source, Principal.ANONYMOUS, NO_BODY, null);
    }

    private HttpCall(
            String method,
            String path,
            Params params,
            Headers headers,
            CallerAddress source,
            Principal caller,
            byte[] body,
            @Nullable Route route) {
        this.method = method;
        this.path = path;
        this.params = params;
        this.headers = headers;
        this.source = source;
        this.caller = caller;
        this.body = body;
        this.route = route;
    }

    /** Returns a copy with the route that serves it. */
    public HttpCall on(Route route) {
        return new HttpCall(method, path, params.on(route), headers, source, caller, body, route);
    }

    /** Returns a copy with a body that is not a form. */
    public HttpCall with(byte[] body) {
        return new HttpCall(method, path, params, headers, source, caller, body, route);
    }

    /** Returns a copy with the authenticated caller. */
    public HttpCall by(Principal principal) {
        return new HttpCall(method, path, params, headers, source, principal, body, route);
    }

    public Principal caller() {
        return caller;
    }

    /** Returns the HTTP method, in capitals. */
    public String method() {
        return method;
    }

    /** Returns the path below the context path, without a trailing slash. */
    public String path() {
        return path;
    }

    public Params params() {
        return params;
    }

    /** Returns the body, or the file of a multipart form. It must not be modified, and is empty for another form. */
    public byte[] body() {
        return body;
    }

    /** Returns whether the handler has called {@link #json}. */
    public boolean wasReadAsJson() {
        return jsonRead;
    }

    /** Reads the body as a record, see {@link JsonBody}. */
    public <T> T json(Class<T> type) {
        jsonRead = true;
        return JsonBody.read(body, type);
    }

    /** Like {@link #json}, for a format that others define: skips unknown fields and nulls, and converts scalars. */
    public <T> T lenientJson(Class<T> type) {
        return JsonBody.readLeniently(body, type);
    }

    /** Returns the value of a declared header, or null. */
    public <T> @Nullable T header(Param<T> param) {
        return param.parse(headers.header(params.declared(param)));
    }

    /** Returns a header, or the empty string. */
    public String header(String name) {
        String value = headers.header(name);
        return value == null ? "" : value;
    }

    /** Returns whether the response may be compressed. A caller refuses a coding by naming it with {@code q=0}. */
    public boolean acceptsGzip() {
        String codings = header("Accept-Encoding").toLowerCase(Locale.ROOT);
        return codings.contains("gzip") && !GZIP_REFUSED.matcher(codings).find();
    }

    /** Returns whether a header is present, even if empty. */
    boolean has(String name) {
        return headers.header(name) != null;
    }

    /** Returns {@code User-Agent}, or {@code Client-Version} if that is empty. */
    public String agent() {
        String agent = header("User-Agent");
        return agent.isEmpty() ? header("Client-Version") : agent;
    }

    /** Returns the caller's address. It declares the first of {@code X-Forwarded-For}, or else {@code X-Real-IP}. */
    public CallerAddress address() {
        String forwarded = headers.header("X-Forwarded-For");
        String declared =
                forwarded == null ? headers.header("X-Real-IP") : forwarded.split(",", 2)[0];
        return declared == null ? source : source.declaring(UntrustedText.sanitize(declared));
    }

    /** Returns the caller as the audit log records it. */
    public Origin origin() {
        return Origin.of(Origin.Protocol.HTTP, address()).as(caller.isKnown() ? caller.label() : null);
    }

    /** Gives the audit log a value that the parameters lack. {@link AuditFilter} must list its name. */
    public void note(String name, String value) {
        notes = new HashMap<>(notes);
        notes.put(name, value);
    }

    Map<String, String> notes() {
        return notes;
    }

    /** Returns the decoded segment of the path that the route names like this parameter. */
    public String variable(Param<String> param) {
        int number = Objects.requireNonNull(route).segmentOf(params.declared(param));
        int start = 1;
        for (int i = 0; i < number; i++) {
            start = path.indexOf('/', start) + 1;
        }
        int end = path.indexOf('/', start);
        return Params.decodeSegment(end < 0 ? path.substring(start) : path.substring(start, end));
    }

    /**
     * Frees the thread, and answers when the stage completes, which may fail like a handler. The route must audit by itself.
     *
     * @return a placeholder for the handler to return
     */
    public Response respondLater(CompletionStage<Response> response) {
        laterResponse = response;
        return Response.OK;
    }

    public @Nullable CompletionStage<Response> laterResponse() {
        return laterResponse;
    }

    /**
     * Waits for a result from the core.
     *
     * @throws RegistryException on a rejection or a timeout; after a timeout the operation may still take effect
     */
    public <T> T await(CompletionStage<T> result) {
        return await(result, path);
    }

    /** Waits like {@link #await(CompletionStage)}; {@code what} names the operation in the log. */
    public static <T> T await(CompletionStage<T> result, String what) {
        try {
            return result.toCompletableFuture().get(AWAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RegistryException refusal) {
                throw refusal;
            }
            throw new IllegalStateException("request failed: " + what, e.getCause());
        } catch (TimeoutException e) {
            throw new RegistryException(
                    ErrorCode.OVERLOADED, "no answer within " + AWAIT_MAX.toSeconds() + " s, please try again later!");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.NOT_READY, "server is stopping, please try again later!");
        }
    }
}

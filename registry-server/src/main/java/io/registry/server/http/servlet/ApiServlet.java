package io.registry.server.http.servlet;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.Failures;
import io.registry.server.core.model.Fault;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.CallListener;
import io.registry.server.http.Cost;
import io.registry.server.http.Dialect;
import io.registry.server.http.HttpCall;
import io.registry.server.http.LongPollHandler;
import io.registry.server.http.Mount;
import io.registry.server.http.MultipartForm;
import io.registry.server.http.Params;
import io.registry.server.http.Permits;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.http.StreamHandler;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of the HTTP API. Checks path, readiness, route, access, body type and parameter formats in that
 * order, and runs the handler. All that differs between protocols comes from the {@link Mount} of the path.
 *
 * <p>Late bodies are read, and long responses written, without a thread. Callers that leave short responses unread hold
 * only the few threads that {@link BlockedWrites} allows. No handler runs without one of the {@link Permits}, and a call
 * waits for that without a thread too.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class ApiServlet extends HttpServlet {

    private static final long serialVersionUID = 1L;
    private static final Logger log = LoggerFactory.getLogger(ApiServlet.class);
    private static final byte[] NO_BODY = new byte[0];
    private static final Duration POLL_MAX = Duration.ofMinutes(2);

    private final transient Routes routes;
    private final transient AuthFilter auth;
    private final transient CallListener listener;
    private final transient BodyBudget bodies;
    private final transient HttpCapacity capacity;
    private final transient ResponseBudget answers;
    private final transient ResponseBudget urgentAnswers;
    private final transient ResponseBudget reservedAnswers;

    public ApiServlet(Routes routes, AuthFilter auth, BodyBudget bodies, HttpCapacity capacity) {
        this.routes = routes;
        this.auth = auth;
        this.listener = auth.listener();
        this.bodies = bodies;
        this.capacity = capacity;
        this.answers = bodies.newResponseBudget(false, capacity.connections()::nanos);
        this.urgentAnswers = bodies.newResponseBudget(false, capacity.connections()::nanos);
        this.reservedAnswers = bodies.newResponseBudget(true, capacity.connections()::nanos);
    }

    /** Returns the URL patterns under which the container must call this servlet: the first segment of each mount. */
    public List<String> mappings() {
        return routes.mounts().stream()
                .map(mount -> mount.prefix().split("/", 3)[1])
                .map(ApiServlet::mapping)
                .distinct()
                .toList();
    }

    /** Nothing lies below a file. The redirect of {@code /index.html} would lead from {@code /index.html/} to itself. */
    private static String mapping(String segment) {
        if (segment.isEmpty()) {
            return "";
        }
        return segment.matches(".+\\.[a-z]+") ? "/" + segment : "/" + segment + "/*";
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse servlet) throws IOException {
        String uri = request.getRequestURI();
        String path = RequestPath.below(uri, contextLength(request, uri));
        Exchange exchange = new Exchange(request, servlet, uri, path == null ? "" : path, routes);
        Route route = exchange.route;
        Response response = route != null && route.handler() instanceof StreamHandler.Streaming streaming
                ? stream(exchange, route, streaming.handler())
                : readAndRespond(exchange);
        if (exchange.poll != null || exchange.rest != null) {
            goOn(exchange, null, request.startAsync(request, servlet));
        } else if (response != null) {
            ResponseWriter.write(response, answers(exchange), exchange.dialect(), request, servlet, exchange::release);
        }
    }

    private ResponseBudget answers(Exchange exchange) {
        if (capacity.paths().contains(exchange.uri)) {
            return reservedAnswers;
        }
        return exchange.isUrgent ? urgentAnswers : answers;
    }

    /** Waits for what an asynchronous request still needs, or else answers it. */
    private void goOn(Exchange exchange, @Nullable Response response, AsyncContext async) {
        Supplier<@Nullable Response> rest = exchange.rest;
        if (rest != null) {
            exchange.rest = null;
            awaitPermit(exchange, rest, async);
            return;
        }
        try {
            CompletionStage<Response> poll = exchange.poll;
            if (poll != null) {
                awaitPoll(exchange, poll, async);
            } else if (response == null) {
                async.complete();
            } else {
                ResponseWriter.writeLater(response, answers(exchange), exchange.dialect(), async);
            }
        } finally {
            exchange.release();
        }
    }

    private void awaitPermit(Exchange exchange, Supplier<@Nullable Response> rest, AsyncContext async) {
        AtomicInteger resumed = capacity.counters().resumed;
        Runnable resume = () -> {
            try {
                goOn(exchange, rest.get(), async);
            } catch (IllegalStateException e) {
                exchange.release();
                log.debug("request not answered, the caller has disconnected", e);
            } finally {
                resumed.decrementAndGet();
            }
        };
        async.setTimeout(0);
        var unused = Objects.requireNonNull(exchange.permit).outcome().thenRun(() -> {
            resumed.incrementAndGet();
            try {
                async.start(resume);
            } catch (IllegalStateException | RejectedExecutionException e) {
                resumed.decrementAndGet();
                exchange.release();
                log.debug("request dropped, the caller has disconnected or the server is stopping", e);
            }
        });
    }

    /** Tomcat decodes and normalizes the URI again to find the context path in it, which only an unusual one needs. */
    private static int contextLength(HttpServletRequest request, String uri) {
        String plain = request.getServletContext().getContextPath();
        return (uri.startsWith(plain) && uri.startsWith("/", plain.length()) ? plain : request.getContextPath())
                .length();
    }

    /** Responds when the long poll completes. Tomcat's timeout is longer than any poll. */
    private void awaitPoll(Exchange exchange, CompletionStage<Response> poll, AsyncContext async) {
        async.setTimeout(POLL_MAX.toMillis());
        poll.whenComplete((response, failure) -> {
            Response result = failure == null ? response : failed(exchange, Failures.cause(failure));
            try {
                async.start(() -> ResponseWriter.writeLater(result, answers(exchange), exchange.dialect(), async));
            } catch (IllegalStateException e) {
                log.debug("long poll not answered, the caller has disconnected", e);
            }
        });
    }

    private static Response failed(Exchange exchange, Throwable cause) {
        if (cause instanceof RegistryException refusal) {
            return exchange.dialect().error(refusal);
        }
        log.error("request failed, answered with 500: {}", exchange.path, cause);
        return exchange.dialect().error(ErrorCode.INTERNAL, "server error");
    }

    /** Runs a streaming handler. Returns null if the handler has already written a response. */
    private @Nullable Response stream(Exchange exchange, Route route, StreamHandler handler) {
        String method = exchange.request.getMethod();
        try {
            Response closed = exchange.mount.gate().refusal(method, exchange.uri, exchange.path);
            if (closed != null) {
                return closed;
            }
            // The body belongs to the handler, so only the query supplies parameters.
            HttpCall call = admitted(exchange, route, exchange.call(route, NO_BODY));
            return stream(exchange, route, call, handler);
        } catch (RejectedRequest e) {
            return e.response(exchange.dialect());
        } catch (RegistryException e) {
            return exchange.dialect().error(e);
        } catch (IOException e) {
            UnreadBodies.giveUp(exchange.request, exchange.servlet);
            log.warn("request aborted: {} {} cause={}", method, exchange.path, e.toString());
            return exchange.servlet.isCommitted() ? null : exchange.dialect().error(ErrorCode.INTERNAL, "server error");
        } catch (RuntimeException e) {
            log.error("request failed, answered with 500: {} {}", method, exchange.path, e);
            return exchange.dialect().error(ErrorCode.INTERNAL, "server error");
        }
    }

    private @Nullable Response stream(Exchange exchange, Route route, HttpCall call, StreamHandler handler)
            throws IOException {
        Permits.Permit permit = capacity.permits().take(Cost.URGENT, call.origin());
        try (permit) {
            Response response = handler.stream(exchange.request, exchange.servlet);
            listener.answered(route.access(), call, response == null ? Response.OK : response);
            return response;
        } catch (RegistryException e) {
            listener.failed(route.access(), call, e.code());
            throw e;
        } catch (IOException | RuntimeException e) {
            listener.failed(route.access(), call, ErrorCode.INTERNAL);
            throw e;
        }
    }

    /** Returns the response, or null if it is sent later or the caller has disconnected. */
    private @Nullable Response readAndRespond(Exchange exchange) {
        try {
            RequestBody body = RequestBody.of(exchange.request, exchange.dialect(), exchange.route, bodies);
            if (body == null) {
                return respond(exchange, NO_BODY);
            }
            ServletInputStream in = exchange.request.getInputStream();
            if (body.isTooLarge()) {
                refuse(exchange, body, in);
                return null;
            }
            if (UnreadBodies.hasArrived(exchange.request)) {
                readAll(body, in);
                return body.handle(bytes -> respond(exchange, bytes));
            }
            readAsync(exchange, body, in);
            return null;
        } catch (IOException e) {
            return broken(exchange, e);
        }
    }

    private static void readAll(RequestBody body, ServletInputStream in) throws IOException {
        boolean ended = false;
        try {
            while (!ended) {
                ended = body.read(in);
            }
        } finally {
            if (!ended) {
                body.release();
            }
        }
    }

    /** Rejects an oversized body, then drains it for a while so that the sender sees the response. */
    private void refuse(Exchange exchange, RequestBody body, ServletInputStream in) throws IOException {
        UnreadBodies.announceClose(exchange.request, exchange.servlet);
        AsyncContext async = exchange.request.startAsync(exchange.request, exchange.servlet);
        ResponseWriter.writeAhead(tooLarge(exchange), exchange.servlet);
        AsyncBodyReader.begin(async, in, body, problem -> {
            UnreadBodies.giveUp(exchange.request, exchange.servlet);
            async.complete();
        });
    }

    private Response tooLarge(Exchange exchange) {
        String why = "body too large (expected: at most " + bodies.bodyBytesMax(exchange.route) + " bytes)";
        exchange.refusedUnread(exchange.mount, why);
        return exchange.dialect().error(413, ErrorCode.INVALID_PARAMETER, why);
    }

    private void readAsync(Exchange exchange, RequestBody body, ServletInputStream in) {
        AsyncContext async = exchange.request.startAsync(exchange.request, exchange.servlet);
        AsyncBodyReader.begin(async, in, body, problem -> {
            Response response =
                    problem == null ? body.handle(bytes -> respond(exchange, bytes)) : broken(exchange, problem);
            goOn(exchange, response, async);
        });
    }

    /** Returns the response, or null if the call waits for a permit or is a long poll. */
    private @Nullable Response respond(Exchange exchange, byte[] body) {
        try {
            return guarded(exchange, () -> admit(exchange, body));
        } finally {
            exchange.forgetBody();
        }
    }

    /** Turns the failure of a step into a response. A long poll sends even that later. */
    private @Nullable Response guarded(Exchange exchange, Supplier<@Nullable Response> step) {
        Response response;
        try {
            response = step.get();
        } catch (RejectedRequest e) {
            response = e.response(exchange.dialect());
        } catch (RegistryException e) {
            response = e.code() == ErrorCode.FORBIDDEN
                    ? exchange.denied(true, e.getMessage()).because(Fault.of(e))
                    : exchange.dialect().error(Fault.restore(e.code(), explained(exchange, e), Fault.of(e)));
        } catch (RuntimeException e) {
            log.error("request failed, answered with 500: {} {}", exchange.method(), exchange.path, e);
            response = exchange.dialect().error(ErrorCode.INTERNAL, "server error");
        } catch (Error e) {
            // The server survives a stack overflow, which Tomcat answers.
            exchange.release();
            throw e;
        } finally {
            exchange.call = null;
        }
        if (response == null || exchange.poll != null) {
            return null;
        }
        if (exchange.route != null && exchange.route.handler() instanceof LongPollHandler.Adapter longPoll) {
            exchange.poll = longPoll.handler().refused(response);
            return null;
        }
        return response;
    }

    private CompletionStage<Response> begin(LongPollHandler handler, HttpCall call) {
        try {
            return handler.begin(call);
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.OVER_LIMIT) {
                capacity.counters().polls.increment();
            }
            throw e;
        }
    }

    private @Nullable Response admit(Exchange exchange, byte[] body) {
        Dialect dialect = exchange.dialect();
        Route route = exchange.route;
        String method = exchange.method();
        if (exchange.path.isEmpty()) {
            String sent = exchange.uri.substring(contextLength(exchange.request, exchange.uri));
            Mount mount = routes.mountOf(sent);
            exchange.refusedUnread(mount, RequestPath.MALFORMED);
            return mount.dialect().malformedPath(exchange.uri, RequestPath.MALFORMED);
        }
        if (isForeignPreflight(exchange.request)) {
            String why = "Invalid CORS request";
            auth.deniedPreflight(exchange.path, exchange.request::getHeader, exchange.request.getRemoteAddr(), why);
            return Response.bare(403, why);
        }
        Response closed = exchange.mount.gate().refusal(method, exchange.uri, exchange.path);
        if (closed != null) {
            return closed;
        }
        exchange.mount.dialect().checkFirst(exchange.uri, () -> exchange.params(body));
        if (route == null) {
            return dialect.unknown(
                    method, exchange.uri, routes.at(exchange.path).keySet());
        }
        HttpCall call = exchange.call(route, body);
        String type = RequestBody.type(exchange.request);
        Response unread =
                type == null || RequestBody.isRead(exchange.request, dialect, route) ? null : dialect.otherBody(type);
        if (unread != null) {
            admitted(exchange, route, call);
            exchange.refusedUnread(exchange.mount, "Content-Type: " + type);
            return unread;
        }
        int bodyBytes = body.length;
        Cost login = Cost.of(auth.guard().delayOf(route.access(), call));
        if (!login.isSlowLogin()) {
            return queue(exchange, route, admitted(exchange, route, call), bodyBytes);
        }
        Permits.Permit permit = capacity.permits().request(login, call.origin(), bodyBytes);
        return after(permit, exchange, () -> {
            HttpCall known;
            try (permit) {
                // Even without its turn the password is checked, because the mode may admit the call in any case.
                permit.outcome().join();
                known = admitted(exchange, route, call);
            }
            return queue(exchange, route, known, bodyBytes);
        });
    }

    private @Nullable Response queue(Exchange exchange, Route route, HttpCall call, int bodyBytes) {
        exchange.dialect().checkFormats(call);
        Cost cost = route.cost(call);
        Permits.Permit permit = capacity.permits().request(cost, call.origin(), bodyBytes);
        exchange.isUrgent = cost.isUrgent();
        return after(permit, exchange, () -> handle(exchange, route, call, cost, permit));
    }

    /** Takes a step at once, or returns null and leaves it for the time when the permit is granted or refused. */
    private @Nullable Response after(Permits.Permit permit, Exchange exchange, Supplier<@Nullable Response> step) {
        exchange.permit = permit;
        // Tomcat may drop the task that resumes a stream of HTTP/2 after its reset, so that waits on its thread.
        if (permit.outcome().isDone() || (!exchange.hasWaited && UnreadBodies.isHttp2(exchange.request))) {
            return step.get();
        }
        if (!exchange.hasWaited) {
            exchange.copyHeaders();
            exchange.hasWaited = true;
        }
        exchange.rest = () -> guarded(exchange, step);
        return null;
    }

    /** Explains that a parameter may be missing because the body is not a form. */
    private static String explained(Exchange exchange, RegistryException refusal) {
        HttpCall call = exchange.call;
        String text = String.valueOf(refusal.getMessage());
        boolean notAForm = exchange.dialect().bodyTypes().contains(Dialect.FORM) && !exchange.hasForm;
        boolean unread = notAForm && (call == null || !call.wasReadAsJson());
        String type =
                unread && refusal.code() == ErrorCode.MISSING_PARAMETER ? RequestBody.type(exchange.request) : null;
        if (type != null && RequestBody.is(exchange.request, Dialect.FORM)) {
            return text + " The body is a binary file (expected: a form, or all of it in the address)";
        }
        return type == null
                ? text
                : text + " The body was not read, its type is " + UntrustedText.truncate(type)
                        + " (expected: application/x-www-form-urlencoded, or all of it in the address)";
    }

    private Response handle(Exchange exchange, Route route, HttpCall call, Cost cost, Permits.Permit permit) {
        exchange.call = call;
        Response response;
        try {
            permit.check();
            response = route.handler() instanceof LongPollHandler.Adapter longPoll
                    ? call.respondLater(begin(longPoll.handler(), call))
                    : route.handler().handle(call);
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.FORBIDDEN) {
                auth.deniedByHandler(route.access(), call, String.valueOf(e.getMessage()));
            } else {
                listener.failed(route.access(), call, e.code());
            }
            throw e;
        } finally {
            // A write can wait for its reader. That takes a thread, but must not hold up the scans or logins of others.
            if (cost.isScan() || cost.isSlowLogin()) {
                permit.close();
            }
        }
        exchange.poll = call.laterResponse();
        listener.answered(route.access(), call, response);
        return response;
    }

    /**
     * Returns the call with its authenticated caller.
     *
     * @throws RejectedRequest if access is denied
     */
    private HttpCall admitted(Exchange exchange, Route route, HttpCall call) {
        AccessPolicy.Decision decision = auth.decide(route.access(), call);
        String why = decision.refusal();
        if (why != null) {
            throw new RejectedRequest(
                    exchange.denied(decision.principal().isKnown(), why).because(decision.fault()));
        }
        return call.by(decision.principal());
    }

    /** Returns the error for an incomplete body, or null if the caller has disconnected. */
    private @Nullable Response broken(Exchange exchange, Throwable problem) {
        Dialect dialect = exchange.dialect();
        UnreadBodies.giveUp(exchange.request, exchange.servlet);
        if (problem instanceof RequestBody.TooLarge) {
            return tooLarge(exchange);
        }
        if (problem instanceof AsyncBodyReader.TooSlow || problem instanceof SocketTimeoutException) {
            capacity.counters().deadlines.increment();
            return dialect.error(408, ErrorCode.INVALID_PARAMETER, "body did not arrive in time");
        }
        if (problem instanceof BodyBudget.Exhausted) {
            return dialect.error(ErrorCode.OVERLOADED, "too many bodies are in progress, try again later");
        }
        log.debug("request aborted: {} {}", exchange.request.getMethod(), exchange.path, problem);
        return null;
    }

    private static boolean isForeignPreflight(HttpServletRequest request) {
        return request.getMethod().equals("OPTIONS")
                && request.getHeader("Origin") != null
                && request.getHeader("Access-Control-Request-Method") != null;
    }

    /** The state of one request. */
    private static final class Exchange {

        private final HttpServletRequest request;
        private final HttpServletResponse servlet;
        private final String uri;
        private final String path;
        private final @Nullable Route route;
        private final Mount mount;
        private @Nullable Params params;
        private boolean hasForm;
        private byte[] file = NO_BODY;

        /** The pending response of a long poll, or of a call that responds later; otherwise null. */
        private @Nullable CompletionStage<Response> poll;

        /** Set while the handler runs. */
        private @Nullable HttpCall call;

        private HttpCall.Headers headers;
        private Permits.@Nullable Permit permit;
        private boolean isUrgent;

        /** From then on, Tomcat may have recycled the request. */
        private boolean hasWaited;

        /** What remains to be done for a call that must wait for its permit; otherwise null. */
        private @Nullable Supplier<@Nullable Response> rest;

        Exchange(HttpServletRequest request, HttpServletResponse servlet, String uri, String path, Routes routes) {
            this.request = request;
            this.headers = request::getHeader;
            this.servlet = servlet;
            this.uri = uri;
            this.path = path;
            this.route = routes.find(request.getMethod(), path);
            this.mount = route == null ? routes.mountOf(path) : route.mount();
        }

        /** The route's method, so that {@code HEAD} is admitted and audited as the {@code GET} that serves it. */
        String method() {
            return route == null ? request.getMethod() : route.method();
        }

        Params params(byte[] body) {
            if (params == null) {
                boolean encoded = RequestBody.is(request, Dialect.FORM);
                MultipartForm multipart = body.length > 0 && RequestBody.is(request, Dialect.MULTIPART)
                        ? MultipartForm.read(request.getContentType(), body)
                        : null;
                // Unless told otherwise, curl sends any file with the type of a form.
                boolean binary = encoded && isBinary(body);
                Params plain = Params.parse(request.getQueryString(), encoded && !binary ? body : NO_BODY);
                params = multipart == null ? plain : multipart.after(plain);
                hasForm = encoded && !binary || multipart != null;
                file = multipart != null ? multipart.file() : NO_BODY;
            }
            return params;
        }

        /** Archives and compressed files have a control character among their first bytes, where a form has a name. */
        private static boolean isBinary(byte[] body) {
            for (int i = 0; i < body.length && body[i] != '='; i++) {
                if (body[i] >= 0 && body[i] < ' ' && "\t\r\n".indexOf(body[i]) < 0) {
                    return true;
                }
            }
            return false;
        }

        HttpCall call(Route route, byte[] body) {
            HttpCall call = new HttpCall(
                            method(), path, params(body), name -> headers.header(name), ForwardedFor.addressOf(request))
                    .on(route);
            byte[] content = hasForm ? file : body;
            return content.length == 0 ? call : call.with(content);
        }

        /** Tomcat recycles a request whose caller has gone, even while its handler runs and is audited. */
        void copyHeaders() {
            Map<String, String> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            Collections.list(request.getHeaderNames()).forEach(name -> copy.put(name, request.getHeader(name)));
            headers = copy::get;
        }

        void release() {
            if (permit != null) {
                permit.close();
            }
        }

        /** The exchange stays while a poll waits or a response is unread, and no budget counts its body by then. */
        void forgetBody() {
            params = null;
            file = NO_BODY;
        }

        Dialect dialect() {
            return route == null ? mount.dialect() : route.dialect();
        }

        void refusedUnread(Mount of, String why) {
            of.dialect().refusedUnread(method(), uri, request.getRemoteAddr(), why);
        }

        Response denied(boolean known, String why) {
            return mount.dialect().denied(uri, known, why);
        }
    }
}

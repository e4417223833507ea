package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.http.HttpHeaders;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of the HTTP API. Checks path, readiness, service name, route, access and parameter formats in that
 * order, runs the handler, and renders errors in the route's dialect.
 *
 * <p>Slow callers hold no thread: late bodies are read, and long responses written, asynchronously.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class NamingServlet extends HttpServlet {

    private static final long serialVersionUID = 1L;
    private static final Logger log = LoggerFactory.getLogger(NamingServlet.class);
    private static final String NAMING_V1 = "/v1/ns/";
    private static final byte[] NO_BODY = new byte[0];
    private static final Duration HELD_MAX = Duration.ofMinutes(2);

    private final String process;

    private final transient Routes routes;
    private final transient Gate gate;
    private final transient AuthFilter admission;
    private final transient CallListener witness;
    private final transient BodyBudget bodies;

    /**
     * Creates the servlet.
     *
     * @param process an id that differs between nodes and between starts of one node
     */
    public NamingServlet(Routes routes, Gate gate, AuthFilter admission, BodyBudget bodies, String process) {
        this.process = process;
        this.routes = routes;
        this.gate = gate;
        this.admission = admission;
        this.witness = admission.witness();
        this.bodies = bodies;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String uri = request.getRequestURI();
        String path = RequestPath.below(uri, request.getContextPath().length());
        if (path != null && path.isEmpty()) {
            response.setStatus(HttpServletResponse.SC_FOUND);
            response.setHeader("Location", uri + "/");
            return;
        }
        response.setHeader(HttpHeaders.PROCESS, process);
        Question question = new Question(request, response, uri, path == null ? "" : path);
        question.route = routes.at(question.path).get(request.getMethod());
        Route route = question.route;
        Answer answer = route != null && route.handler() instanceof StreamHandler.Streaming streaming
                ? stream(question, route, streaming.handler())
                : ask(question);
        CompletionStage<Answer> held = question.held;
        if (held != null) {
            hold(question, held, request.startAsync(request, response));
        } else if (answer != null) {
            AnswerWriter.write(answer, bodies.answers(), question.dialect(), request, response);
        }
    }

    /** Responds when the long poll completes. Tomcat's timeout is longer than any poll. */
    private void hold(Question question, CompletionStage<Answer> held, AsyncContext later) {
        later.setTimeout(HELD_MAX.toMillis());
        held.whenComplete((answer, failure) -> {
            Answer told = failure == null
                    ? answer
                    : HttpErrors.answer(question.dialect(), ErrorCode.INTERNAL, "server error");
            try {
                later.start(() -> AnswerWriter.writeLater(told, bodies.answers(), question.dialect(), later));
            } catch (IllegalStateException e) {
                log.debug("held call not answered, the caller has gone", e);
            }
        });
    }

    /** Runs a streaming handler. Returns null if the handler has already written a response. */
    private @Nullable Answer stream(Question question, Route route, StreamHandler handler) {
        String method = question.request.getMethod();
        try {
            Answer closed = gate.refusal(method, question.uri, question.path);
            if (closed != null) {
                return closed;
            }
            // The body belongs to the handler, so only the query supplies parameters.
            HttpCall call = admitted(question, route, question.call(NO_BODY));
            return stream(question, route, call, handler);
        } catch (RejectedRequest e) {
            return e.answer();
        } catch (RegistryException e) {
            return HttpErrors.answer(question.dialect(), e.code(), e.getMessage());
        } catch (IOException e) {
            UnreadBodies.giveUp(question.request, question.response);
            log.warn("request broken off: {} {} cause={}", method, question.path, e.toString());
            return question.response.isCommitted()
                    ? null
                    : HttpErrors.answer(question.dialect(), ErrorCode.INTERNAL, "server error");
        } catch (RuntimeException e) {
            log.error("request failed, answered with 500: {} {}", method, question.path, e);
            return HttpErrors.answer(question.dialect(), ErrorCode.INTERNAL, "server error");
        }
    }

    private @Nullable Answer stream(Question question, Route route, HttpCall call, StreamHandler handler)
            throws IOException {
        try {
            Answer answer = handler.stream(question.request, question.response);
            witness.answered(route.access(), call, answer == null ? Answer.OK : answer);
            return answer;
        } catch (RegistryException e) {
            witness.failed(route.access(), call, e.code());
            throw e;
        } catch (IOException | RuntimeException e) {
            witness.failed(route.access(), call, ErrorCode.INTERNAL);
            throw e;
        }
    }

    /** Returns the response, or null if it is sent later or the caller has disconnected. */
    private @Nullable Answer ask(Question question) {
        try {
            FormBody body = FormBody.of(question.request, bodies);
            if (body == null) {
                return answer(question, NO_BODY);
            }
            ServletInputStream in = question.request.getInputStream();
            if (body.isTooLarge()) {
                refuse(question, body, in);
                return null;
            }
            if (body.hasArrived(in)) {
                return answer(question, readAll(body, in));
            }
            gather(question, body, in);
            return null;
        } catch (IOException e) {
            return broken(question, e);
        }
    }

    private static byte[] readAll(FormBody body, ServletInputStream in) throws IOException {
        try {
            boolean ended = body.read(in);
            while (!ended) {
                ended = body.read(in);
            }
            return body.bytes();
        } finally {
            body.release();
        }
    }

    /** Rejects an oversized body, then drains it for a while so that the sender sees the response. */
    private void refuse(Question question, FormBody body, ServletInputStream in) throws IOException {
        question.response.setHeader("Connection", "close");
        AsyncContext later = question.request.startAsync(question.request, question.response);
        AnswerWriter.writeAhead(tooLarge(question.dialect()), question.response);
        AsyncBodyReader.begin(later, in, body, (bytes, problem) -> {
            UnreadBodies.giveUp(question.request, question.response);
            later.complete();
        });
    }

    private Answer tooLarge(Dialect dialect) {
        return HttpErrors.answer(
                dialect,
                413,
                ErrorCode.INVALID_PARAMETER,
                "body too large (expected: at most " + bodies.bodyBytesMax() + " bytes)");
    }

    private void gather(Question question, FormBody body, ServletInputStream in) {
        AsyncContext later = question.request.startAsync(question.request, question.response);
        AsyncBodyReader.begin(later, in, body, (bytes, problem) -> {
            Answer answer = problem == null ? answer(question, bytes) : broken(question, problem);
            CompletionStage<Answer> held = question.held;
            if (held != null) {
                hold(question, held, later);
            } else if (answer == null) {
                later.complete();
            } else {
                AnswerWriter.writeLater(answer, bodies.answers(), question.dialect(), later);
            }
        });
    }

    /** Returns the response, or null after starting a long poll. */
    private @Nullable Answer answer(Question question, byte[] body) {
        Route route = question.route;
        if (route == null || !(route.handler() instanceof LongPollHandler.Holding holding)) {
            return answerNow(question, body, Route::handler);
        }
        Answer refusal = answerNow(question, body, served -> call -> {
            question.held = holding.handler().begin(call);
            return Answer.OK;
        });
        if (question.held == null) {
            question.held = holding.handler().refused(refusal);
        }
        return null;
    }

    private Answer answerNow(Question question, byte[] body, Function<Route, Handler> handler) {
        Dialect dialect = question.dialect();
        Route route = question.route;
        String method = question.request.getMethod();
        if (question.path.isEmpty()) {
            return ErrorPage.of(400, RequestPath.MALFORMED, question.uri);
        }
        if (isForeignPreflight(question.request, method)) {
            String why = "Invalid CORS request";
            admission.guard().refuse(Principal.ANONYMOUS, why);
            return Answer.bare(403, why);
        }
        try {
            Answer closed = gate.refusal(method, question.uri, question.path);
            if (closed != null) {
                return closed;
            }
            if (route == null && !question.naming) {
                return unknown(question, method);
            }
            HttpCall call = question.call(body);
            if (question.naming) {
                ServiceNames.checkGrouped(call.params(), question.uri);
            }
            if (route == null) {
                return ErrorPage.of(501, "no such api:" + method + ":" + question.uri, question.uri);
            }
            call = admitted(question, route, call);
            FormatCheck.check(call, dialect);
            Answer answer = handle(route, handler.apply(route), call);
            witness.answered(route.access(), call, answer);
            return answer;
        } catch (RejectedRequest e) {
            return e.answer();
        } catch (RegistryException e) {
            return e.code() == ErrorCode.FORBIDDEN
                    ? forbidden(question, 403, String.valueOf(e.getMessage()))
                    : HttpErrors.answer(dialect, e.code(), explained(question, e));
        } catch (RuntimeException e) {
            log.error("request failed, answered with 500: {} {}", method, question.path, e);
            return HttpErrors.answer(dialect, ErrorCode.INTERNAL, "server error");
        }
    }

    /** Explains that a parameter may be missing because the body is not a form. */
    private static String explained(Question question, RegistryException refusal) {
        String text = String.valueOf(refusal.getMessage());
        String type = refusal.code() == ErrorCode.MISSING_PARAMETER ? FormBody.typeNotRead(question.request) : null;
        return type == null
                ? text
                : text + " The body was not read, its type is " + MetadataText.shown(type)
                        + " (expected: application/x-www-form-urlencoded, or all of it in the address)";
    }

    private Answer handle(Route route, Handler handler, HttpCall call) {
        try {
            return handler.handle(call);
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.FORBIDDEN) {
                witness.refused(call, null, String.valueOf(e.getMessage()));
            } else {
                witness.failed(route.access(), call, e.code());
            }
            throw e;
        }
    }

    /**
     * Returns the call with its authenticated caller.
     *
     * @throws RejectedRequest if access is denied. The status is always 403, which makes clients log in again; v3
     *     messages also carry Nacos's code
     */
    private HttpCall admitted(Question question, Route route, HttpCall call) {
        AccessPolicy.Decision decision = admission.decide(route.access(), call);
        String why = decision.refusal();
        if (why != null) {
            throw new RejectedRequest(forbidden(question, decision.principal().isKnown() ? 403 : 401, why));
        }
        return call.by(decision.principal());
    }

    private static Answer forbidden(Question question, int number, String why) {
        String text = question.path.startsWith("/v3/") ? "Code: " + number + ", Message: " + why + "." : why;
        return ErrorPage.of(403, text, question.uri);
    }

    /** Returns the error for an incomplete body, or null if the caller has disconnected. */
    private @Nullable Answer broken(Question question, Throwable problem) {
        Dialect dialect = question.dialect();
        UnreadBodies.giveUp(question.request, question.response);
        if (problem instanceof FormBody.TooLarge) {
            return tooLarge(dialect);
        }
        if (problem instanceof AsyncBodyReader.TooSlow || problem instanceof SocketTimeoutException) {
            return HttpErrors.answer(dialect, 408, ErrorCode.INVALID_PARAMETER, "body did not arrive in time");
        }
        if (problem instanceof BodyBudget.Exhausted) {
            return HttpErrors.answer(dialect, ErrorCode.OVERLOADED, "too many bodies are under way, try again later");
        }
        log.debug("request broken off: {} {}", question.request.getMethod(), question.path, problem);
        return null;
    }

    private Answer unknown(Question question, String method) {
        String uri = question.uri;
        Map<String, Route> methods = routes.at(question.path);
        if (methods.isEmpty()) {
            boolean third = uri.contains("/v3/");
            return ErrorPage.of(404, third ? "No endpoint " + method + " " + uri + "." : "No message available", uri);
        }
        question.response.setHeader("Allow", String.join(", ", methods.keySet()));
        return ErrorPage.of(405, "Method '" + method + "' is not supported.", uri);
    }

    private static boolean isForeignPreflight(HttpServletRequest request, String method) {
        return method.equals("OPTIONS")
                && request.getHeader("Origin") != null
                && request.getHeader("Access-Control-Request-Method") != null;
    }

    /** The state of one request. */
    private static final class Question {

        private final HttpServletRequest request;
        private final HttpServletResponse response;
        private final String uri;
        private final String path;
        private final boolean naming;
        private @Nullable Route route;

        /** The pending response of a long poll; null for other calls. */
        private @Nullable CompletionStage<Answer> held;

        Question(HttpServletRequest request, HttpServletResponse response, String uri, String path) {
            this.request = request;
            this.response = response;
            this.uri = uri;
            this.path = path;
            this.naming = path.startsWith(NAMING_V1);
        }

        HttpCall call(byte[] body) {
            return new HttpCall(
                    request.getMethod(),
                    path,
                    HttpParams.parse(request.getQueryString(), body),
                    request::getHeader,
                    request.getRemoteAddr());
        }

        Dialect dialect() {
            Route found = route;
            if (found != null) {
                return found.dialect();
            }
            return naming ? Dialect.NAMING_V1 : Dialect.CONSOLE_V1;
        }
    }
}

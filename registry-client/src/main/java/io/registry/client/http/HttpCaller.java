package io.registry.client.http;

import io.registry.client.http.HostCalls.Repeat;
import io.registry.client.http.HostCalls.Served;
import io.registry.client.runtime.ClientCounters;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.Network.HttpAnswer;
import io.registry.client.runtime.Network.HttpCall;
import io.registry.client.runtime.Outcome;
import io.registry.client.server.Hedge;
import io.registry.client.server.ListSource;
import io.registry.client.server.ServerAddress;
import io.registry.client.server.ServerList;
import io.registry.client.tls.TlsContexts;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP calls one at a time. A call starts with the server that last responded and fails over to the others; a
 * single server is retried a limited number of times. Only a missing response or status 502 to 504 causes failover.
 * One attempt covers the addresses of a server's name; see {@link HostCalls}.
 *
 * <p>A login is hedged (see {@link Hedge}), and so is a read until a server responds. Later reads are not, because that
 * would multiply the load on slow servers. Writes never are: a late copy could undo the next write.
 *
 * <p><b>Threading</b>: called and completed on the client loop.
 */
public final class HttpCaller {

    /** The total timeout of an attempt, which also bounds a slowly arriving response. */
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(30);

    /** The idle limit for a server without a process id; longer than the polling interval during probation. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(8);

    /** The idle limit for a server with a process id; slightly longer than the normal polling interval. */
    private static final Duration NAMED_SILENCE_MAX = Duration.ofSeconds(12);

    /** More than there are members behind one address. */
    private static final int SOURCES_MAX = 32;

    /** The priority of a queued call. */
    public enum Turn {
        /** Application calls and heartbeats. */
        FIRST,
        /** Periodic polls. */
        LAST
    }

    private record QueuedCall(
            String method,
            String pathAndQuery,
            @Nullable String form,
            @Nullable String bearer,
            boolean login,
            CompletableFuture<HttpAnswer> result) {}

    private record Response(ServerAddress server, HttpAnswer answer) {}

    private final ClientLoop loop;
    private final HostCalls hosts;
    private final ServerList servers;
    private final ServerList.Walk walk;
    private final Duration max;
    private final int singleServerAttempts;
    private final ClientCounters counters;
    private final @Nullable TlsContexts tls;
    private final Queue<QueuedCall> first = new ArrayDeque<>();
    private final Queue<QueuedCall> last = new ArrayDeque<>();

    /** Probation state by process id, or by address for servers that send no id. */
    private final Map<String, ListSource> sources = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, ListSource> eldest) {
            return size() > SOURCES_MAX;
        }
    };

    /** The process that has answered last at each address. */
    private final Map<ServerAddress, String> processes = new HashMap<>();

    private ListSource source;

    /** The server that responded to the last attempt; null if there was no response. */
    private @Nullable ServerAddress responding;

    private boolean calling;

    /** Prevents recursion when a call completes synchronously. */
    private boolean choosing;

    /**
     * Creates a caller.
     *
     * @param contextPath with its leading slash, or empty
     * @param max the connect timeout and the read timeout of one attempt
     * @param singleServerAttempts the number of attempts if there is only one server
     * @param tls used for {@code https}; null for the JVM's defaults
     */
    public HttpCaller(
            ClientRuntime runtime,
            ServerList servers,
            String contextPath,
            Duration max,
            int singleServerAttempts,
            ClientCounters counters,
            @Nullable TlsContexts tls) {
        this.loop = runtime.loop();
        this.hosts = new HostCalls(runtime, contextPath);
        this.servers = servers;
        this.walk = servers.walk();
        this.source = new ListSource(loop, SILENCE_MAX);
        this.max = max;
        this.singleServerAttempts = Math.max(1, singleServerAttempts);
        this.counters = counters;
        this.tls = tls;
    }

    /**
     * Queues a call.
     *
     * @param path including the context path
     * @param form the form body, or null
     * @param bearer a token, or null. It travels in a header, because servers log their URLs
     * @return the response, even with an error status; fails with an {@link IOException} if all attempts fail
     */
    public CompletableFuture<HttpAnswer> call(
            Turn turn,
            String method,
            String path,
            Map<String, String> query,
            @Nullable Map<String, String> form,
            @Nullable String bearer) {
        String body = form == null ? null : encoded(form);
        return queue(
                turn,
                new QueuedCall(method, path + queryString(query), body, bearer, false, new CompletableFuture<>()));
    }

    /** Queues a login; see {@link #call}. */
    public CompletableFuture<HttpAnswer> login(String path, String user, String password) {
        String target = path + queryString(Map.of("username", user));
        String form = encoded(Map.of(HostCalls.PASSWORD_FIELD, password));
        return queue(Turn.FIRST, new QueuedCall("POST", target, form, null, true, new CompletableFuture<>()));
    }

    private CompletableFuture<HttpAnswer> queue(Turn turn, QueuedCall call) {
        (turn == Turn.FIRST ? first : last).add(call);
        next();
        return call.result;
    }

    /** Returns the server that responded to the last attempt, or null. */
    public @Nullable ServerAddress responding() {
        return responding;
    }

    /** Returns the probation state of the server that last responded. */
    public ListSource source() {
        return source;
    }

    /**
     * Restarts a failed server's probation: it may return empty, or from a pause after which it expires live clients.
     */
    private void resetProbation(ServerAddress server) {
        String process = processes.remove(server);
        if (process != null) {
            sources.remove(process);
        }
    }

    /** A server without a process id may have restarted during any long gap between responses. */
    private ListSource source(ServerAddress server, HttpAnswer answer) {
        String name = answer.process().isEmpty() ? server.toString() : answer.process();
        processes.put(server, name);
        ListSource known = sources.get(name);
        if (known == null || answer.process().isEmpty() && known.hasStarted() && known.isSilent()) {
            known = new ListSource(loop, answer.process().isEmpty() ? SILENCE_MAX : NAMED_SILENCE_MAX);
            known.succeed(source);
            sources.put(name, known);
        }
        known.messageReceived();
        return known;
    }

    private void next() {
        if (choosing) {
            return;
        }
        choosing = true;
        while (!calling && !(first.isEmpty() && last.isEmpty())) {
            QueuedCall call = (first.isEmpty() ? last : first).remove();
            if (!call.result.isDone()) {
                calling = true;
                int size = servers.all().size();
                attempt(call, size == 1 ? singleServerAttempts : size, new IOException("no server is known"));
            }
        }
        choosing = false;
    }

    private void attempt(QueuedCall call, int left, Throwable cause) {
        ServerAddress server = walk.current();
        if (left == 0 || server == null || call.result.isDone()) {
            end(() -> call.result.completeExceptionally(cause));
            return;
        }
        boolean hedged = call.login || (call.method.equals("GET") && !server.equals(responding));
        int serversMax = hedged ? Math.min(left, servers.all().size()) : 1;
        Repeat repeat = hedged ? Repeat.HEDGED : call.method.equals("GET") ? Repeat.AFTER_FAILURE : Repeat.IF_UNSENT;
        Hedge<ServerAddress, Response> hedge = new Hedge<>(loop, walk::next, serversMax, to -> ask(to, call, repeat));
        Outcome.of(hedge.start(server), (response, failure) -> {
            if (failure != null) {
                responding = null;
                walk.next();
                attempt(call, left - hedge.asked(), failure);
                return;
            }
            walk.moveTo(response.server);
            responding = response.server;
            source = source(response.server, response.answer);
            end(() -> call.result.complete(response.answer));
        });
    }

    /** Sends a call to one server. Fails if another server should be tried. */
    private CompletableFuture<Response> ask(ServerAddress server, QueuedCall call, Repeat repeat) {
        long startNanos = loop.nowNanos();
        CompletableFuture<Response> result = new CompletableFuture<>();
        CompletableFuture<Served> sent = hosts.call(server.url(), request(server, call), repeat);
        Outcome.givesUp(result, sent);
        ClientLoop.Timer timer = loop.after(ATTEMPT_MAX, () -> sent.cancel(false));
        Outcome.of(sent, (served, failure) -> {
            timer.cancel();
            if (failure != null || served.moved()) {
                resetProbation(server);
            }
            if (failure == null) {
                counters.answered(loop.nowNanos() - startNanos);
                result.complete(new Response(server, served.answer()));
            } else if (failure instanceof HostCalls.Unavailable) {
                counters.answered(loop.nowNanos() - startNanos);
                result.completeExceptionally(new IOException(server + " answered with " + failure.getMessage()));
            } else {
                counters.unanswered();
                result.completeExceptionally(new IOException(server + ": " + failure, failure));
            }
        });
        return result;
    }

    private HttpCall request(ServerAddress server, QueuedCall call) {
        TlsContexts contexts = tls;
        return new HttpCall(
                call.method,
                server.url() + call.pathAndQuery,
                call.form,
                max,
                contexts == null ? null : contexts::http,
                call.bearer,
                null);
    }

    /** Completes a call and starts the next, even if the completion throws. */
    private void end(Runnable outcome) {
        calling = false;
        loop.execute(outcome);
        next();
    }

    private static String queryString(Map<String, String> query) {
        return query.isEmpty() ? "" : "?" + encoded(query);
    }

    private static String encoded(Map<String, String> pairs) {
        StringBuilder text = new StringBuilder();
        pairs.forEach((name, value) -> text.append(text.length() == 0 ? "" : "&")
                .append(URLEncoder.encode(name, StandardCharsets.UTF_8))
                .append('=')
                .append(URLEncoder.encode(value, StandardCharsets.UTF_8)));
        return text.toString();
    }
}

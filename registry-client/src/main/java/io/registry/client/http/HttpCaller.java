package io.registry.client.http;

import io.registry.client.runtime.ClientCounters;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.Network;
import io.registry.client.runtime.Network.HttpAnswer;
import io.registry.client.runtime.Network.HttpCall;
import io.registry.client.runtime.Outcome;
import io.registry.client.server.ListSource;
import io.registry.client.server.ServerAddress;
import io.registry.client.server.ServerList;
import io.registry.client.tls.TlsContexts;
import java.io.IOException;
import java.net.HttpURLConnection;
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
            String method, String pathAndQuery, @Nullable String form, CompletableFuture<HttpAnswer> result) {}

    private final ClientLoop loop;
    private final Network network;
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
    private boolean calling;

    /** Prevents recursion when a call completes synchronously. */
    private boolean choosing;

    /**
     * Creates a caller.
     *
     * @param max the connect timeout and the read timeout of one attempt
     * @param singleServerAttempts the number of attempts if there is only one server
     * @param tls used for {@code https}; null for the JVM's defaults
     */
    public HttpCaller(
            ClientRuntime runtime,
            ServerList servers,
            Duration max,
            int singleServerAttempts,
            ClientCounters counters,
            @Nullable TlsContexts tls) {
        this.loop = runtime.loop();
        this.network = runtime.network();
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
     * @return the response, even with an error status; fails with an {@link IOException} if all attempts fail
     */
    public CompletableFuture<HttpAnswer> call(
            Turn turn, String method, String path, Map<String, String> query, @Nullable Map<String, String> form) {
        QueuedCall call = new QueuedCall(
                method, path + queryString(query), form == null ? null : encoded(form), new CompletableFuture<>());
        (turn == Turn.FIRST ? first : last).add(call);
        next();
        return call.result;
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

    private void attempt(QueuedCall call, int left, IOException cause) {
        ServerAddress server = walk.current();
        if (left == 0 || server == null || call.result.isDone()) {
            end(() -> call.result.completeExceptionally(cause));
            return;
        }
        long startNanos = loop.nowNanos();
        CompletableFuture<HttpAnswer> attempt = send(server, call);
        ClientLoop.Timer timer = loop.after(ATTEMPT_MAX, () -> attempt.cancel(false));
        Outcome.of(attempt, (answer, failure) -> {
            timer.cancel();
            if (failure != null) {
                counters.unanswered();
                resetProbation(server);
                walk.next();
                attempt(call, left - 1, new IOException(server + ": " + failure, failure));
                return;
            }
            counters.answered(loop.nowNanos() - startNanos);
            if (answer.status() < HttpURLConnection.HTTP_BAD_GATEWAY
                    || answer.status() > HttpURLConnection.HTTP_GATEWAY_TIMEOUT) {
                source = source(server, answer);
                end(() -> call.result.complete(answer));
                return;
            }
            resetProbation(server);
            walk.next();
            String message = server + " answered with status " + answer.status() + ": " + answer.text();
            attempt(call, left - 1, new IOException(message));
        });
    }

    /** Turns any exception or error into a failed future, so that the queue cannot stall. */
    private CompletableFuture<HttpAnswer> send(ServerAddress server, QueuedCall call) {
        try {
            TlsContexts contexts = tls;
            return network.call(new HttpCall(
                    call.method,
                    server.url() + call.pathAndQuery,
                    call.form,
                    max,
                    contexts == null ? null : contexts::http));
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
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

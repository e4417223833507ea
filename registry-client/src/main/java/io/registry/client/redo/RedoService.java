package io.registry.client.redo;

import io.registry.api.error.RegistryException;
import io.registry.client.access.TokenSource;
import io.registry.client.grpc.GrpcClient;
import io.registry.client.grpc.GrpcConnection;
import io.registry.client.runtime.ClientCounters;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.Ack;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the server with the application's desired state: at once after a change or a reconnect, and periodically
 * after failures. Each entry has at most one request in flight.
 *
 * <p>If the server rejects a change while its caller waits, the call fails and only that change is reverted. Other
 * rejected state stays desired and appears in the status. It is retried with backoff, and at once after a new
 * connection, a new token or another change.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class RedoService {

    private static final Logger log = LoggerFactory.getLogger(RedoService.class);

    /** Enough concurrent requests to keep a server busy, and few enough to avoid timeouts. */
    private static final int IN_FLIGHT_MAX = 128;

    /** How long a deregistration waits for a connection: as long as servers retain a lost connection's instances. */
    private static final Duration SERVER_RETENTION = Duration.ofMinutes(1);

    private final ClientLoop loop;
    private final GrpcClient client;
    private final TokenSource tokens;
    private final Duration interval;
    private final ClientCounters counters;
    private final Map<Object, RedoEntry> entries = Collections.synchronizedMap(new LinkedHashMap<>());
    private final Set<RedoEntry> queue = new LinkedHashSet<>();
    private int inFlight;
    private boolean closed;

    public RedoService(
            ClientLoop loop, GrpcClient client, TokenSource tokens, Duration interval, ClientCounters counters) {
        this.loop = loop;
        this.client = client;
        this.tokens = tokens;
        this.interval = interval;
        this.counters = counters;
    }

    /** Retries failed entries periodically until {@link #close}. */
    public void start() {
        loop.after(interval, this::tick);
    }

    public void close() {
        closed = true;
        entries.values().forEach(entry -> entry.retry.cancel());
        queue.clear();
    }

    /** Returns a copy of the entries. Thread-safe. */
    public List<RedoEntry> entries() {
        return List.copyOf(entries.values());
    }

    public @Nullable RedoEntry entry(Object key) {
        return entries.get(key);
    }

    public void add(Object key, RedoEntry entry) {
        entry.key = key;
        entries.put(key, entry);
    }

    /** Sends a changed entry; the result completes when the server acknowledges it. */
    public CompletableFuture<Void> changed(RedoEntry entry) {
        loop.assertInLoop();
        entry.changed();
        entry.changedMillis = loop.nowMillis();
        CompletableFuture<Void> done = entry.await();
        drive(entry);
        return done;
    }

    /** Sends a changed entry for which no caller waits. */
    public void changedInBackground(RedoEntry entry) {
        loop.assertInLoop();
        entry.changed();
        entry.changedMillis = loop.nowMillis();
        drive(entry);
    }

    /** Returns a future that completes when the server has the entry's desired state. */
    public CompletableFuture<Void> await(RedoEntry entry) {
        // Retry a rejected entry at once, so that the caller gets a current result.
        entry.refusedOn = null;
        CompletableFuture<Void> done = entry.await();
        drive(entry);
        return done;
    }

    /** Resends all entries on a new connection, registrations first. */
    public void connected() {
        queue.clear();
        List<RedoEntry> all = new ArrayList<>(entries.values());
        all.sort(Comparator.comparingInt(RedoEntry::order));
        all.forEach(this::drive);
    }

    /** Retries rejected entries, which may now succeed. */
    public void permissionsChanged() {
        for (RedoEntry entry : entries.values()) {
            entry.refusedOn = null;
        }
        resume();
    }

    /** Sends all entries that are due. */
    public void resume() {
        for (RedoEntry entry : List.copyOf(entries.values())) {
            drive(entry);
        }
    }

    private void tick() {
        if (!closed) {
            // Reschedule first, so that a failure below does not stop the timer.
            loop.after(interval, this::tick);
            resume();
        }
    }

    private void drive(RedoEntry entry) {
        if (entry.inFlight || closed) {
            return;
        }
        GrpcConnection connection = client.connection();
        if (entry.unwanted() && (connection == null || entry.sentOn != connection || !entry.leavesState())) {
            // The current connection has no state for this entry.
            if (!entry.outlivesItsConnection()
                    || loop.nowMillis() - entry.changedMillis >= SERVER_RETENTION.toMillis()) {
                remove(entry);
                return;
            }
            if (connection == null) {
                // The removal is sent on the next connection; the caller need not wait.
                succeed(entry.take(entry.wanted));
            }
        }
        if (connection == null || !entry.isUnderstoodOn(connection)) {
            return;
        }
        if (entry.satisfied(connection)) {
            if (entry.unwanted()) {
                remove(entry);
            } else {
                succeed(entry.take(entry.wanted));
            }
            return;
        }
        if (entry.refusedOn == connection
                && entry.refusedVersion == entry.wanted
                && loop.nowMillis() < entry.againMillis) {
            return;
        }
        if (tokens.isAwaited()) {
            return;
        }
        if (inFlight >= IN_FLIGHT_MAX) {
            queue.add(entry);
            return;
        }
        send(entry, connection);
    }

    private void send(RedoEntry entry, GrpcConnection connection) {
        long version = entry.wanted;
        inFlight++;
        entry.inFlight = true;
        if (entry.sentVersion == version) {
            counters.repeated();
        }
        entry.sentVersion = version;
        entry.sentOn = connection;
        Map<String, String> headers = tokens.headers();
        Outcome.of(request(entry, headers), (answer, failure) -> {
            inFlight--;
            entry.inFlight = false;
            if (client.connection() != connection) {
                drive(entry);
            } else if (failure != null) {
                entry.unansweredOn = connection;
                entry.stays();
                RegistryException cause = failure instanceof RegistryException known
                        ? known
                        : Failures.unreachable(String.valueOf(failure.getMessage()));
                fail(entry.take(version), cause);
            } else {
                answered(entry, connection, version, headers, answer);
            }
            next();
        });
    }

    /** Turns any exception or error into a failed future, so that the entry does not stay in flight. */
    private CompletableFuture<Envelope> request(RedoEntry entry, Map<String, String> headers) {
        try {
            return client.request(entry.request(), headers);
        } catch (RuntimeException | Error e) {
            log.error("client bug: cannot send request: {}", entry.subject(), e);
            return CompletableFuture.failedFuture(e);
        }
    }

    private void next() {
        while (inFlight < IN_FLIGHT_MAX && !queue.isEmpty()) {
            RedoEntry entry = queue.iterator().next();
            queue.remove(entry);
            drive(entry);
        }
    }

    private void answered(
            RedoEntry entry, GrpcConnection connection, long version, Map<String, String> headers, Envelope answer) {
        Ack ack;
        try {
            ack = entry.acknowledgement(answer);
        } catch (MalformedBodyException e) {
            ack = new Ack(answer.type(), Ack.FAILURE, 0, "malformed answer: " + e.getMessage(), null);
        }
        if (entry.isNaming()) {
            connection.answered(ack);
        }
        if (ack.succeeded()) {
            if (entry.wasStep()) {
                goOn(entry);
                return;
            }
            entry.acknowledged = version;
            entry.acknowledgedOn = connection;
            entry.refusals = 0;
            if (tokens.hasDenials()) {
                tokens.granted(entry.subject());
            }
            if (entry.refusal() != null) {
                log.info("accepted after earlier rejection: {}", entry.subject());
                entry.refuse(null);
            }
            entry.accepted(connection, answer);
            succeed(entry.take(version));
            drive(entry);
            return;
        }
        if (GrpcClient.isUnregistered(ack)) {
            client.unregistered(connection);
            return;
        }
        if (Failures.isDenied(ack) && tokens.denied(entry.subject(), headers, ack.message())) {
            drive(entry);
            return;
        }
        if ((Failures.isForGood(ack) || entry.isWanted()) && entry.wasStep()) {
            // A failed cleanup step must not block the desired state.
            goOn(entry);
            return;
        }
        RegistryException failure = Failures.of(ack);
        List<CompletableFuture<Void>> waiting = entry.take(version);
        if (Failures.isForGood(ack)) {
            counters.refused();
            entry.refusals += waiting.isEmpty() ? 1 : 0;
            if (Failures.isMalformed(ack)) {
                entry.againMillis = Long.MAX_VALUE;
            } else {
                retryLater(entry);
            }
            refused(entry, connection, version, !waiting.isEmpty(), failure);
        } else {
            entry.stays();
        }
        // Fail last, so that callers see the reverted state.
        fail(waiting, failure);
    }

    private void goOn(RedoEntry entry) {
        // Do not count the next request as a retry.
        entry.sentVersion = -1;
        drive(entry);
    }

    private void refused(
            RedoEntry entry,
            GrpcConnection connection,
            long version,
            boolean callerWaiting,
            RegistryException failure) {
        boolean had = entry.acknowledgedOn == connection;
        if (!had && entry.unansweredOn != connection) {
            // The server has nothing to remove for this connection.
            entry.sentOn = null;
        }
        entry.untaken();
        if (callerWaiting && entry.revert()) {
            entry.changed();
            if (had && entry.isAcknowledged()) {
                entry.acknowledged = entry.wanted;
            }
            drive(entry);
            return;
        }
        if (!callerWaiting) {
            entry.stays();
        }
        entry.refusedOn = connection;
        entry.refusedVersion = version;
        if (entry.refusal() == null && !callerWaiting) {
            log.warn("rejected by the server, will retry: {} cause={}", entry.subject(), failure.getMessage());
        }
        entry.refuse(failure.getMessage());
        drive(entry);
    }

    /** Uses a timer of its own: waiting for the next tick could outlast the server's probation with consumers. */
    private void retryLater(RedoEntry entry) {
        Duration delay = loop.timeouts().refused(Math.max(0, entry.refusals - 1));
        entry.againMillis = loop.nowMillis() + delay.toMillis();
        entry.retry.cancel();
        entry.retry = loop.after(delay, () -> drive(entry));
    }

    private void remove(RedoEntry entry) {
        entry.retry.cancel();
        if (entry.key != null) {
            entries.remove(entry.key, entry);
        }
        succeed(entry.take(entry.wanted));
    }

    private static void succeed(List<CompletableFuture<Void>> waiting) {
        waiting.forEach(each -> each.complete(null));
    }

    private static void fail(List<CompletableFuture<Void>> waiting, RegistryException failure) {
        waiting.forEach(each -> each.completeExceptionally(failure));
    }
}

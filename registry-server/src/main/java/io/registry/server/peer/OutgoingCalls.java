package io.registry.server.peer;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.PeerCallException;
import io.registry.server.core.member.PeerCallException.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls to one peer that are queued or await a reply.
 *
 * <p><b>Threading</b>: {@link #ask} on any thread; the rest, including the completion of replies, on the peer thread.
 */
final class OutgoingCalls {

    private final NodeId peer;
    private final Supplier<String> address;
    private final int max;
    private final PeerThread thread;
    private final PeerCounters counters;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Queue<PendingCall> queued = new ArrayDeque<>();
    private final Map<Long, PendingCall> sent = new HashMap<>();
    private boolean open;
    private long lastId;

    private final class PendingCall {

        final byte[] command;
        final CompletableFuture<byte[]> answer = new CompletableFuture<>();

        @Nullable
        Future<?> deadline;

        long id;

        PendingCall(byte[] command) {
            this.command = command;
        }

        void answered(byte[] bytes) {
            release();
            answer.complete(bytes);
        }

        void failed(Reason reason, String message) {
            release();
            if (reason == Reason.UNREACHED) {
                counters.unreached.increment();
            } else if (reason == Reason.UNANSWERED) {
                counters.unanswered.increment();
            }
            answer.completeExceptionally(new PeerCallException(reason, "node " + peer + ": " + message));
        }

        private void release() {
            inFlight.decrementAndGet();
            if (deadline != null) {
                deadline.cancel(false);
            }
        }
    }

    OutgoingCalls(NodeId peer, Supplier<String> address, int max, PeerThread thread, PeerCounters counters) {
        this.peer = peer;
        this.address = address;
        this.max = max;
        this.thread = thread;
        this.counters = counters;
    }

    /** Queues a call, then runs {@code wake} on the peer thread. */
    CompletableFuture<byte[]> ask(byte[] command, Duration within, Runnable wake) {
        PendingCall pending = new PendingCall(command);
        if (inFlight.incrementAndGet() > max) {
            pending.failed(Reason.UNREACHED, "calls in flight: " + max + " (expected: fewer; try again later)");
        } else if (!thread.tryExecute(() -> begin(pending, within, wake))) {
            pending.failed(Reason.UNREACHED, "this node is stopping");
        }
        return pending.answer;
    }

    private void begin(PendingCall pending, Duration within, Runnable wake) {
        if (!open) {
            pending.failed(Reason.UNREACHED, "there is no stream to it at " + address.get());
            return;
        }
        pending.deadline = thread.after(within, () -> timeOut(pending, within));
        queued.add(pending);
        wake.run();
    }

    private void timeOut(PendingCall pending, Duration within) {
        if (sent.remove(pending.id) != null) {
            pending.failed(Reason.UNANSWERED, "no answer within " + within.toMillis() + " ms");
        } else if (queued.remove(pending)) {
            pending.failed(Reason.UNREACHED, "could not be sent within " + within.toMillis() + " ms");
        }
    }

    /** Starts accepting calls once the stream is open. */
    void opened() {
        open = true;
    }

    /** Returns the next call to send, or null. */
    StreamCodecs.@Nullable Call next() {
        PendingCall pending = queued.poll();
        if (pending == null) {
            return null;
        }
        pending.id = ++lastId;
        sent.put(pending.id, pending);
        counters.calls.increment();
        return new StreamCodecs.Call(pending.id, pending.command);
    }

    /** Completes a call. A reply after the deadline is dropped. */
    void answered(StreamCodecs.Answer answer) {
        PendingCall pending = sent.remove(answer.id());
        if (pending == null) {
            return;
        }
        if (answer.refusal().isEmpty()) {
            pending.answered(answer.answer());
        } else {
            pending.failed(Reason.REFUSED, answer.refusal());
        }
    }

    /** Fails all calls when the stream closes. */
    void closed(String cause) {
        open = false;
        List<PendingCall> unsent = new ArrayList<>(queued);
        List<PendingCall> unanswered = new ArrayList<>(sent.values());
        queued.clear();
        sent.clear();
        unsent.forEach(pending -> pending.failed(Reason.UNREACHED, cause));
        unanswered.forEach(pending -> pending.failed(Reason.UNANSWERED, cause));
    }
}

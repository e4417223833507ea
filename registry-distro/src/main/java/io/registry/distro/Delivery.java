package io.registry.distro;

import io.registry.distro.SendContext.Task;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.DistroMessage.SyncAck;
import io.registry.distro.model.NodeId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delivers one message at a time to a peer, and learns how large a message the peer takes in good time.
 *
 * <p>A late acknowledgement is no reason to send the data again, since that would make a slow peer slower. The peer gets
 * a <i>probe</i> instead: an empty {@link Sync}, which every version acknowledges. Only if that acknowledgement comes
 * first was the message, or its acknowledgement, lost.
 *
 * <p>A distant peer, or one with a backlog of other work, is late however small a message is. So while acknowledgements are
 * slow, a probe also goes just ahead of each message, and only the time between the two counts against the message's size.
 *
 * <p>A message has from 32 KiB to 1 MiB. Only the instances of one client in one service are never split, nor is an
 * orphan in a bucket.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Delivery<K, D> {

    /**
     * The longest wait for the next probe, in acknowledgement timeouts. Only a probe finds the end of a one-way cut, and the
     * peer must get the waiting changes well before it applies its {@link DeferredEnds}.
     */
    private static final int BACK_OFF_MAX = 2;

    /** A message that is lost so often, although the probes behind it arrive, is to blame itself. */
    private static final int LOSSES_MAX = 5;

    /** What an acknowledgement says about the message in flight. */
    enum Outcome {
        /** Nothing final. */
        PENDING,
        /** The peer has applied it. */
        TAKEN,
        /** The peer cannot read it. */
        REFUSED,
        /** It never arrives. */
        UNDELIVERABLE,
        /** It was lost, and is too old to be sent again: the tombstones of its records may have expired. */
        OUTDATED
    }

    /** A message, its number, and its updates. */
    record Sent<K, D>(DistroMessage<K, D> message, long sequence, Batch<K, D> batch) {}

    private final NodeId peer;
    private final SendContext<K, D> context;
    private final LocalNode<K, D> node;
    private final Task probeTask;
    private final long timeoutMillis;
    private @Nullable Sent<K, D> inFlight;
    private long sentMillis = Long.MIN_VALUE / 2;
    private int bytesMax;
    private int losses;
    private int backOff;

    /** The first probe behind the latest copy of the message. */
    private long firstProbe;

    /** Whether the latest acknowledgement was slow enough for the next message to get a probe ahead of it. */
    private boolean slow;

    /** The number of that probe; 0 if the message in flight has none. */
    private long leadProbe;

    /** When the peer applied that probe; null until it says so. */
    private @Nullable Long leadMillis;

    Delivery(NodeId peer, SendContext<K, D> context) {
        this.peer = peer;
        this.context = context;
        this.node = context.node();
        this.probeTask = new Task(peer, true);
        this.timeoutMillis = node.sync().ackTimeout().toMillis();
        this.bytesMax = context.updates().pieceBytes();
    }

    @Nullable
    Sent<K, D> inFlight() {
        return inFlight;
    }

    /** When the latest message, other than a probe, was sent. */
    long sentMillis() {
        return sentMillis;
    }

    /** Whether the message in flight has been unanswered for the lifetime of a tombstone. */
    boolean isOutdated() {
        return inFlight != null
                && node.nowMillis() - sentMillis >= node.config().tombstoneTtl().toMillis();
    }

    /** The size limit of the next message. */
    int bytesMax() {
        return bytesMax;
    }

    void send(Sent<K, D> message) {
        inFlight = message;
        losses = 0;
        leadMillis = null;
        leadProbe = slow ? context.sequences().getAsLong() : 0;
        transmit(message);
    }

    Outcome acknowledged(SyncAck<K, D> ack) {
        Sent<K, D> sent = inFlight;
        if (sent != null && ack.sequence() == sent.sequence()) {
            end();
            if (ack.unreadable()) {
                return Outcome.REFUSED;
            }
            if (losses == 0) {
                long roundTripMillis = node.nowMillis() - sentMillis;
                slow = roundTripMillis > timeoutMillis / 4;
                resize(sent.batch().bytes(), leadMillis == null ? roundTripMillis : ack.appliedMillis() - leadMillis);
            }
            return Outcome.TAKEN;
        }
        if (leadProbe != 0 && ack.sequence() == leadProbe) {
            leadMillis = ack.appliedMillis();
        }
        if (sent != null && ack.sequence() >= firstProbe) {
            if (isOutdated()) {
                end();
                return Outcome.OUTDATED;
            }
            if (++losses >= LOSSES_MAX && !sent.batch().updates().isEmpty()) {
                end();
                return Outcome.UNDELIVERABLE;
            }
            transmit(sent);
        }
        return Outcome.PENDING;
    }

    /** Cuts the backoff short, because the peer has shown that it waits for something. */
    void hurry() {
        if (inFlight != null && node.nowMillis() - sentMillis >= timeoutMillis) {
            probe();
        }
    }

    /** Forgets the message in flight. */
    void end() {
        inFlight = null;
        context.tasks().cancel(probeTask);
    }

    private void transmit(Sent<K, D> message) {
        sentMillis = node.nowMillis();
        firstProbe = Long.MAX_VALUE;
        backOff = 1;
        // Schedule the probe first, so that a failed send is noticed too.
        probeLater();
        if (leadProbe != 0 && losses == 0) {
            sendProbe(leadProbe);
        }
        node.ports().transport().send(peer, message.message());
    }

    private void probe() {
        long sequence = context.sequences().getAsLong();
        firstProbe = Math.min(firstProbe, sequence);
        probeLater();
        sendProbe(sequence);
    }

    private void sendProbe(long sequence) {
        node.ports().transport().send(peer, new Sync<>(node.id(), node.incarnation(), sequence, List.of()));
    }

    private void probeLater() {
        long jitterMillis = backOff == 1 ? 0 : node.ports().jitter().upTo(timeoutMillis);
        context.tasks().cancel(probeTask);
        context.tasks().submit(probeTask, Duration.ofMillis(backOff * timeoutMillis + jitterMillis), () -> {
            backOff = Math.min(2 * backOff, BACK_OFF_MAX);
            probe();
        });
    }

    /**
     * Allows what the peer takes in three quarters of the timeout, so that the digests behind a message arrive in time,
     * plus one piece, because a limit below that would never grow again. A time between two acknowledgements may be too short
     * by chance, so it at most doubles the limit.
     */
    private void resize(int bytes, long tookMillis) {
        int pieceBytes = context.updates().pieceBytes();
        // A small message measures the round trip rather than the speed.
        if (bytes >= pieceBytes / 2) {
            long inTime = bytes * timeoutMillis * 3 / 4 / Math.max(1, tookMillis);
            long growthMax = leadMillis == null ? Long.MAX_VALUE : 2L * bytesMax;
            bytesMax = (int) Math.min(
                    Math.min(inTime + pieceBytes, growthMax), node.sync().batchBytesMax());
        }
    }
}

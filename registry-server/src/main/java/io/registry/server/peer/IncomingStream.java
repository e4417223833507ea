package io.registry.server.peer;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.event.Failures;
import io.registry.server.core.member.PeerCalls;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates a stream opened by another member and dispatches its frames.
 *
 * <p>The next frame is requested only after the loop has processed the previous message. This applies backpressure and
 * keeps one message per peer in memory.
 *
 * <p><b>Threading</b>: on the peer thread.
 */
final class IncomingStream implements PeerLink.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(IncomingStream.class);

    private static final byte[] NOTHING = {};

    /** The callbacks into the channel that owns the stream. */
    interface Host {

        /** Registers an authenticated stream. Rejects non-members and outdated incarnations. */
        PeerCounters admit(IncomingStream stream, Session session) throws RefusedException;

        /** Passes a message to the loop and runs {@code taken} after it is processed. */
        void deliver(DistroMessage<ServiceKey, ClientData> message, Runnable taken);

        /** Notifies the peer that a message could not be decoded. */
        void unreadable(Session session, long sequence);

        PeerCalls.Answers answers();

        void refused(IncomingStream stream, String cause);

        void ended(IncomingStream stream);
    }

    private record Admitted(Session session, DistroCodec codec, PeerCounters counters) {}

    private final IncomingLink link;
    private final PortContext port;
    private final InstanceInterner shared;
    private final Host host;
    private final Handshake handshake;
    private boolean challenged;
    private boolean closed;
    private boolean awaitingReady;
    private int callsInFlight;
    private @Nullable Admitted admitted;

    IncomingStream(IncomingLink link, PortContext port, InstanceInterner shared, Host host) {
        this.link = link;
        this.port = port;
        this.shared = shared;
        this.host = host;
        this.handshake = port.newHandshake();
    }

    String remote() {
        return link.remote();
    }

    /** Returns null before authentication. */
    @Nullable
    NodeId peer() {
        return admitted == null ? null : admitted.session.peer();
    }

    @Override
    public void frame(byte[] message) {
        if (closed) {
            return;
        }
        try {
            Admitted known = admitted;
            if (known != null) {
                sealed(known, message);
            } else if (challenged) {
                prove(message);
            } else {
                link.send(handshake.challenge(message));
                challenged = true;
                link.next();
            }
        } catch (RefusedException e) {
            String cause = String.valueOf(e.getMessage());
            end(IncomingLink.End.REFUSED, cause);
            host.refused(this, cause);
        }
    }

    private void prove(byte[] proof) throws RefusedException {
        Session session = handshake.accept(proof);
        PeerCounters counters = host.admit(this, session);
        admitted = new Admitted(session, new DistroCodec(session.peer(), session.incarnation(), shared), counters);
        link.admitted();
        link.send(handshake.proveCalled());
        link.next();
    }

    private void sealed(Admitted known, byte[] frame) throws RefusedException {
        int kind = known.session.open(frame);
        known.counters.received.increment();
        known.counters.receivedBytes.add(frame.length);
        if (kind == Session.MESSAGE) {
            message(known, frame);
            return;
        }
        if (kind == Session.CALL) {
            command(known, frame);
        }
        next();
    }

    private void message(Admitted known, byte[] frame) {
        DistroMessage<ServiceKey, ClientData> message;
        try {
            message = known.codec.decode(frame, Session.HEAD_BYTES, frame.length - Session.EXTRA_BYTES);
        } catch (MalformedMessageException e) {
            known.counters.malformed.increment();
            if (port.log().tryAcquire()) {
                LOG.warn(
                        "cannot decode a message, the peer will resend its records separately: peer={} cause={}",
                        known.session.peer(),
                        Handshake.sanitize(String.valueOf(e.getMessage()), 400));
            }
            e.sequence().ifPresent(sequence -> host.unreadable(known.session, sequence));
            next();
            return;
        }
        host.deliver(message, () -> port.thread().execute(this::next));
    }

    private void command(Admitted known, byte[] frame) throws RefusedException {
        StreamCodecs.Call asked;
        try {
            asked = StreamCodecs.call(frame);
        } catch (DecodeException e) {
            throw new RefusedException("call: " + e.getMessage());
        }
        int max = port.config().limits().callsMax();
        if (callsInFlight >= max) {
            reply(known, asked.id(), NOTHING, "calls in flight: " + max + " (expected: fewer; try again later)");
            return;
        }
        callsInFlight++;
        CompletionStage<byte[]> answer;
        try {
            answer = host.answers().answer(known.session.peer(), asked.command());
        } catch (RegistryException e) {
            LOG.warn("peer command rejected: peer={} cause={}", known.session.peer(), e.getMessage());
            replied(known, asked.id(), null, e);
            return;
        } catch (RuntimeException | Error e) {
            LOG.error("peer command failed: peer={}", known.session.peer(), e);
            replied(known, asked.id(), null, e);
            return;
        }
        var unused = answer.whenComplete(
                (bytes, failure) -> port.thread().execute(() -> replied(known, asked.id(), bytes, failure)));
    }

    private void replied(Admitted known, long id, byte @Nullable [] bytes, @Nullable Throwable failure) {
        callsInFlight--;
        if (closed) {
            return;
        }
        if (bytes != null
                && bytes.length + Session.EXTRA_BYTES * 2
                        <= port.config().limits().frameBytesMax()) {
            reply(known, id, bytes, "");
        } else {
            reply(known, id, NOTHING, failure == null ? "the answer is too long" : text(failure));
        }
    }

    private static String text(Throwable failure) {
        Throwable cause = Failures.cause(failure);
        return cause.getMessage() == null || cause.getMessage().isEmpty() ? cause.toString() : cause.getMessage();
    }

    private void reply(Admitted known, long id, byte[] answer, String refusal) {
        byte[] frame =
                known.session.seal(Session.ANSWER, StreamCodecs.frame(new StreamCodecs.Answer(id, answer, refusal)));
        link.send(frame);
        known.counters.sent.increment();
        known.counters.sentBytes.add(frame.length);
    }

    /** Requests the next frame unless the peer has stopped reading replies. */
    private void next() {
        if (closed) {
            return;
        }
        if (link.isReady()) {
            link.next();
        } else {
            awaitingReady = true;
        }
    }

    @Override
    public void ready() {
        if (awaitingReady) {
            awaitingReady = false;
            next();
        }
    }

    @Override
    public void ended(String cause) {
        closed = true;
        host.ended(this);
    }

    /** Closes the stream and sends the cause to the peer. */
    void end(IncomingLink.End end, String cause) {
        if (!closed) {
            closed = true;
            link.end(end, cause);
            host.ended(this);
        }
    }
}

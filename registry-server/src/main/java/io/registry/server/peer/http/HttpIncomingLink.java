package io.registry.server.peer.http;

import io.registry.server.peer.IncomingLink;
import io.registry.server.peer.PeerLink;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP link opened by another member.
 *
 * <p>It holds at most one send request, answered when its frames are processed, and one poll, answered when there are
 * frames to return. A repeated sequence number is a retry after a lost response: it is answered again but not applied
 * twice. Copies may arrive out of order, and the caller waits only for the one it sent last.
 *
 * <p><b>Threading</b>: on the peer thread, except {@link #isAdmitted}.
 */
final class HttpIncomingLink implements IncomingLink {

    private static final byte[] NOTHING = {};
    private static final Duration TICK = Duration.ofSeconds(1);

    private final String name;
    private final String remote;
    private final HttpPort port;
    private final Duration handshake;
    private final InboundFrames inbound = new InboundFrames();
    private final FrameQueue outbound = new FrameQueue();
    private PeerLink.@Nullable Listener listener;
    private volatile boolean admitted;
    private boolean closed;
    private boolean halfClosed;
    private boolean blocked;
    private int handshakeBytes;
    private int idleTicks;

    private long sendNumber;
    private @Nullable Exchange heldSend;
    private long sendRetries;
    private int sendTicks;

    private long pollNumber;
    private @Nullable Exchange heldPoll;
    private long pollRetries;
    private int pollTicks;
    private byte[] lastPollBody = NOTHING;

    HttpIncomingLink(String name, String remote, HttpPort port, Duration handshake) {
        this.name = name;
        this.remote = remote;
        this.port = port;
        this.handshake = handshake;
    }

    void start(PeerLink.Listener newListener, Exchange opening) {
        listener = newListener;
        var unused = port.thread().after(handshake, () -> {
            if (!admitted && !closed) {
                port.refused();
                abort(End.REFUSED, "no handshake within " + handshake.toMillis() + " ms");
            }
        });
        tickLater();
        take(opening);
    }

    boolean isAdmitted() {
        return admitted;
    }

    void take(Exchange exchange) {
        DatumRequest asked = exchange.asked();
        idleTicks = 0;
        if (closed) {
            exchange.refuse(HttpServletResponse.SC_GONE, "the stream has ended");
            return;
        }
        if (!admitted) {
            handshakeBytes += exchange.body().length;
            if (handshakeBytes > HttpPort.HANDSHAKE_BYTES_MAX) {
                port.refused();
                exchange.refuse(HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE, "handshake: too long");
                abort(End.REFUSED, "handshake: more than " + HttpPort.HANDSHAKE_BYTES_MAX + " bytes");
                return;
            }
        }
        if (asked.sends()) {
            onSend(exchange, asked);
        } else {
            onPoll(exchange, asked);
        }
    }

    private void onSend(Exchange exchange, DatumRequest asked) {
        if (asked.number() == sendNumber) {
            if (asked.repeats() < sendRetries) {
                rejectSuperseded(exchange);
                return;
            }
            rejectSuperseded(heldSend);
        } else if (asked.number() == sendNumber + 1 && inbound.isDrained()) {
            try {
                inbound.addAll(FrameQueue.read(exchange.body()));
            } catch (FrameQueue.MalformedBodyException e) {
                exchange.refuse(HttpServletResponse.SC_BAD_REQUEST, String.valueOf(e.getMessage()));
                port.refused();
                abort(End.REFUSED, String.valueOf(e.getMessage()));
                return;
            }
            sendNumber = asked.number();
            halfClosed = asked.last();
        } else {
            outOfOrder(exchange, DatumWire.SEND, sendNumber);
            return;
        }
        heldSend = exchange;
        sendRetries = asked.repeats();
        sendTicks = 0;
        deliver();
    }

    private void onPoll(Exchange exchange, DatumRequest asked) {
        long number = asked.number();
        if (number == pollNumber) {
            if (asked.repeats() < pollRetries) {
                rejectSuperseded(exchange);
                return;
            }
            pollRetries = asked.repeats();
            if (heldPoll == null) {
                exchange.answer(DatumWire.PROCESSED, null, false, lastPollBody);
                return;
            }
            rejectSuperseded(heldPoll);
        } else if (number == pollNumber + 1 && heldPoll == null) {
            pollNumber = number;
            pollRetries = asked.repeats();
            lastPollBody = NOTHING;
        } else {
            outOfOrder(exchange, DatumWire.POLL, pollNumber);
            return;
        }
        heldPoll = exchange;
        pollTicks = 0;
        answerPoll();
    }

    /** Rejects a request that a retry has superseded. */
    private static void rejectSuperseded(@Nullable Exchange earlier) {
        if (earlier != null) {
            earlier.refuse(HttpServletResponse.SC_CONFLICT, "the same request has come again");
        }
    }

    private static void outOfOrder(Exchange exchange, String header, long last) {
        exchange.refuse(
                HttpServletResponse.SC_CONFLICT,
                header + ": " + exchange.asked().number() + " (expected: " + (last + 1)
                        + ", when the one before is answered)");
    }

    /** Delivers the requested frames, and answers the send request once all are processed. */
    private void deliver() {
        PeerLink.Listener to = listener;
        if (to == null || !inbound.deliver(to) || closed || !inbound.isDrained()) {
            return;
        }
        if (heldSend != null) {
            heldSend.answer(DatumWire.PROCESSED, name, halfClosed, NOTHING);
            heldSend = null;
        }
        if (halfClosed) {
            finished(to);
        }
    }

    private void finished(PeerLink.Listener to) {
        if (heldPoll != null) {
            heldPoll.answer(DatumWire.PROCESSED, null, true, outbound.takeBody());
        }
        forget();
        to.ended("ended by the peer");
    }

    @Override
    public void send(byte[] frame) {
        if (!closed) {
            outbound.add(frame);
            answerPoll();
        }
    }

    private void answerPoll() {
        Exchange waiting = heldPoll;
        if (waiting == null || outbound.isEmpty()) {
            return;
        }
        heldPoll = null;
        lastPollBody = outbound.takeBody();
        waiting.answer(DatumWire.PROCESSED, null, false, lastPollBody);
        if (blocked && outbound.isReady() && listener != null) {
            blocked = false;
            // Avoid calling the listener re-entrantly.
            PeerLink.Listener to = listener;
            port.thread().execute(() -> {
                if (!closed) {
                    to.ready();
                }
            });
        }
    }

    @Override
    public boolean isReady() {
        blocked = !outbound.isReady();
        return !closed && !blocked;
    }

    @Override
    public void next() {
        if (!closed) {
            inbound.request();
            deliver();
        }
    }

    @Override
    public void admitted() {
        if (!admitted) {
            admitted = true;
            port.releaseHandshakeSlot();
        }
    }

    @Override
    public String remote() {
        return remote;
    }

    /** Closes the link and notifies the listener. */
    void abort(End end, String cause) {
        if (!closed) {
            end(end, cause);
            if (listener != null) {
                listener.ended(cause);
            }
        }
    }

    @Override
    public void end(End end, String cause) {
        if (closed) {
            return;
        }
        int status = switch (end) {
            case STOPPING -> HttpServletResponse.SC_SERVICE_UNAVAILABLE;
            case OVER -> HttpServletResponse.SC_GONE;
            case REFUSED -> HttpServletResponse.SC_FORBIDDEN;
        };
        if (heldSend != null) {
            heldSend.refuse(status, cause);
        }
        if (heldPoll != null) {
            heldPoll.refuse(status, cause);
        }
        forget();
    }

    private void forget() {
        closed = true;
        heldSend = null;
        heldPoll = null;
        lastPollBody = NOTHING;
        inbound.clear();
        outbound.clear();
        port.forget(name);
        if (!admitted) {
            port.releaseHandshakeSlot();
        }
    }

    private void tickLater() {
        var unused = port.thread().after(TICK, this::tick);
    }

    /** Answers requests that were held too long, and closes an idle link. */
    private void tick() {
        if (closed) {
            return;
        }
        tickLater();
        idleTicks++;
        if (idleTicks > DatumWire.IDLE_TIMEOUT.toSeconds()) {
            abort(End.OVER, "no request within " + DatumWire.IDLE_TIMEOUT.toMillis() + " ms");
            return;
        }
        sendTicks++;
        if (heldSend != null && sendTicks > DatumWire.HOLD.toSeconds()) {
            heldSend.answer(DatumWire.ARRIVED, name, false, NOTHING);
            heldSend = null;
        }
        pollTicks++;
        if (heldPoll != null && pollTicks > DatumWire.HOLD.toSeconds()) {
            heldPoll.answer(DatumWire.PROCESSED, null, false, NOTHING);
            heldPoll = null;
        }
    }
}

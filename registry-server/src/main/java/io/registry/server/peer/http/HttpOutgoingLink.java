package io.registry.server.peer.http;

import io.registry.server.peer.OutgoingLink;
import io.registry.server.peer.PeerLink;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP link opened by this node. One connection sends frames, a body at a time; a second one long-polls for the
 * peer's frames.
 *
 * <p><b>Threading</b>: on the peer thread.
 */
final class HttpOutgoingLink implements OutgoingLink {

    private static final byte[] NOTHING = {};

    private final HttpTarget target;
    private final PeerLink.Listener listener;
    private final HttpConnection sender;
    private final HttpConnection poller;
    private final FrameQueue outbound = new FrameQueue();
    private final InboundFrames inbound = new InboundFrames();

    /** The id that the peer assigned; null before its first response. */
    private @Nullable String stream;

    private long sendNumber;
    private long pollNumber;
    private boolean inFlight;
    private boolean flushing;
    private boolean finishing;
    private boolean finished;
    private boolean polling;
    private boolean closed;

    HttpOutgoingLink(HttpTarget target, PeerLink.Listener listener) {
        this.target = target;
        this.listener = listener;
        this.sender = new HttpConnection(target);
        this.poller = new HttpConnection(target);
    }

    @Override
    public void send(byte[] frame) {
        if (!closed) {
            outbound.add(frame);
            flushLater();
        }
    }

    /** Defers the flush, so that frames sent together share a body. */
    private void flushLater() {
        if (!flushing) {
            flushing = true;
            target.thread().execute(() -> {
                flushing = false;
                flush();
            });
        }
    }

    private void flush() {
        if (closed || inFlight || finished || outbound.isEmpty() && !finishing) {
            return;
        }
        byte[] body = outbound.takeBody();
        finished = finishing && outbound.isEmpty();
        sendNumber++;
        sendBody(body);
    }

    private void sendBody(byte[] body) {
        inFlight = true;
        Map<String, String> headers = headers(DatumWire.SEND, sendNumber);
        if (finished) {
            headers.put(DatumWire.LAST, DatumWire.TRUE);
        }
        // Do not retry the opening request: it would open a second link.
        sender.ask(
                new HttpConnection.Request(headers, body, DatumWire.SEND_TIMEOUT, stream != null),
                new CloseOnFailure() {
                    @Override
                    public void answered(HttpAnswer answer) {
                        onSendResponse(answer);
                    }
                });
    }

    private Map<String, String> headers(String kind, long number) {
        Map<String, String> headers = new LinkedHashMap<>();
        if (stream != null) {
            headers.put(DatumWire.STREAM, stream);
        }
        headers.put(kind, Long.toString(number));
        return headers;
    }

    private void onSendResponse(HttpAnswer answer) {
        if (stream == null && answer.status() / 100 == 2) {
            String name = answer.stream();
            if (name == null || !DatumWire.isStream(name)) {
                end(DatumWire.STREAM + ": none in the answer of the peer");
                return;
            }
            stream = name;
            poll();
        }
        if (answer.status() == DatumWire.ARRIVED) {
            sendBody(NOTHING);
        } else if (answer.status() != DatumWire.PROCESSED) {
            end(answer.cause());
        } else if (answer.last()) {
            end("ended by the peer");
        } else {
            inFlight = false;
            flush();
            if (!closed && outbound.isReady()) {
                listener.ready();
            }
        }
    }

    private void poll() {
        polling = true;
        pollNumber++;
        poller.ask(
                new HttpConnection.Request(headers(DatumWire.POLL, pollNumber), NOTHING, DatumWire.POLL_TIMEOUT, true),
                new CloseOnFailure() {
                    @Override
                    public void answered(HttpAnswer answer) {
                        onPollResponse(answer);
                    }
                });
    }

    private void onPollResponse(HttpAnswer answer) {
        polling = false;
        if (answer.status() != DatumWire.PROCESSED) {
            end(answer.cause());
            return;
        }
        try {
            inbound.addAll(FrameQueue.read(answer.body()));
        } catch (FrameQueue.MalformedBodyException e) {
            end("answer of the peer: " + e.getMessage());
            return;
        }
        deliver();
        if (!closed && answer.last()) {
            end("ended by the peer");
        }
    }

    /** Delivers the requested frames, and polls again once all are processed. */
    private void deliver() {
        if (inbound.deliver(listener) && !closed && !polling && stream != null && inbound.isDrained()) {
            poll();
        }
    }

    @Override
    public boolean isReady() {
        return !closed && !finishing && outbound.isReady();
    }

    @Override
    public void next() {
        if (!closed) {
            inbound.request();
            deliver();
        }
    }

    @Override
    public void finish() {
        if (!closed) {
            finishing = true;
            flushLater();
        }
    }

    @Override
    public void close() {
        closed = true;
        sender.close();
        poller.close();
        outbound.clear();
        inbound.clear();
    }

    private void end(String cause) {
        if (!closed) {
            close();
            listener.ended(cause);
        }
    }

    /** Closes the link when a request fails. */
    private abstract class CloseOnFailure implements HttpConnection.Reply {
        @Override
        public void failed(String cause) {
            end(cause);
        }
    }
}

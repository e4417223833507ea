package io.registry.server.peer.http;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request and its response, both with non-blocking I/O.
 *
 * <p><b>Threading</b>: the container delivers one event at a time. Once the body is complete, the peer thread responds.
 */
final class Exchange implements ReadListener, WriteListener, AsyncListener {

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final byte[] NOTHING = {};

    /** The initial buffer size in bytes, enough for a digest. */
    private static final int INITIAL_BYTES = 4_096;

    /** The size of one write. The container copies the part that the socket does not accept. */
    private static final int STEP_BYTES = 64 * 1024;

    private final DatumRequest asked;
    private final String remote;
    private final AsyncContext async;
    private final ServletInputStream in;
    private final BodyLimit limit;
    private final Runnable closeConnection;
    private final Consumer<Exchange> onBody;

    /** The thread that sets this flag sends the response. */
    private final AtomicBoolean responded = new AtomicBoolean();

    private byte[] body = NOTHING;
    private int length;
    private int written;
    private @Nullable ServletOutputStream out;

    private Exchange(
            DatumRequest asked,
            HttpServletRequest request,
            AsyncContext async,
            BodyLimit limit,
            Runnable closeConnection,
            Consumer<Exchange> onBody)
            throws IOException {
        this.asked = asked;
        this.remote = request.getRemoteAddr() + ":" + request.getRemotePort();
        this.async = async;
        this.in = request.getInputStream();
        this.limit = limit;
        this.closeConnection = closeConnection;
        this.onBody = onBody;
    }

    /**
     * Starts reading a request.
     *
     * @param within the timeout of the whole exchange
     * @param closeConnection closes the connection after the response, without reading the rest of the body
     * @param onBody called when the body is complete
     */
    static void begin(
            DatumRequest asked,
            HttpServletRequest request,
            HttpServletResponse response,
            Duration within,
            BodyLimit limit,
            Runnable closeConnection,
            Consumer<Exchange> onBody)
            throws IOException {
        AsyncContext async = request.startAsync(request, response);
        async.setTimeout(within.toMillis());
        Exchange exchange = new Exchange(asked, request, async, limit, closeConnection, onBody);
        async.addListener(exchange);
        if (request.getContentLengthLong() == 0
                || request.getContentLengthLong() < 0 && request.getHeader("Transfer-Encoding") == null) {
            onBody.accept(exchange);
        } else {
            exchange.in.setReadListener(exchange);
        }
    }

    DatumRequest asked() {
        return asked;
    }

    String remote() {
        return remote;
    }

    byte[] body() {
        return length == body.length ? body : Arrays.copyOf(body, length);
    }

    void answer(int status, @Nullable String stream, boolean last, byte[] frames) {
        if (!claim()) {
            return;
        }
        HttpServletResponse response = (HttpServletResponse) async.getResponse();
        if (stream != null) {
            response.setHeader(DatumWire.STREAM, stream);
        }
        if (last) {
            response.setHeader(DatumWire.LAST, DatumWire.TRUE);
        }
        write(response, status, DatumWire.FRAMES, frames);
    }

    void refuse(int status, String cause) {
        if (claim()) {
            write(
                    (HttpServletResponse) async.getResponse(),
                    status,
                    DatumWire.TEXT,
                    cause.getBytes(StandardCharsets.UTF_8));
        }
    }

    private boolean claim() {
        if (!responded.compareAndSet(false, true)) {
            return false;
        }
        limit.release(body.length);
        body = NOTHING;
        return true;
    }

    private void write(HttpServletResponse response, int status, String type, byte[] content) {
        try {
            response.setStatus(status);
            response.setContentLength(content.length);
            if (content.length == 0) {
                async.complete();
                return;
            }
            response.setContentType(type);
            body = content;
            out = response.getOutputStream();
            out.setWriteListener(this);
        } catch (IOException | IllegalStateException e) {
            LOG.debug("caller disconnected before the response: from={}", remote, e);
        }
    }

    @Override
    public void onWritePossible() throws IOException {
        ServletOutputStream to = out;
        while (to != null && to.isReady()) {
            if (written == body.length) {
                async.complete();
                return;
            }
            int count = Math.min(STEP_BYTES, body.length - written);
            to.write(body, written, count);
            written += count;
        }
    }

    @Override
    public void onDataAvailable() throws IOException {
        while (!responded.get() && in.isReady()) {
            if (length == body.length && !grow()) {
                return;
            }
            int more = in.read(body, length, body.length - length);
            if (more < 0) {
                // The container calls onAllDataRead next.
                return;
            }
            length += more;
        }
    }

    private boolean grow() {
        // One extra byte detects an oversized body that has no Content-Length.
        int size = (int) Math.min(limit.bytesMax() + 1L, Math.max(INITIAL_BYTES, 2L * length));
        if (size <= length) {
            abort(HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE, limit.text());
            return false;
        }
        if (!limit.take(size - length)) {
            abort(HttpServletResponse.SC_SERVICE_UNAVAILABLE, "too many request bodies in flight");
            return false;
        }
        body = Arrays.copyOf(body, size);
        return true;
    }

    @Override
    public void onAllDataRead() {
        if (length > limit.bytesMax()) {
            abort(HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE, limit.text());
        } else if (!responded.get()) {
            onBody.accept(this);
        }
    }

    @Override
    public void onError(Throwable problem) {
        LOG.debug("request broken off: from={}", remote, problem);
        abort(HttpServletResponse.SC_BAD_REQUEST, "broken off");
        if (out != null) {
            async.complete();
        }
    }

    @Override
    public void onTimeout(AsyncEvent event) {
        abort(HttpServletResponse.SC_REQUEST_TIMEOUT, "not complete in time");
    }

    @Override
    public void onError(AsyncEvent event) {
        abort(HttpServletResponse.SC_BAD_REQUEST, "broken off");
    }

    @Override
    public void onComplete(AsyncEvent event) {
        // The container now recycles the request and response objects.
        claim();
    }

    @Override
    public void onStartAsync(AsyncEvent event) {
        // An exchange is never restarted.
    }

    /** Rejects an incomplete request, on a container thread. */
    private void abort(int status, String cause) {
        if (!claim()) {
            return;
        }
        closeConnection.run();
        try {
            HttpServletResponse response = (HttpServletResponse) async.getResponse();
            response.setStatus(status);
            response.setContentType(DatumWire.TEXT);
            byte[] text = cause.getBytes(StandardCharsets.UTF_8);
            response.setContentLength(text.length);
            response.getOutputStream().write(text);
        } catch (IOException e) {
            LOG.debug("cannot write the response: from={}", remote, e);
        }
        async.complete();
    }
}

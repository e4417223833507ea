package io.registry.server.http.servlet;

import io.registry.api.error.ErrorCode;
import io.registry.server.http.Dialect;
import io.registry.server.http.Response;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes short responses directly and long ones without blocking, so that a slow reader holds no thread. A short one
 * waits only behind earlier responses that are unread, and then within {@link BlockedWrites}.
 *
 * <p><b>Threading</b>: Tomcat delivers one event at a time.
 */
final class ResponseWriter implements WriteListener {

    private static final Logger log = LoggerFactory.getLogger(ResponseWriter.class);

    /** The limit for a blocking write. The socket's send buffer holds this much unless earlier responses fill it. */
    private static final int SHORT_BYTES_MAX = 16 * 1024;

    /** The size of one write. Tomcat copies the part that the socket does not accept. */
    static final int STEP_BYTES = 64 * 1024;

    private final AsyncContext async;
    private final ServletOutputStream out;
    private final ResponseBudget.Reservation memory;
    private final Runnable written;
    private final byte[][] parts;
    private final @Nullable DirectConnection direct;
    private int part;
    private int offset;

    private ResponseWriter(
            AsyncContext async,
            ServletOutputStream out,
            Response response,
            ResponseBudget.Reservation memory,
            Runnable written) {
        this.async = async;
        this.written = written;
        this.out = out;
        this.memory = memory;
        this.parts = response.parts();
        HttpServletRequest request = (HttpServletRequest) async.getRequest();
        // Only Tomcat's own stream discards the body of a response to HEAD.
        boolean head = request.getMethod().equals("HEAD");
        this.direct =
                !head && request.getServletConnection() instanceof DirectConnection connection ? connection : null;
    }

    /**
     * Answers a request that is not yet asynchronous. A long response that exceeds the budget becomes an error.
     *
     * @param written runs at least once, when the thread has written all that it can; that may be after this has returned
     */
    static void write(
            Response response,
            ResponseBudget budget,
            Dialect dialect,
            HttpServletRequest request,
            HttpServletResponse servlet,
            Runnable written)
            throws IOException {
        boolean goesOn = false;
        try {
            if (response.length() > SHORT_BYTES_MAX) {
                goesOn = writeLong(response, budget, dialect, request.startAsync(request, servlet), written);
            } else {
                write(response, servlet);
            }
        } finally {
            // The listener of an HTTP/2 stream that is reset may never be called.
            if (!goesOn || UnreadBodies.isHttp2(request)) {
                written.run();
            }
        }
    }

    /** Writes a short response. */
    static void write(Response response, HttpServletResponse servlet) throws IOException {
        start(response, servlet);
        OutputStream out = servlet.getOutputStream();
        for (byte[] part : response.parts()) {
            // Tomcat closes the connection on an empty write after a complete body.
            if (part.length > 0) {
                out.write(part, 0, part.length);
            }
        }
    }

    /** Sends a short response before the request body has arrived. */
    static void writeAhead(Response response, HttpServletResponse servlet) throws IOException {
        write(response, servlet);
        servlet.flushBuffer();
    }

    /** Answers an asynchronous request and completes it; otherwise as {@link #write}. */
    static void writeLater(Response response, ResponseBudget budget, Dialect dialect, AsyncContext async) {
        if (response.length() <= SHORT_BYTES_MAX) {
            writeNow(response, async);
        } else {
            writeLong(response, budget, dialect, async, () -> {});
        }
    }

    private static void writeNow(Response response, AsyncContext async) {
        try {
            write(response, (HttpServletResponse) async.getResponse());
        } catch (IOException e) {
            log.debug("response not sent", e);
        }
        async.complete();
    }

    /** Returns whether a listener goes on with it. */
    private static boolean writeLong(
            Response response, ResponseBudget budget, Dialect dialect, AsyncContext async, Runnable written) {
        ResponseBudget.Reservation memory = budget.take(response, Reader.of(async.getRequest()));
        if (memory == null) {
            String text = "responses in flight: " + budget.bytesMax() + " bytes (expected: fewer, try again later)";
            writeNow(dialect.error(ErrorCode.OVER_LIMIT, text), async);
            return false;
        }
        HttpServletResponse servlet = (HttpServletResponse) async.getResponse();
        try {
            start(response, servlet);
            ServletOutputStream out = servlet.getOutputStream();
            // Only the connection's write timeout, or the budget, ends a slow response.
            async.setTimeout(0);
            out.setWriteListener(new ResponseWriter(async, out, response, memory, written));
            return true;
        } catch (IOException e) {
            log.debug("response not sent", e);
            memory.release();
            async.complete();
            return false;
        }
    }

    @Override
    public void onWritePossible() throws IOException {
        try {
            writeWhileReady();
        } finally {
            written.run();
        }
    }

    private void writeWhileReady() throws IOException {
        while (out.isReady()) {
            while (part < parts.length && offset == parts[part].length) {
                part++;
                offset = 0;
            }
            if (part == parts.length) {
                // Tomcat would write what it still buffers at the completion, and block.
                out.flush();
                if (out.isReady()) {
                    end();
                }
                return;
            }
            if (direct != null && parts[part].length - offset > SHORT_BYTES_MAX) {
                out.flush();
                if (!out.isReady()) {
                    return;
                }
                int written = direct.write(parts[part], offset, parts[part].length - offset);
                offset += written;
                if (written > 0) {
                    continue;
                }
                // The socket is full. Tomcat buffers the next step and calls back when it has sent it.
            }
            int count = Math.min(STEP_BYTES, parts[part].length - offset);
            out.write(parts[part], offset, count);
            offset += count;
        }
    }

    @Override
    public void onError(Throwable problem) {
        log.debug("response not sent", problem);
        written.run();
        end();
    }

    private void end() {
        memory.release();
        async.complete();
    }

    private static void start(Response response, HttpServletResponse servlet) {
        servlet.setStatus(response.status());
        if (response.contentType() != null) {
            servlet.setContentType(response.contentType());
        }
        response.headers().forEach(servlet::setHeader);
        servlet.setContentLength(response.length());
    }
}

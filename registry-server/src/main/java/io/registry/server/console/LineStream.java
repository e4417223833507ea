package io.registry.server.console;

import io.registry.server.http.servlet.ResponseBudget;
import io.registry.server.http.servlet.UnreadBodies;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A response that stays open and carries lines. It queues nothing: a line that the socket cannot take is refused, and
 * Tomcat's write timeout ends a stream that is not read. Tomcat buffers the rest of one line, within a {@link
 * ResponseBudget}, so a slow stream is cut off when others need that memory.
 *
 * <p><b>Threading</b>: thread-safe; never waits for the network.
 */
public final class LineStream implements WriteListener, AsyncListener {
    static final String MEDIA_TYPE = "application/x-ndjson";

    private static final Logger LOG = LoggerFactory.getLogger(LineStream.class);

    /** Shorter lines need no budget: the number of streams bounds them. */
    private static final int SHORT_BYTES_MAX = 16 << 10;

    private final ReentrantLock lock = new ReentrantLock();
    private final AsyncContext async;
    private final ServletOutputStream out;
    private final ResponseBudget budget;
    private final CompletableFuture<LineStream> opened = new CompletableFuture<>();
    private final CompletableFuture<LineStream> ended = new CompletableFuture<>();
    private ResponseBudget.@Nullable Reservation memory;
    private boolean blocked;
    private boolean unflushed;
    private boolean closed;

    /** {@code budget} is shared by the streams of a node. */
    public LineStream(HttpServletRequest request, HttpServletResponse response, ResponseBudget budget)
            throws IOException {
        this.budget = budget;
        UnreadBodies.giveUpUnread(request, response);
        response.setContentType(MEDIA_TYPE);
        response.setHeader("Cache-Control", "no-store,no-transform");
        // Tells nginx to pass each line on.
        response.setHeader("X-Accel-Buffering", "no");
        out = response.getOutputStream();
        async = request.startAsync(request, response);
    }

    /** Runs {@code onOpen} when lines can be written, and {@code onEnd} once, even if the stream never opened. */
    public void start(Runnable onOpen, Runnable onEnd) {
        var unusedOpen = opened.thenRun(() -> runOrClose(onOpen));
        var unusedEnd = ended.thenRun(() -> runOrClose(onEnd));
        async.setTimeout(0);
        async.addListener(this);
        out.setWriteListener(this);
    }

    private void runOrClose(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.error("stream callback failed, closing the stream", e);
            close();
        }
    }

    /** Writes a line, which includes its line feed. Returns false if the stream is blocked or closed, or memory is short. */
    public boolean offer(byte[] line) {
        lock.lock();
        try {
            if (closed || !opened.isDone() || blocked) {
                return false;
            }
            if (line.length > SHORT_BYTES_MAX) {
                memory = budget.takeBuffer(line.length, async.getRequest());
                if (memory == null) {
                    return false;
                }
            }
            blocked = true;
            out.write(line);
            unflushed = true;
            if (flush()) {
                unblock();
            }
            return true;
        } catch (IOException | IllegalStateException e) {
            LOG.debug("stream not written, the caller has disconnected", e);
        } finally {
            lock.unlock();
        }
        close();
        return false;
    }

    /** Returns false if Tomcat still buffers bytes; it then calls {@link #onWritePossible} later. */
    private boolean flush() throws IOException {
        if (unflushed) {
            if (!out.isReady()) {
                return false;
            }
            unflushed = false;
            out.flush();
        }
        return out.isReady();
    }

    private void unblock() {
        blocked = false;
        if (memory != null) {
            memory.release();
            memory = null;
        }
    }

    void close() {
        if (end()) {
            complete();
        }
    }

    private void complete() {
        try {
            async.complete();
        } catch (IllegalStateException e) {
            LOG.debug("stream already ended by the container", e);
        }
    }

    /** Waits for a write in progress, because Tomcat reuses the response afterwards. Returns true the first time. */
    private boolean end() {
        lock.lock();
        try {
            closed = true;
            unblock();
        } finally {
            lock.unlock();
        }
        return ended.complete(this);
    }

    @Override
    public void onWritePossible() throws IOException {
        lock.lock();
        try {
            if (!closed && flush()) {
                unblock();
            }
        } finally {
            lock.unlock();
        }
        opened.complete(this);
    }

    @Override
    public void onError(Throwable problem) {
        LOG.debug("stream broken", problem);
        end();
        complete();
    }

    @Override
    public void onError(AsyncEvent event) {
        onError(event.getThrowable());
    }

    @Override
    public void onComplete(AsyncEvent event) {
        end();
    }

    @Override
    public void onTimeout(AsyncEvent event) {
        close();
    }

    @Override
    public void onStartAsync(AsyncEvent event) {}
}

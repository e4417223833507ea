package io.registry.server.http.servlet;

import io.registry.server.http.Dialect;
import io.registry.server.http.Response;
import io.registry.server.http.Route;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a body of a type that the dialect or the route reads, and discards any other. The buffer grows as bytes arrive, so a
 * large {@code Content-Length} alone costs little.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
final class RequestBody {

    private static final byte[] NOTHING = new byte[0];

    /** How much of an oversized body is drained, so that the sender sees the response instead of a reset. */
    private static final int THROWN_AWAY_BYTES_MAX = 32 * 1024 * 1024;

    /**
     * The initial buffer size in bytes. Most bodies are smaller. It is not taken from the budget, so that large bodies
     * cannot keep out heartbeats and logins.
     */
    private static final int FIRST_ROOM = 2_048;

    private static final int USUAL_BYTES_MAX = 64 * 1024;

    private final BodyBudget budget;
    private final int bytesMax;
    private final long announced;
    private boolean kept;
    private boolean tooLarge;
    private byte[] bytes = NOTHING;
    private int length;
    private int taken;

    /** Bytes received, including discarded ones. */
    private int count;

    private RequestBody(BodyBudget budget, int bytesMax, long announced, boolean kept) {
        this.bytesMax = bytesMax;
        this.budget = budget;
        this.announced = announced;
        this.kept = kept;
    }

    /** Returns a reader for the request's body, or null if it has none. An oversized body is discarded. */
    static @Nullable RequestBody of(
            HttpServletRequest request, Dialect dialect, @Nullable Route route, BodyBudget budget) {
        long announced = request.getContentLengthLong();
        if (!UnreadBodies.isAnnounced(request)) {
            return null;
        }
        RequestBody body =
                new RequestBody(budget, budget.bodyBytesMax(route), announced, isRead(request, dialect, route));
        if (announced > body.bytesMax) {
            body.throwAway();
        }
        return body;
    }

    /**
     * Reads once.
     *
     * @return whether the body is known to be complete
     * @throws TooLarge if the body exceeds even the limit for draining
     * @throws BodyBudget.Exhausted if the buffer cannot grow
     */
    boolean read(ServletInputStream in) throws IOException {
        if (count == announced) {
            return true;
        }
        if (length == bytes.length) {
            grow();
        }
        int more = in.read(bytes, length, bytes.length - length);
        if (more < 0) {
            return true;
        }
        count += more;
        if (count > bytesMax) {
            throwAway();
        }
        if (tooLarge && count > THROWN_AWAY_BYTES_MAX) {
            throw new TooLarge();
        }
        length = kept ? count : 0;
        return count == announced;
    }

    /**
     * Hands over the buffered bytes, none for a discarded body, and releases them. The number of threads bounds the usual
     * bodies while they are handled; a larger one stays in the budget for that time.
     */
    @Nullable
    Response handle(Function<byte[], @Nullable Response> handler) {
        byte[] whole = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
        bytes = NOTHING;
        if (whole.length <= USUAL_BYTES_MAX) {
            release();
        }
        try {
            return handler.apply(whole);
        } finally {
            release();
        }
    }

    /** Returns whether the announced or received length exceeds the limit. */
    boolean isTooLarge() {
        return tooLarge;
    }

    private void throwAway() {
        tooLarge = true;
        kept = false;
    }

    /** Returns the memory to the budget. Call after the last read. */
    void release() {
        budget.release(taken);
        taken = 0;
        // A long poll keeps its reader until it ends.
        bytes = NOTHING;
        length = 0;
    }

    private void grow() throws IOException {
        long wanted = Math.max(FIRST_ROOM, 2L * length);
        // Without a Content-Length, one extra byte detects an oversized body.
        int room = (int) Math.min(wanted, announced > 0 ? announced : bytesMax + 1L);
        if (room > FIRST_ROOM) {
            budget.take(room - taken, bytesMax);
            taken = room;
        }
        bytes = Arrays.copyOf(bytes, room);
    }

    /** Returns the content type for a message, or null if there is no body. */
    static @Nullable String type(HttpServletRequest request) {
        return UnreadBodies.isAnnounced(request)
                ? Objects.requireNonNullElse(request.getContentType(), "not named")
                : null;
    }

    static boolean isRead(HttpServletRequest request, Dialect dialect, @Nullable Route route) {
        for (String type : dialect.bodyTypes()) {
            if (is(request, type)) {
                return true;
            }
        }
        return route != null && route.operation().bodies().stream().anyMatch(body -> is(request, body.mediaType()));
    }

    static boolean is(HttpServletRequest request, String type) {
        String sent = request.getContentType();
        return sent != null && sent.trim().regionMatches(true, 0, type, 0, type.length());
    }

    /** The body exceeds the size limit. */
    static final class TooLarge extends IOException {
        private static final long serialVersionUID = 1L;
    }
}

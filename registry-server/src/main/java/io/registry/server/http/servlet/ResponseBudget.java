package io.registry.server.http.servlet;

import io.registry.server.http.Response;
import io.registry.server.net.SharedArrays;
import jakarta.servlet.ServletRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of responses in flight: their bodies, plus Tomcat's buffer for each connection. A shared array
 * counts once. A single response is always admitted, whatever its size. A reader may take any time, until another
 * response needs its memory.
 *
 * <p><b>Threading</b>: thread-safe; the lock guards all mutable fields.
 */
public final class ResponseBudget {

    /** How long a response is at least safe from being cut off. */
    static final Duration GRACE = Duration.ofSeconds(10);

    /**
     * Readers share this member's line, so they are also safe for as long as all their responses take at this rate.
     * Otherwise each of a crowd would be cut off before its end, try again, and cut off the next.
     */
    private static final long LINE_BYTES_PER_SECOND = 1 << 20;

    private record Size(int length, List<byte[]> parts, int bufferBytes) {}

    private final long bytesMax;
    private final LongAdder rejected;
    private final LongSupplier nanos;
    private final ReentrantLock lock = new ReentrantLock();

    /** The oldest comes first. */
    private final Set<Reservation> reservations = new LinkedHashSet<>();

    private final SharedArrays bodies = new SharedArrays();
    private int answers;
    private long bufferBytes;

    /** The lengths of the admitted responses. */
    private long lineBytes;

    /** {@code rejected} counts the responses that are refused or cut off; {@code nanos} is a monotonic clock. */
    public ResponseBudget(long bytesMax, LongAdder rejected, LongSupplier nanos) {
        this.bytesMax = bytesMax;
        this.rejected = rejected;
        this.nanos = nanos;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Reserves memory for a response, or returns null and changes nothing. */
    @Nullable
    Reservation take(Response response, Reader reader) {
        int length = response.length();
        return take(new Size(length, List.of(response.parts()), Math.min(length, ResponseWriter.STEP_BYTES)), reader);
    }

    /** Reserves memory for bytes that Tomcat will copy and buffer, or returns null and changes nothing. */
    public @Nullable Reservation takeBuffer(int length, ServletRequest request) {
        return take(new Size(length, List.of(), length), Reader.of(request));
    }

    private @Nullable Reservation take(Size response, Reader reader) {
        lock.lock();
        try {
            long now = nanos.getAsLong();
            add(response);
            if (!fits() && !makeRoom(now)) {
                remove(response);
                rejected.increment();
                return null;
            }
            Reservation reservation = new Reservation(response, reader, now);
            reservations.add(reservation);
            lineBytes += response.length();
            return reservation;
        } finally {
            lock.unlock();
        }
    }

    private boolean fits() {
        return answers == 1 || bodies.bytes() + bufferBytes <= bytesMax;
    }

    /** Cuts off the oldest readers if that is enough, and only those whose memory is needed. */
    private boolean makeRoom(long now) {
        long graceNanos = Math.max(GRACE.toNanos(), TimeUnit.SECONDS.toNanos(lineBytes / LINE_BYTES_PER_SECOND));
        Deque<Reservation> slow = new ArrayDeque<>();
        for (Reservation oldest : reservations) {
            if (fits() || now - oldest.sinceNanos < graceNanos) {
                break;
            }
            remove(oldest.response);
            slow.push(oldest);
        }
        boolean enough = fits();
        for (Reservation each : slow) {
            add(each.response);
            if (enough && !fits()) {
                each.release();
                each.reader.cutOff();
                rejected.increment();
            }
        }
        return enough;
    }

    private void add(Size response) {
        answers++;
        bufferBytes += response.bufferBytes();
        bodies.add(response.parts());
    }

    private void remove(Size response) {
        answers--;
        bufferBytes -= response.bufferBytes();
        bodies.remove(response.parts());
    }

    /** The memory of one response. */
    public final class Reservation {

        private final Size response;
        private final Reader reader;
        private final long sinceNanos;

        private Reservation(Size response, Reader reader, long sinceNanos) {
            this.response = response;
            this.reader = reader;
            this.sinceNanos = sinceNanos;
        }

        /** Idempotent. The reader is not cut off afterwards, so its connection may serve another request. */
        public void release() {
            lock.lock();
            try {
                if (reservations.remove(this)) {
                    remove(response);
                    lineBytes -= response.length();
                }
            } finally {
                lock.unlock();
            }
        }
    }
}

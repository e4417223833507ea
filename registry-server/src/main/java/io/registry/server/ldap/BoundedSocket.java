package io.registry.server.ldap;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A socket with one deadline and one size limit for all that it reads. The JDK's LDAP provider times each reply by itself,
 * the handshake of StartTLS not at all, and reads replies of any size.
 */
final class BoundedSocket extends Socket {

    private static final int MEGABYTES_MAX = 1;

    private final Duration timeout;
    private final LongSupplier nanos;
    private volatile long deadline;
    private volatile boolean started;
    private final AtomicLong bytesLeft = new AtomicLong(MEGABYTES_MAX << 20);

    BoundedSocket(Duration timeout, LongSupplier nanos) {
        this.timeout = timeout;
        this.nanos = nanos;
    }

    /** Connects. The time counts from here. */
    void connectTo(String host, int port) throws IOException {
        deadline = nanos.getAsLong() + timeout.toNanos();
        started = true;
        setTcpNoDelay(true);
        connect(new InetSocketAddress(host, port), millisLeft());
    }

    /** Returns the bound that was exceeded, or null. */
    @Nullable
    String exceeded() {
        if (bytesLeft.get() < 0) {
            return "a response of more than " + MEGABYTES_MAX + " MB";
        }
        return started && nanos.getAsLong() - deadline >= 0 ? "timed out after " + timeout.toMillis() + " ms" : null;
    }

    /** Rounds up, so that a read never times out before the deadline. */
    private int millisLeft() throws IOException {
        String exceeded = exceeded();
        if (exceeded != null) {
            throw new IOException(exceeded);
        }
        return (int) Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadline - nanos.getAsLong())) + 1;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(super.getInputStream()) {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                setSoTimeout(millisLeft());
                int count = in.read(bytes, offset, length);
                bytesLeft.addAndGet(-Math.max(0, count));
                return count;
            }
        };
    }
}

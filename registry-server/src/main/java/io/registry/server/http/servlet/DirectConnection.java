package io.registry.server.http.servlet;

import jakarta.servlet.ServletConnection;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A plain-text HTTP/1.1 connection whose socket accepts body bytes directly. Tomcat's non-blocking output either
 * makes a system call for every 8 KB or copies the body into new buffers, and a larger socket buffer would cost
 * memory on every idle connection. Tomcat's own byte counters do not include bytes written here.
 *
 * <p><b>Threading</b>: write only inside a write listener's callback, where Tomcat holds the socket's lock.
 */
final class DirectConnection extends PortConnection {

    /** The JDK copies each write into a direct buffer of this size, which it caches per thread. */
    private static final int WRITE_BYTES_MAX = 128 * 1024;

    DirectConnection(ServletConnection connection, Runnable markMember, PortSocket socket) {
        super(connection, markMember, socket);
    }

    /**
     * Writes without blocking. The response must be flushed, and neither chunked nor compressed.
     *
     * @return the number of bytes written; 0 if the socket is full or Tomcat still buffers earlier bytes
     */
    int write(byte[] bytes, int offset, int length) throws IOException {
        if (socket.hasDataToWrite()) {
            return 0;
        }
        int written = socket.getSocket().write(ByteBuffer.wrap(bytes, offset, Math.min(length, WRITE_BYTES_MAX)));
        if (written > 0) {
            // Restarts the write timeout.
            socket.updateLastWrite();
        }
        return written;
    }
}

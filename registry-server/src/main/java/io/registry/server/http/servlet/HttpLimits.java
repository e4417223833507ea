package io.registry.server.http.servlet;

/**
 * Divides the connections and the memory of the HTTP port. Long polls and change streams stay open by design, so they
 * get only a part; the rest is for connections that can be evicted.
 *
 * @param connections the limit for clients; other members do not count
 * @param bytes the memory for the buffers of these connections and of their open requests
 */
public record HttpLimits(int connections, long bytes, boolean tls) {

    /** What Tomcat keeps for a connection, as measured. */
    private static final int PLAIN_BYTES = 20 * 1024;

    private static final int TLS_BYTES = 80 * 1024;

    /** What Tomcat keeps in addition for an open request, as measured. */
    private static final int REQUEST_BYTES = 64 * 1024;

    private static final int STREAMS_MAX = 1_000;

    int bytesOf(boolean withRequest) {
        return (tls ? TLS_BYTES : PLAIN_BYTES) + (withRequest ? REQUEST_BYTES : 0);
    }

    /** Returns how many connections fit if each has an open request. */
    public int requests() {
        return (int) Math.min(connections, bytes / bytesOf(true));
    }

    /** Returns how many of the open requests may be long polls. */
    public int polls() {
        return (int) (requests() * 3L / 4);
    }

    public int streams() {
        return Math.max(1, Math.min(STREAMS_MAX, requests() / 8));
    }
}

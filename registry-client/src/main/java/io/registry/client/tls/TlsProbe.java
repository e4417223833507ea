package io.registry.client.tls;

import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Keeps secrets from an HTTP port that requires TLS. Such a port rejects a plain request only after it has crossed the
 * network. So a secret goes to a plain port only if that port has answered the latest call, if need be an anonymous one,
 * for which any status will do. gRPC needs no probe, because each connection begins with an anonymous check.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class TlsProbe {

    /**
     * An HTTP port.
     *
     * @param url the server's URL, the same for all calls
     * @param address null if the caller does not choose one
     */
    public record Port(String url, @Nullable InetAddress address) {

        public boolean isPlain() {
            return url.startsWith("http:");
        }
    }

    private volatile @Nullable Port answering;

    /** Returns whether a call would go unencrypted to a port that is not known to take it. */
    public boolean isDue(Port port) {
        return port.isPlain() && !port.equals(answering);
    }

    /** Notes the response to any call. Returns false if it says that the port requires TLS. */
    public boolean answered(Port port, int status, byte[] body) {
        boolean taken = status != HttpURLConnection.HTTP_BAD_REQUEST
                || TlsMistakes.ofResponse(status, new String(body, StandardCharsets.UTF_8))
                        .isEmpty();
        answering = taken ? port : null;
        return taken;
    }

    /** Notes a failed call: the server may return with other settings. */
    public void failed() {
        answering = null;
    }
}

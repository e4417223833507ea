package io.registry.server.net;

import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator why connections fail that begin with a header of the PROXY protocol. Thread-safe. */
public final class ProxyHeaders {

    private static final Logger LOG = LoggerFactory.getLogger(ProxyHeaders.class);

    private static final byte[] VERSION_1 = "PROXY ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] VERSION_2 = "\r\n\r\n\0\r\nQUIT\n".getBytes(StandardCharsets.US_ASCII);

    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);

    /** Looks at a connection's first bytes without consuming them. A proxy must send its header in one piece. */
    public void inspect(ByteBuffer first, SocketAddress local, SocketAddress remote) {
        if ((startsWith(first, VERSION_1) || startsWith(first, VERSION_2)) && log.tryAcquire()) {
            LOG.warn(
                    "a connection fails because it begins with a PROXY protocol header, which this server does not"
                            + " read. Turn it off in the proxy (HAProxy: send-proxy, send-proxy-v2; nginx:"
                            + " proxy_protocol), and list the proxy in registry.access.trusted-proxies: local={} remote={}",
                    local,
                    remote);
        }
    }

    private static boolean startsWith(ByteBuffer bytes, byte[] prefix) {
        return bytes.remaining() >= prefix.length
                && bytes.slice(bytes.position(), prefix.length).equals(ByteBuffer.wrap(prefix));
    }
}

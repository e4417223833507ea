package io.registry.server.http.servlet;

import io.registry.server.net.NativeTls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SecureNioChannel;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.apache.tomcat.util.net.openssl.ciphers.Cipher;
import org.apache.tomcat.util.net.openssl.ciphers.Group;
import org.apache.tomcat.util.net.openssl.ciphers.SignatureScheme;
import org.jspecify.annotations.Nullable;

/**
 * An HTTPS connection whose engine comes from {@link NativeTls}, or from Tomcat if that has none.
 *
 * <p><b>Threading</b>: as Tomcat's.
 */
final class NativeTlsChannel extends SecureNioChannel {

    /** The longest record of TLS 1.3. The engine wants room for a whole encrypted record before it decrypts one. */
    private static final int RECORD_BYTES_MAX = 16_384 + 256;

    /** The key exchanges that the engine is set up for. The JDK also has others. */
    private static final Set<Group> GROUPS = Set.of(Group.x25519, Group.secp256r1, Group.secp384r1, Group.secp521r1);

    private final NativeTls tls;
    private boolean isNative;

    NativeTlsChannel(SocketBufferHandler buffers, NioEndpoint endpoint, NativeTls tls) {
        super(buffers, endpoint);
        this.tls = tls;
    }

    @Override
    protected void createSSLEngine(
            String host,
            List<Cipher> ciphers,
            List<String> applicationProtocols,
            List<String> protocols,
            @Nullable List<Group> groups,
            List<SignatureScheme> signatures) {
        sslEngine = groups == null || Collections.disjoint(GROUPS, groups) ? null : tls.newEngine(protocols);
        isNative = sslEngine != null;
        if (isNative) {
            getBufHandler().expand(RECORD_BYTES_MAX);
        } else {
            super.createSSLEngine(host, ciphers, applicationProtocols, protocols, groups, signatures);
        }
    }

    /**
     * Returns the data of one record. Tomcat would go on to a {@code close_notify} behind the request, after which this
     * engine sends no response. It would also loop without end over a record that is too long.
     */
    @Override
    public int read(ByteBuffer to) throws IOException {
        if (!isNative || !handshakeComplete || closing || closed) {
            return super.read(to);
        }
        while (true) {
            SSLEngineResult result = sslEngine.unwrap(netInBuffer.flip(), to);
            netInBuffer.compact();
            if (result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && getOutboundRemaining() == 0) {
                handshakeWrap(true);
            }
            if (result.bytesProduced() > 0) {
                return result.bytesProduced();
            } else if (result.getStatus() == Status.CLOSED) {
                return -1;
            } else if (result.getStatus() == Status.BUFFER_UNDERFLOW && netInBuffer.hasRemaining()) {
                int received = sc.read(netInBuffer);
                if (received <= 0) {
                    return received;
                }
            } else if (result.bytesConsumed() == 0) {
                throw new SSLException("malformed or oversized TLS record");
            }
        }
    }

    @Override
    public void close(boolean force) throws IOException {
        try {
            super.close(force);
        } finally {
            if (closed) {
                NativeTls.free(sslEngine);
            }
        }
    }
}

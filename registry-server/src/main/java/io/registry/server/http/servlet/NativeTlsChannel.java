package io.registry.server.http.servlet;

import io.registry.server.net.NativeTls;
import java.io.IOException;
import java.util.List;
import org.apache.tomcat.util.buf.ByteBufferUtils;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SecureNioChannel;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.apache.tomcat.util.net.openssl.ciphers.Cipher;
import org.apache.tomcat.util.net.openssl.ciphers.Group;
import org.apache.tomcat.util.net.openssl.ciphers.SignatureScheme;

/**
 * An HTTPS connection whose engine comes from {@link NativeTls}, or from Tomcat if that has none.
 *
 * <p><b>Threading</b>: as Tomcat's.
 */
final class NativeTlsChannel extends SecureNioChannel {

    /**
     * More than the longest record that the engine accepts. It wants room for a whole encrypted record before it
     * decrypts one, and Tomcat garbles a request whose buffer it has to expand for that.
     */
    private static final int RECORD_BYTES_MAX = 16_384 + 2_048;

    private static final int RECORD_HEADER_BYTES = 5;

    private final NativeTls tls;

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
            List<Group> groups,
            List<SignatureScheme> signatures) {
        sslEngine = tls.newEngine(protocols);
        if (sslEngine == null) {
            super.createSSLEngine(host, ciphers, applicationProtocols, protocols, groups, signatures);
        } else {
            getBufHandler().expand(RECORD_BYTES_MAX);
            // Otherwise Tomcat would wait for the rest of a record that has no room to arrive.
            netInBuffer = ByteBufferUtils.expand(netInBuffer, RECORD_HEADER_BYTES + RECORD_BYTES_MAX);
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

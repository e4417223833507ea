package io.registry.server.net;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between members on blocking sockets. Replacing the certificate does not affect open connections.
 *
 * <p><b>Threading</b>: any thread. {@link #accepted} and {@link #called} block; close the socket to abort them.
 */
public final class SocketTls {

    /**
     * A connection's streams. Close the underlying socket instead of these: sending the TLS close notification could
     * block, and frame MACs already detect missing data.
     */
    public record Streams(InputStream in, OutputStream out) {

        public static Streams of(Socket socket) throws IOException {
            return new Streams(socket.getInputStream(), socket.getOutputStream());
        }
    }

    private final ConnectionKinds kinds;
    private final boolean calls;
    private volatile @Nullable SSLSocketFactory sockets;

    /**
     * TLS connections fail until {@link #use} supplies certificates.
     *
     * @param required whether to reject plain-text connections
     * @param calls whether outgoing connections use TLS
     */
    public SocketTls(boolean required, boolean calls) {
        this.kinds = new ConnectionKinds(required);
        this.calls = calls;
    }

    /**
     * Sets the certificates for new connections.
     *
     * @param members the authorities that sign member certificates
     * @throws SSLException if they are unusable; the previous ones stay in effect
     */
    public void use(KeyManagerFactory keys, TrustManagerFactory members) throws SSLException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), members.getTrustManagers(), null);
            sockets = context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new SSLException(e);
        }
    }

    /** Returns the counters {@code tls}, {@code plain} and {@code refused}. */
    public Map<String, LongAdder> connections() {
        return kinds.counts();
    }

    /**
     * Detects TLS on an incoming connection and completes the handshake.
     *
     * @throws IOException if the connection is rejected; no application data was sent
     */
    public Streams accepted(Socket socket) throws IOException {
        int first = socket.getInputStream().read();
        if (first < 0) {
            // A port probe sends no bytes; it counts neither as TLS nor as plain text.
            throw new EOFException("ended before its first byte");
        }
        SSLSocketFactory factory = sockets;
        if (first == ConnectionKinds.TLS_HANDSHAKE && factory != null) {
            kinds.encrypted(true);
            SSLSocket encrypted = (SSLSocket)
                    factory.createSocket(socket, new ByteArrayInputStream(new byte[] {(byte) first}), false);
            encrypted.setNeedClientAuth(true);
            try {
                encrypted.startHandshake();
            } catch (SSLException e) {
                awaitEnd(socket, e);
                throw e;
            }
            return Streams.of(encrypted);
        }
        if (!kinds.takesPlain()) {
            throw new IOException("without TLS (expected: TLS, with registry.tls.cluster=required here)");
        }
        PushbackInputStream whole = new PushbackInputStream(socket.getInputStream(), 1);
        whole.unread(first);
        return new Streams(whole, socket.getOutputStream());
    }

    /** Closing at once would fail the caller's next write, and it would never read the alert that says why. */
    private static void awaitEnd(Socket socket, SSLException refusal) {
        try {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            refusal.addSuppressed(e);
        }
    }

    /**
     * Starts TLS on an outgoing connection, if enabled.
     *
     * @param host the configured name, which the peer's certificate must match
     * @throws IOException if the peer does not use TLS or its certificate is rejected
     */
    public Streams called(Socket socket, String host) throws IOException {
        if (!calls) {
            return Streams.of(socket);
        }
        SSLSocketFactory factory = sockets;
        if (factory == null) {
            throw new IllegalStateException(
                    "no certificate to call members with (expected: one before the first call)");
        }
        SSLSocket encrypted = (SSLSocket) factory.createSocket(socket, host, socket.getPort(), false);
        SSLParameters parameters = encrypted.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        encrypted.setSSLParameters(parameters);
        try {
            encrypted.startHandshake();
        } catch (SSLException e) {
            throw new SSLException(
                    e.getMessage() + " (expected: a member that speaks TLS, with a certificate for " + host + ")", e);
        }
        return Streams.of(encrypted);
    }
}

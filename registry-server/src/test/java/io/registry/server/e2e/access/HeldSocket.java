package io.registry.server.e2e.access;

import io.registry.server.testkit.AnyCertificate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.SSLSocket;

/** Holds back what is written after the TLS handshake, so that the server finds several records in one read. */
final class HeldSocket extends Socket {

    /** Less than the server's deadline for a request, which would end any connection. */
    private static final int READ_MILLIS_MAX = 8_000;

    private boolean holding;

    private final ByteArrayOutputStream held = new ByteArrayOutputStream() {
        @Override
        public void flush() throws IOException {
            if (!holding) {
                release();
            }
        }
    };

    HeldSocket(int port) throws IOException {
        super(InetAddress.getLoopbackAddress(), port);
        setSoTimeout(READ_MILLIS_MAX);
    }

    SSLSocket shakeHands() throws IOException {
        SSLSocket tls = (SSLSocket)
                AnyCertificate.context().getSocketFactory().createSocket(this, "localhost", getPort(), true);
        tls.startHandshake();
        holding = true;
        return tls;
    }

    void release() throws IOException {
        held.writeTo(super.getOutputStream());
        held.reset();
    }

    @Override
    public OutputStream getOutputStream() {
        return held;
    }

    @Override
    public void shutdownOutput() {
        // The held records have yet to be sent.
    }
}

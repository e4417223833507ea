package io.registry.server.raft.port;

import io.registry.server.net.FrameMac;
import io.registry.server.net.PeerSecret;
import io.registry.server.net.SocketTls;
import io.registry.server.net.SocketTls.Streams;
import io.registry.server.raft.port.InterruptibleSocket.Step;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An authenticated connection between two members. Both sides first prove that they know the cluster secret, without
 * sending it. A MAC on each frame then prevents injection, tampering, replay and reordering. Frames are encrypted only
 * with TLS.
 *
 * <p>A frame consists of length, kind, content and MAC. Numbers are big-endian.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
public final class RaftPortSocket implements Closeable {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Frame(int kind, byte[] content) {}

    /**
     * A Raft port has answered, but it and the caller do not accept each other's secret, certificate or version. Nothing
     * proves that a member has said so.
     */
    static final class HandshakeRefused extends IOException {

        private static final long serialVersionUID = 1L;

        HandshakeRefused(@Nullable String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The connection was made, and a step on it has taken too long. */
    static final class Overdue extends SocketTimeoutException {

        private static final long serialVersionUID = 1L;

        private Overdue(String message) {
            super(message);
        }
    }

    /** Holds a batch that ends with the largest entry. Members that know only small entries accept 8 MB. */
    public static final int FRAME_BYTES_MAX = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(RaftPortSocket.class);

    private static final byte[] MAGIC = "registry-raft-1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int CONNECT_MILLIS = 1_000;

    /** Covers the whole handshake, not each read. */
    private static final int HANDSHAKE_MILLIS = 3_000;

    private static final String NO_HANDSHAKE = "no handshake";

    private static final String OTHER_SECRET = "the other side does not know the secret of this cluster (expected: the"
            + " same registry.cluster.name and registry.cluster.secret on every member)";

    /** Enough for the largest frame on a slow network. */
    private static final int SEND_MILLIS = 30_000;

    /** The two sides take turns, so the system's buffer is empty before each frame, and takes this much at once. */
    private static final int BUFFERED_BYTES_MAX = 8 << 10;

    private static final String CALLER = "caller";
    private static final String CALLED = "called";

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final FrameMac sending;
    private final FrameMac receiving;

    private RaftPortSocket(Socket socket, Streams streams, byte[] sendKey, byte[] receiveKey) {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(streams.in(), 1 << 16));
        this.out = new DataOutputStream(new BufferedOutputStream(streams.out(), 1 << 16));
        this.sending = new FrameMac(sendKey);
        this.receiving = new FrameMac(receiveKey);
    }

    /**
     * Connects to a member and authenticates it.
     *
     * @param address resolved, and with the host name that a certificate must match
     * @param tls null for plain text
     */
    public static RaftPortSocket connect(InetSocketAddress address, PeerSecret secret, @Nullable SocketTls tls)
            throws IOException {
        String host = address.getHostString();
        Socket socket = new Socket();
        try {
            return new InterruptibleSocket(socket).run(() -> {
                socket.connect(address, CONNECT_MILLIS);
                return withTimeout(
                        socket,
                        HANDSHAKE_MILLIS,
                        NO_HANDSHAKE,
                        () -> handshake(
                                socket, tls == null ? Streams.of(socket) : tls.called(socket, host), secret, true));
            });
        } catch (SSLException e) {
            socket.close();
            throw isAboutACertificate(e) ? new HandshakeRefused(e.getMessage(), e) : e;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** A connection that merely ends is no refusal: a proxy accepts and ends it while its member is down. */
    private static boolean isAboutACertificate(SSLException failure) {
        Throwable root = Refusal.root(failure);
        return root instanceof GeneralSecurityException || root instanceof SSLHandshakeException;
    }

    /** Authenticates an incoming connection. */
    public static RaftPortSocket accept(Socket socket, PeerSecret secret, @Nullable SocketTls tls) throws IOException {
        return withTimeout(
                socket,
                HANDSHAKE_MILLIS,
                NO_HANDSHAKE,
                () -> handshake(socket, tls == null ? Streams.of(socket) : tls.accepted(socket), secret, false));
    }

    /**
     * Runs a blocking step and closes the socket on timeout. A read timeout covers neither a trickled handshake nor a
     * write to a vanished member, which TCP would retry for minutes.
     */
    private static <T> T withTimeout(Socket socket, int millis, String what, Step<T> step) throws IOException {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        var unused = finished.orTimeout(millis, TimeUnit.MILLISECONDS).exceptionally(late -> {
            end(socket);
            return null;
        });
        try {
            T made = step.take();
            if (finished.complete(null)) {
                return made;
            }
        } catch (IOException e) {
            if (finished.complete(null)) {
                throw e;
            }
        }
        throw new Overdue(what + " within " + millis + " ms");
    }

    private static void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("failed to close a socket", e);
        }
    }

    private static RaftPortSocket handshake(Socket socket, Streams streams, PeerSecret secret, boolean calling)
            throws IOException {
        socket.setTcpNoDelay(true);
        byte[] mine = PeerSecret.nonce();
        if (calling) {
            write(streams, MAGIC, mine);
        }
        if (!Arrays.equals(read(streams, MAGIC.length), MAGIC)) {
            throw new IOException("not a member's port, or a member's of another version");
        }
        byte[] theirs = read(streams, PeerSecret.NONCE_BYTES);
        if (!calling) {
            // Send nothing before the caller's magic number, so that a port scan learns nothing.
            write(streams, MAGIC, mine);
        }
        byte[] caller = calling ? mine : theirs;
        byte[] called = calling ? theirs : mine;
        // The caller authenticates first, so that it gets no proof from which to guess the secret offline.
        PeerSecret shared = calling ? prove(streams, secret, caller, called) : admit(streams, secret, caller, called);
        return new RaftPortSocket(
                socket,
                streams,
                shared.proof("key of the " + (calling ? CALLER : CALLED), caller, called),
                shared.proof("key of the " + (calling ? CALLED : CALLER), caller, called));
    }

    /** The caller's half. A callee refuses a proof by closing the connection. */
    private static PeerSecret prove(Streams streams, PeerSecret secret, byte[] caller, byte[] called)
            throws IOException {
        write(streams, secret.proof(CALLER, caller, called));
        byte[] proof = streams.in().readNBytes(PeerSecret.PROOF_BYTES);
        if (!PeerSecret.same(proof, secret.proof(CALLED, caller, called))) {
            throw new HandshakeRefused(OTHER_SECRET, null);
        }
        return secret;
    }

    /** The callee's half. Returns the secret that the caller has proved. */
    private static PeerSecret admit(Streams streams, PeerSecret secret, byte[] caller, byte[] called)
            throws IOException {
        PeerSecret proved = secret.provedBy(
                        read(streams, PeerSecret.PROOF_BYTES), each -> each.proof(CALLER, caller, called))
                .orElseThrow(() -> new IOException(OTHER_SECRET));
        write(streams, proved.proof(CALLED, caller, called));
        return proved;
    }

    private static void write(Streams streams, byte[]... parts) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        streams.out().write(all.toByteArray());
    }

    private static byte[] read(Streams streams, int length) throws IOException {
        byte[] bytes = streams.in().readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the other side has closed the connection during the handshake");
        }
        return bytes;
    }

    public void send(Frame frame) throws IOException {
        if (frame.content().length > FRAME_BYTES_MAX) {
            throw new IOException(
                    "frame: " + frame.content().length + " bytes (expected: at most " + FRAME_BYTES_MAX + ")");
        }
        Step<Frame> write = () -> {
            out.writeInt(frame.content().length);
            out.writeByte(frame.kind());
            out.write(frame.content());
            out.write(sending.next(frame.kind(), frame.content()));
            out.flush();
            return frame;
        };
        var unused = frame.content().length <= BUFFERED_BYTES_MAX
                ? write.take()
                : withTimeout(socket, SEND_MILLIS, "frame not sent", write);
    }

    /** Sends a request and returns the response. An interrupt ends the wait, and closes the connection. */
    Frame exchange(Frame request, int millis) throws IOException {
        return new InterruptibleSocket(socket).run(() -> {
            send(request);
            return receive(millis);
        });
    }

    /** {@code millis} is the read timeout. */
    public Frame receive(int millis) throws IOException {
        socket.setSoTimeout(millis);
        int length = in.readInt();
        if (length < 0 || length > FRAME_BYTES_MAX) {
            throw new IOException("frame: " + length + " bytes (expected: 0.." + FRAME_BYTES_MAX + ")");
        }
        int kind = in.readUnsignedByte();
        byte[] content = in.readNBytes(length);
        byte[] mac = in.readNBytes(FrameMac.BYTES);
        if (content.length < length || !PeerSecret.same(mac, receiving.next(kind, content))) {
            throw new IOException("frame: cut off or changed on its way");
        }
        return new Frame(kind, content);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

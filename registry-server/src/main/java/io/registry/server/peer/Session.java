package io.registry.server.peer;

import io.registry.distro.model.NodeId;
import io.registry.server.net.FrameMac;
import io.registry.server.net.PeerSecret;
import java.util.Arrays;

/** The result of a handshake: the peer's identity and the keys that authenticate frames. Not thread-safe. */
final class Session {

    static final int MESSAGE = 1;

    static final int CALL = 2;

    static final int ANSWER = 3;

    /** The header is the frame's kind: {@link #MESSAGE}, {@link #CALL} or {@link #ANSWER}. */
    static final int HEAD_BYTES = 1;

    /** The overhead per frame. */
    static final int EXTRA_BYTES = HEAD_BYTES + FrameMac.BYTES;

    private final NodeId peer;
    private final long incarnation;
    private final int version;
    private final FrameMac sending;
    private final FrameMac receiving;

    Session(NodeId peer, long incarnation, int version, byte[] sendKey, byte[] receiveKey) {
        this.peer = peer;
        this.incarnation = incarnation;
        this.version = version;
        this.sending = new FrameMac(sendKey);
        this.receiving = new FrameMac(receiveKey);
    }

    NodeId peer() {
        return peer;
    }

    long incarnation() {
        return incarnation;
    }

    int version() {
        return version;
    }

    /** Fills in the header and MAC of the next outgoing frame, which must have room for both. */
    byte[] seal(int kind, byte[] frame) {
        frame[0] = (byte) kind;
        int length = frame.length - EXTRA_BYTES;
        byte[] seal = sending.next(kind, frame, HEAD_BYTES, length);
        System.arraycopy(seal, 0, frame, HEAD_BYTES + length, FrameMac.BYTES);
        return frame;
    }

    /**
     * Verifies the next incoming frame.
     *
     * @return its kind; the content lies between header and MAC
     * @throws RefusedException if the frame is truncated or its MAC is wrong
     */
    int open(byte[] frame) throws RefusedException {
        int length = frame.length - EXTRA_BYTES;
        if (length < 0) {
            throw new RefusedException("frame: " + frame.length + " bytes (expected: at least " + EXTRA_BYTES + ")");
        }
        int kind = frame[0] & 0xff;
        byte[] seal = Arrays.copyOfRange(frame, frame.length - FrameMac.BYTES, frame.length);
        if (!PeerSecret.same(seal, receiving.next(kind, frame, HEAD_BYTES, length))) {
            throw new RefusedException("frame: changed on its way, or one is missing before it");
        }
        return kind;
    }
}

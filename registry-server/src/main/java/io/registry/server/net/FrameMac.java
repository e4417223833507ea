package io.registry.server.net;

import java.nio.ByteBuffer;
import javax.crypto.Mac;

/**
 * Authenticates the frames of one direction of a connection. The MAC covers a frame counter that each side keeps, so it
 * detects inserted, modified, replayed, dropped and reordered frames. Not thread-safe.
 */
public final class FrameMac {

    public static final int BYTES = 32;

    private final Mac mac;
    private final ByteBuffer head = ByteBuffer.allocate(Long.BYTES + 1);
    private long sequence;

    public FrameMac(byte[] key) {
        this.mac = Hmac.sha256(key);
    }

    /** Returns the next frame's MAC and advances the counter. */
    public byte[] next(int kind, byte[] content) {
        return next(kind, content, 0, content.length);
    }

    public byte[] next(int kind, byte[] bytes, int from, int length) {
        head.clear();
        mac.update(head.putLong(sequence++).put((byte) kind).array());
        mac.update(bytes, from, length);
        return mac.doFinal();
    }
}

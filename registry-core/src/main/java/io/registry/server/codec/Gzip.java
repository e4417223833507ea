package io.registry.server.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Writes the two ends of a gzip member (RFC 1952) whose middle is already deflated. The bytes of the ends are stored
 * without compression. It must be one member, because some clients stop reading after the first.
 */
public final class Gzip {

    /** Deflate, without a name or a time. */
    private static final byte[] HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, -1};

    private static final int BLOCK_BYTES_MAX = 0xffff;
    private static final int BLOCK_HEADER_BYTES = 5;

    private Gzip() {}

    /** Returns the header and the first bytes of the content. */
    public static byte[] begin(byte[] first) {
        return store(allocate(first, HEADER.length).put(HEADER), first, false).array();
    }

    /** Returns the last bytes of the content and the trailer; {@code before} covers all earlier content. */
    public static byte[] end(Checksum before, byte[] last) {
        Checksum all = before.followedBy(Checksum.of(last));
        return store(allocate(last, 2 * Integer.BYTES), last, true)
                .putInt(all.crc())
                .putInt((int) all.length())
                .array();
    }

    private static ByteBuffer allocate(byte[] content, int more) {
        return ByteBuffer.allocate(content.length + BLOCK_HEADER_BYTES * blocks(content) + more)
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int blocks(byte[] content) {
        return content.length / BLOCK_BYTES_MAX + 1;
    }

    private static ByteBuffer store(ByteBuffer target, byte[] content, boolean ends) {
        int blocks = blocks(content);
        for (int block = 0; block < blocks; block++) {
            int offset = block * BLOCK_BYTES_MAX;
            int length = Math.min(BLOCK_BYTES_MAX, content.length - offset);
            target.put((byte) (ends && block == blocks - 1 ? 1 : 0))
                    .putShort((short) length)
                    .putShort((short) ~length)
                    .put(content, offset, length);
        }
        return target;
    }
}

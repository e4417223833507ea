package io.registry.server.codec;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.Deflater;

/**
 * Bytes that are compressed once, and then sent in the middle of many different messages.
 *
 * <p><b>Threading</b>: immutable.
 */
public final class Deflated {

    /** Fewer bytes travel in one packet anyway. */
    public static final int PLAIN_BYTES_MIN = 1_024;

    /** Random bytes are the slowest to compress, so the gain is checked after each step. */
    private static final int STEP_BYTES = 64 * 1_024;

    private final byte[] blocks;
    private final Checksum plain;

    private Deflated(byte[] blocks, Checksum plain) {
        this.blocks = blocks;
        this.plain = plain;
    }

    /** Compresses bytes, unless that saves less than half of them. */
    public static Optional<Deflated> of(byte[] bytes) {
        byte[] blocks = new byte[bytes.length / 2];
        int length = 0;
        Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
        try {
            for (int from = 0; from < bytes.length; from += STEP_BYTES) {
                int to = Math.min(bytes.length, from + STEP_BYTES);
                deflater.setInput(bytes, from, to - from);
                // The flush ends the blocks on a byte, where others can follow.
                length += deflater.deflate(blocks, length, to / 2 - length, Deflater.SYNC_FLUSH);
                if (length == to / 2) {
                    return Optional.empty();
                }
            }
        } finally {
            deflater.end();
        }
        return Optional.of(new Deflated(Arrays.copyOf(blocks, length), Checksum.of(bytes)));
    }

    /** Returns the three parts of a gzip member that has these bytes between others. The second part is shared. */
    public List<byte[]> gzipBetween(byte[] before, byte[] after) {
        return List.of(Gzip.begin(before), blocks, Gzip.end(Checksum.of(before).followedBy(plain), after));
    }
}

package io.registry.server.audit;

import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.MessageReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes entries ({@code flight.proto}) in big-endian frames: content length (4 bytes), checksum of the rest (4),
 * entry number (8), time (8) and content.
 *
 * <p>It writes directly into a reused array, because every registration produces an entry and costs little more than
 * encoding one.
 *
 * <p><b>Threading</b>: one writing thread; reading is thread-safe.
 */
final class AuditEntryCodec {

    /** The size of the frame header. */
    static final int FRAME = 24;

    private static final int SUMMED = 8;

    /** Longer fields are truncated; in UTF-16 units. */
    private static final int TEXT_MAX = 512;

    /** The longest detail. */
    private static final int DETAIL_MAX = 2_048;

    private static final int VARINT = 0;
    private static final int DELIMITED = 2;

    /** Read only; number and time are in the frame. */
    private static final Codec<AuditEntry> CODEC = new Codec<>("Entry", (out, entry) -> {}, AuditEntryCodec::read);

    private final CRC32C sum = new CRC32C();
    private final byte[] bytes;
    private int at;

    /** The array needs 64 KB of space after every offset passed to {@link #frame}. */
    AuditEntryCodec(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Writes a frame at {@code start}, truncating long fields, and returns its length of at most 64 KB. */
    int frame(AuditEntry entry, long number, int start) {
        at = start + FRAME;
        content(entry);
        ByteBuffer frame = ByteBuffer.wrap(bytes);
        frame.putInt(start, at - start - FRAME);
        frame.putLong(start + 8, number);
        frame.putLong(start + 16, entry.atMillis());
        sum.reset();
        sum.update(bytes, start + SUMMED, at - start - SUMMED);
        frame.putInt(start + 4, (int) sum.getValue());
        return at - start;
    }

    private void content(AuditEntry entry) {
        number(1, entry.kind().number());
        text(2, entry.namespace(), TEXT_MAX);
        text(3, entry.group(), TEXT_MAX);
        text(4, entry.service(), TEXT_MAX);
        text(5, entry.ip(), TEXT_MAX);
        number(6, entry.port());
        text(7, entry.cluster(), TEXT_MAX);
        text(8, entry.client(), TEXT_MAX);
        text(9, entry.node(), TEXT_MAX);
        text(10, entry.via(), TEXT_MAX);
        text(11, entry.protocol(), TEXT_MAX);
        text(12, entry.address(), TEXT_MAX);
        text(13, entry.user(), TEXT_MAX);
        text(14, entry.cause(), TEXT_MAX);
        text(15, entry.detail(), DETAIL_MAX);
        number(16, entry.count());
    }

    private void number(int field, long value) {
        if (value != 0) {
            varint(field << 3 | VARINT);
            varint(value);
        }
    }

    private void text(int field, String text, int max) {
        int length = text.length();
        if (length == 0) {
            return;
        }
        varint(field << 3 | DELIMITED);
        int before = at;
        if (length <= max) {
            varint(length);
            int to = at;
            for (int i = 0; i < length; i++) {
                char each = text.charAt(i);
                if (each >= 0x80) {
                    // Rare non-ASCII text: start again on the slow path.
                    at = before;
                    encoded(text);
                    return;
                }
                bytes[to++] = (byte) each;
            }
            at = to;
        } else {
            // Do not split a surrogate pair.
            encoded(text.substring(0, Character.isHighSurrogate(text.charAt(max - 1)) ? max - 1 : max));
        }
    }

    private void encoded(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        varint(utf8.length);
        System.arraycopy(utf8, 0, bytes, at, utf8.length);
        at += utf8.length;
    }

    private void varint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[at++] = (byte) (rest & 0x7F | 0x80);
            rest >>>= 7;
        }
        bytes[at++] = (byte) rest;
    }

    /** Returns the length of the frame at an offset, or 0 if it is corrupt or extends past {@code limit}. */
    static int length(ByteBuffer bytes, int at, int limit) {
        if (limit - at < FRAME) {
            return 0;
        }
        int content = bytes.getInt(at);
        if (content <= 0 || content > limit - at - FRAME) {
            return 0;
        }
        CRC32C sum = new CRC32C();
        sum.update(bytes.slice(at + SUMMED, FRAME + content - SUMMED));
        return (int) sum.getValue() == bytes.getInt(at + 4) ? FRAME + content : 0;
    }

    static long number(ByteBuffer bytes, int at) {
        return bytes.getLong(at + 8);
    }

    static long atMillis(ByteBuffer bytes, int at) {
        return bytes.getLong(at + 16);
    }

    /** Returns null if this version cannot decode the entry. */
    static @Nullable AuditEntry entry(ByteBuffer bytes, int at, int length) {
        try {
            return MessageReader.readKnown(bytes.slice(at + FRAME, length - FRAME), CODEC)
                    .withHeader(number(bytes, at), atMillis(bytes, at));
        } catch (DecodeException e) {
            return null;
        }
    }

    private static AuditEntry read(MessageReader in) {
        return new AuditEntry(
                0,
                0,
                AuditEntry.Kind.of(in.int32(1)),
                in.string(2),
                in.string(3),
                in.string(4),
                in.string(5),
                in.int32(6),
                in.string(7),
                in.string(8),
                in.string(9),
                in.string(10),
                in.string(11),
                in.string(12),
                in.string(13),
                in.string(14),
                in.string(15),
                in.int64(16));
    }
}

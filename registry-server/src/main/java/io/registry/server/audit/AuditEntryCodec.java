package io.registry.server.audit;

import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.schema.FlightProto;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes entries ({@code flight.proto}) in big-endian frames: content length (4 bytes), checksum of the rest (4),
 * entry number (8), time (8) and content.
 *
 * <p>It writes directly into a reused array, because every registration produces an entry.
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

    private final CRC32C sum = new CRC32C();
    private final byte[] bytes;

    /** The array needs 64 KB of space after every offset passed to {@link #frame}. */
    AuditEntryCodec(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Writes a frame at {@code start}, truncating long fields, and returns its length of at most 64 KB. */
    int frame(AuditEntry entry, long number, int start) {
        int length = FRAME + Messages.write(toMessage(entry), bytes, start + FRAME);
        ByteBuffer frame = ByteBuffer.wrap(bytes);
        frame.putInt(start, length - FRAME);
        frame.putLong(start + 8, number);
        frame.putLong(start + 16, entry.atMillis());
        sum.reset();
        sum.update(bytes, start + SUMMED, length - SUMMED);
        frame.putInt(start + 4, (int) sum.getValue());
        return length;
    }

    private static FlightProto.Entry toMessage(AuditEntry entry) {
        return FlightProto.Entry.newBuilder()
                .setKind(entry.kind().number())
                .setNamespace(truncate(entry.namespace(), TEXT_MAX))
                .setGroup(truncate(entry.group(), TEXT_MAX))
                .setService(truncate(entry.service(), TEXT_MAX))
                .setIp(truncate(entry.ip(), TEXT_MAX))
                .setPort(entry.port())
                .setCluster(truncate(entry.cluster(), TEXT_MAX))
                .setClient(truncate(entry.client(), TEXT_MAX))
                .setNode(truncate(entry.node(), TEXT_MAX))
                .setVia(truncate(entry.via(), TEXT_MAX))
                .setProtocol(truncate(entry.protocol(), TEXT_MAX))
                .setAddress(truncate(entry.address(), TEXT_MAX))
                .setUser(truncate(entry.user(), TEXT_MAX))
                .setCause(truncate(entry.cause(), TEXT_MAX))
                .setDetail(truncate(entry.detail(), DETAIL_MAX))
                .setCount(entry.count())
                .setResource(truncate(entry.resource(), TEXT_MAX))
                .build();
    }

    private static String truncate(String text, int max) {
        if (text.length() <= max) {
            return text;
        }
        // Do not split a surrogate pair.
        return text.substring(0, Character.isHighSurrogate(text.charAt(max - 1)) ? max - 1 : max);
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
        FlightProto.Entry entry;
        try {
            entry = Messages.parse(FlightProto.Entry.parser(), bytes.slice(at + FRAME, length - FRAME));
        } catch (DecodeException e) {
            return null;
        }
        return new AuditEntry(
                number(bytes, at),
                atMillis(bytes, at),
                AuditEntry.Kind.of(entry.getKind()),
                entry.getNamespace(),
                entry.getGroup(),
                entry.getService(),
                entry.getIp(),
                entry.getPort(),
                entry.getCluster(),
                entry.getClient(),
                entry.getNode(),
                entry.getVia(),
                entry.getProtocol(),
                entry.getAddress(),
                entry.getUser(),
                entry.getCause(),
                entry.getDetail(),
                entry.getCount(),
                entry.getResource());
    }
}

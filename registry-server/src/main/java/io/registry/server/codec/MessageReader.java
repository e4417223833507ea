package io.registry.server.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@link MessageWriter}. Callers must read fields in ascending number order. An absent field has
 * its type's zero value, or null for the {@code optional} methods; {@link #message} requires its field. Malformed input
 * is rejected, and memory use is proportional to the input's length.
 *
 * <p><b>Threading</b>: not thread-safe.
 */
public final class MessageReader {

    private final ByteBuffer bytes;
    private final boolean skipsUnknown;
    private int tag;

    private MessageReader(ByteBuffer bytes, boolean skipsUnknown) {
        this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
        this.skipsUnknown = skipsUnknown;
        nextTag();
    }

    /**
     * Reads a message strictly.
     *
     * @throws DecodeException if it is malformed or has a field that the codec does not read
     */
    public static <T> T read(ByteBuffer bytes, Codec<T> codec) {
        return read(bytes.slice(), codec, false);
    }

    /**
     * Reads a message and skips unknown fields, which a newer server may have added.
     *
     * @throws DecodeException if it is malformed
     */
    public static <T> T readKnown(ByteBuffer bytes, Codec<T> codec) {
        return read(bytes.slice(), codec, true);
    }

    private static <T> T read(ByteBuffer bytes, Codec<T> codec, boolean skipsUnknown) {
        MessageReader reader = new MessageReader(bytes, skipsUnknown);
        T value = codec.read(reader);
        while (reader.tag != 0) {
            if (!skipsUnknown) {
                throw new DecodeException("field " + (reader.tag >>> 3) + " of " + codec.name()
                        + " (expected: one that this server knows)");
            }
            reader.skipField();
        }
        return value;
    }

    public String string(int field) {
        String value = optionalString(field);
        return value == null ? "" : value;
    }

    public @Nullable String optionalString(int field) {
        if (!at(field, MessageWriter.DELIMITED)) {
            return null;
        }
        ByteBuffer content = content();
        nextTag();
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(content).toString();
        } catch (CharacterCodingException e) {
            throw new DecodeException("field " + field + ": not UTF-8");
        }
    }

    public long int64(int field) {
        if (!at(field, MessageWriter.VARINT)) {
            return 0;
        }
        long value = varint();
        nextTag();
        return value;
    }

    public int int32(int field) {
        long value = int64(field);
        if (value != (int) value) {
            throw new DecodeException("field " + field + ": " + value + " (expected: a number of 32 bits)");
        }
        return (int) value;
    }

    public boolean bool(int field) {
        return Boolean.TRUE.equals(optionalBool(field));
    }

    public @Nullable Boolean optionalBool(int field) {
        return at(field, MessageWriter.VARINT) ? int64(field) != 0 : null;
    }

    public double float64(int field) {
        Double value = optionalFloat64(field);
        return value == null ? 0 : value;
    }

    public @Nullable Double optionalFloat64(int field) {
        return at(field, MessageWriter.FIXED64) ? Double.longBitsToDouble(fixed64(field)) : null;
    }

    public long fixed64(int field) {
        if (!at(field, MessageWriter.FIXED64)) {
            return 0;
        }
        if (bytes.remaining() < Long.BYTES) {
            throw truncated();
        }
        long value = bytes.getLong();
        nextTag();
        return value;
    }

    public long[] repeatedFixed64(int field) {
        if (!at(field, MessageWriter.DELIMITED)) {
            return new long[0];
        }
        ByteBuffer content = content().order(ByteOrder.LITTLE_ENDIAN);
        if (content.remaining() % Long.BYTES != 0) {
            throw truncated();
        }
        long[] values = new long[content.remaining() / Long.BYTES];
        content.asLongBuffer().get(values);
        nextTag();
        return values;
    }

    public byte[] bytes(int field) {
        if (!at(field, MessageWriter.DELIMITED)) {
            return new byte[0];
        }
        ByteBuffer content = content();
        byte[] value = new byte[content.remaining()];
        content.get(value);
        nextTag();
        return value;
    }

    public List<byte[]> repeatedBytes(int field) {
        List<byte[]> values = new ArrayList<>();
        while (at(field, MessageWriter.DELIMITED)) {
            values.add(bytes(field));
        }
        return values;
    }

    public <T> @Nullable T optionalMessage(int field, Codec<T> codec) {
        if (!at(field, MessageWriter.DELIMITED)) {
            return null;
        }
        T value = read(content(), codec, skipsUnknown);
        nextTag();
        return value;
    }

    public <T> T message(int field, Codec<T> codec) {
        T value = optionalMessage(field, codec);
        if (value == null) {
            throw new DecodeException("field " + field + ": missing (expected: " + codec.name() + ")");
        }
        return value;
    }

    /** Reads a repeated message field. */
    public <T> List<T> messages(int field, Codec<T> codec) {
        List<T> values = new ArrayList<>();
        while (at(field, MessageWriter.DELIMITED)) {
            values.add(message(field, codec));
        }
        return values;
    }

    public Map<String, String> pairs(int field) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (Map.Entry<String, String> pair : messages(field, Codec.PAIR)) {
            pairs.put(pair.getKey(), pair.getValue());
        }
        return pairs;
    }

    /** Returns the number of the next field, or 0 at the end. */
    public int field() {
        return tag >>> 3;
    }

    private boolean at(int field, int type) {
        // Fields are read in ascending order, so a lower number is an unknown field.
        while (skipsUnknown && tag != 0 && tag >>> 3 < field) {
            skipField();
        }
        return tag == (field << 3 | type);
    }

    private void skipField() {
        switch (tag & 7) {
            case MessageWriter.VARINT -> varint();
            case MessageWriter.FIXED64 -> skipBytes(Long.BYTES);
            case MessageWriter.DELIMITED -> content();
            case MessageWriter.FIXED32 -> skipBytes(Integer.BYTES);
            default -> throw new DecodeException("tag: " + tag + " (expected: that of a field)");
        }
        nextTag();
    }

    private void skipBytes(int length) {
        if (bytes.remaining() < length) {
            throw truncated();
        }
        bytes.position(bytes.position() + length);
    }

    private void nextTag() {
        if (!bytes.hasRemaining()) {
            tag = 0;
            return;
        }
        long value = varint();
        if (value < 8 || value > Integer.MAX_VALUE) {
            throw new DecodeException("tag: " + value + " (expected: that of a field)");
        }
        tag = (int) value;
    }

    private ByteBuffer content() {
        long length = varint();
        if (length < 0 || length > bytes.remaining()) {
            throw truncated();
        }
        ByteBuffer content = bytes.slice(bytes.position(), (int) length);
        bytes.position(bytes.position() + (int) length);
        return content;
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (!bytes.hasRemaining()) {
                throw truncated();
            }
            byte next = bytes.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new DecodeException("number: longer than 64 bits");
    }

    private static DecodeException truncated() {
        return new DecodeException("message: cut off");
    }
}

package io.registry.server.codec;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the Protocol Buffers wire format. Callers must write fields in ascending number order. As in proto3, zero
 * values are omitted; the {@code optional} methods omit only null.
 *
 * <p><b>Threading</b>: not thread-safe.
 */
public final class MessageWriter {

    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int DELIMITED = 2;
    static final int FIXED32 = 5;

    private byte[] bytes;
    private int size;

    public MessageWriter() {
        this(256);
    }

    private MessageWriter(int capacity) {
        this.bytes = new byte[capacity];
    }

    /** Encodes a message, leaving {@code before} and {@code after} bytes free for a frame's header and trailer. */
    public static <T> byte[] framed(int before, Codec<T> codec, T value, int after) {
        MessageWriter out = new MessageWriter(1024);
        out.size = before;
        codec.write(value, out);
        return Arrays.copyOf(out.bytes, Math.addExact(out.size, after));
    }

    public static <T> byte[] write(Codec<T> codec, T value) {
        return framed(0, codec, value, 0);
    }

    public void string(int field, String value) {
        if (!value.isEmpty()) {
            bytes(field, value.getBytes(StandardCharsets.UTF_8));
        }
    }

    public void optionalString(int field, @Nullable String value) {
        if (value != null) {
            delimited(field, value.getBytes(StandardCharsets.UTF_8));
        }
    }

    public void bytes(int field, byte[] value) {
        if (value.length > 0) {
            delimited(field, value);
        }
    }

    /** Also writes empty values. */
    public void repeatedBytes(int field, Iterable<byte[]> values) {
        for (byte[] value : values) {
            delimited(field, value);
        }
    }

    /** Writes a varint; a negative value takes ten bytes. */
    public void int64(int field, long value) {
        if (value != 0) {
            tag(field, VARINT);
            varint(value);
        }
    }

    public void bool(int field, boolean value) {
        int64(field, value ? 1 : 0);
    }

    public void optionalBool(int field, @Nullable Boolean value) {
        if (value != null) {
            tag(field, VARINT);
            varint(value ? 1 : 0);
        }
    }

    public void float64(int field, double value) {
        // Compare the bits, so that -0.0 is not omitted.
        fixed64(field, Double.doubleToRawLongBits(value));
    }

    public void optionalFloat64(int field, @Nullable Double value) {
        if (value != null) {
            tag(field, FIXED64);
            put(Double.doubleToRawLongBits(value));
        }
    }

    public void fixed64(int field, long value) {
        if (value != 0) {
            tag(field, FIXED64);
            put(value);
        }
    }

    /** Uses the packed encoding. */
    public void repeatedFixed64(int field, long[] values) {
        if (values.length > 0) {
            tag(field, DELIMITED);
            varint((long) values.length * Long.BYTES);
            for (long value : values) {
                put(value);
            }
        }
    }

    public <T> void message(int field, Codec<T> codec, T value) {
        tag(field, DELIMITED);
        // The length is not known yet. Reserve one byte, and shift the content if it needs more.
        ensure(1);
        int before = size++;
        codec.write(value, this);
        int length = size - before - 1;
        int needed = lengthBytes(length);
        if (needed > 1) {
            ensure(needed - 1);
            System.arraycopy(bytes, before + 1, bytes, before + needed, length);
        }
        size = before;
        varint(length);
        size += length;
    }

    public <T> void optionalMessage(int field, Codec<T> codec, @Nullable T value) {
        if (value != null) {
            message(field, codec, value);
        }
    }

    public <T> void messages(int field, Codec<T> codec, Collection<T> values) {
        for (T value : values) {
            message(field, codec, value);
        }
    }

    /** Writes repeated {@code Pair} messages, because a protobuf map would lose the order. */
    public void pairs(int field, Map<String, String> pairs) {
        messages(field, Codec.PAIR, pairs.entrySet());
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    /** Writes the message with a varint length prefix. */
    public void writeDelimitedTo(OutputStream out) throws IOException {
        MessageWriter length = new MessageWriter();
        length.varint(size);
        out.write(length.bytes, 0, length.size);
        out.write(bytes, 0, size);
    }

    private void delimited(int field, byte[] content) {
        tag(field, DELIMITED);
        varint(content.length);
        ensure(content.length);
        System.arraycopy(content, 0, bytes, size, content.length);
        size += content.length;
    }

    private void tag(int field, int type) {
        varint((long) field << 3 | type);
    }

    private void put(long value) {
        ensure(Long.BYTES);
        for (int i = 0; i < Long.BYTES; i++) {
            bytes[size++] = (byte) (value >>> (Byte.SIZE * i));
        }
    }

    private void varint(long value) {
        ensure(lengthBytes(value));
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[size++] = (byte) (rest & 0x7F | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    private static int lengthBytes(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    private void ensure(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(size, more)));
        }
    }
}

package io.registry.proto.json;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes compact JSON into a growing byte array.
 *
 * <p>Commas are inserted automatically. Nesting is not checked, so callers can also write fragments.
 *
 * <p>Output is UTF-8 with quotes, backslashes and control characters escaped. An unpaired surrogate becomes {@code ?}.
 *
 * <p><b>Threading</b>: for one thread.
 */
public final class Utf8Json {

    private static final byte[] HEX = "0123456789ABCDEF".getBytes(StandardCharsets.US_ASCII);

    private byte[] bytes;
    private int size;

    /** Makes an empty document with room for this many bytes; it grows as needed. */
    public Utf8Json(int capacity) {
        bytes = new byte[Math.max(16, capacity)];
    }

    public Utf8Json() {
        this(256);
    }

    public Utf8Json beginObject() {
        separate();
        return put('{');
    }

    public Utf8Json endObject() {
        return put('}');
    }

    public Utf8Json beginArray() {
        separate();
        return put('[');
    }

    public Utf8Json endArray() {
        return put(']');
    }

    /** Writes the name of a property; its value must follow. */
    public Utf8Json name(String name) {
        separate();
        quoted(name);
        return put(':');
    }

    public Utf8Json value(@Nullable String value) {
        if (value == null) {
            return nullValue();
        }
        separate();
        quoted(value);
        return this;
    }

    public Utf8Json value(long value) {
        separate();
        return number(value);
    }

    /** Always writes a fraction, as in {@code 1.0}. NaN and infinities become strings. */
    public Utf8Json value(double value) {
        if (!Double.isFinite(value)) {
            return value(Double.toString(value));
        }
        separate();
        return ascii(Double.toString(value));
    }

    public Utf8Json value(boolean value) {
        separate();
        return ascii(value ? "true" : "false");
    }

    public Utf8Json nullValue() {
        separate();
        return ascii("null");
    }

    /** Writes an array of strings. */
    public Utf8Json value(Iterable<String> values) {
        beginArray();
        for (String value : values) {
            value(value);
        }
        return endArray();
    }

    /** Writes an object of strings, in the map's order. */
    public Utf8Json value(Map<String, String> values) {
        beginObject();
        for (Map.Entry<String, String> entry : values.entrySet()) {
            name(entry.getKey()).value(entry.getValue());
        }
        return endObject();
    }

    public Utf8Json field(String name, @Nullable String value) {
        return name(name).value(value);
    }

    public Utf8Json field(String name, long value) {
        return name(name).value(value);
    }

    public Utf8Json field(String name, double value) {
        return name(name).value(value);
    }

    public Utf8Json field(String name, boolean value) {
        return name(name).value(value);
    }

    public Utf8Json field(String name, Iterable<String> values) {
        return name(name).value(values);
    }

    public Utf8Json field(String name, Map<String, String> values) {
        return name(name).value(values);
    }

    /** Writes a property unless its value is null. */
    public Utf8Json fieldIfPresent(String name, @Nullable String value) {
        return value == null ? this : field(name, value);
    }

    /** Writes a value that is JSON already. */
    public Utf8Json rawValue(byte[] json) {
        separate();
        return raw(json);
    }

    /** Writes bytes as they are, with no comma before them. */
    public Utf8Json raw(byte[] json) {
        ensure(json.length);
        System.arraycopy(json, 0, bytes, size, json.length);
        size += json.length;
        return this;
    }

    /** Returns how many bytes are written. */
    public int size() {
        return size;
    }

    /** Returns a copy of the output. */
    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    @Override
    public String toString() {
        return new String(bytes, 0, size, StandardCharsets.UTF_8);
    }

    private void separate() {
        if (size == 0) {
            return;
        }
        byte last = bytes[size - 1];
        // A string value cannot be mistaken for these, because it ends with a quote.
        if (last != '{' && last != '[' && last != ':' && last != ',') {
            put(',');
        }
    }

    private Utf8Json put(char c) {
        ensure(1);
        bytes[size++] = (byte) c;
        return this;
    }

    @SuppressWarnings("deprecation") // the only method that copies Latin-1 text without a temporary array
    private Utf8Json ascii(String text) {
        int length = text.length();
        ensure(length);
        text.getBytes(0, length, bytes, size);
        size += length;
        return this;
    }

    private Utf8Json number(long value) {
        return ascii(Long.toString(value));
    }

    private void quoted(String text) {
        int length = text.length();
        ensure(Math.addExact(length, 2));
        bytes[size++] = '"';
        for (int i = plainPrefix(text); i < length; i++) {
            char c = text.charAt(i);
            // A UTF-16 unit takes at most six bytes, as an escape; the seventh is for the quote at the end.
            ensure(7);
            if (c >= 0x80) {
                i += nonAscii(text, i, c);
            } else if (c < ' ' || c == '"' || c == '\\') {
                escaped(c);
            } else {
                bytes[size++] = (byte) c;
            }
        }
        bytes[size++] = '"';
    }

    /** Copies the leading characters that are their own encoding, and returns their count. The room must be there. */
    private int plainPrefix(String text) {
        int count = 0;
        while (count < text.length()) {
            char c = text.charAt(count);
            if (c < ' ' || c >= 0x80 || c == '"' || c == '\\') {
                break;
            }
            bytes[size + count++] = (byte) c;
        }
        size += count;
        return count;
    }

    /** Writes one code point and returns 1 if it was a surrogate pair, otherwise 0. */
    private int nonAscii(String text, int index, char c) {
        if (c < 0x800) {
            bytes[size++] = (byte) (0xc0 | c >> 6);
            bytes[size++] = (byte) (0x80 | c & 0x3f);
            return 0;
        }
        if (!Character.isSurrogate(c)) {
            bytes[size++] = (byte) (0xe0 | c >> 12);
            bytes[size++] = (byte) (0x80 | c >> 6 & 0x3f);
            bytes[size++] = (byte) (0x80 | c & 0x3f);
            return 0;
        }
        int point = text.codePointAt(index);
        if (!Character.isSupplementaryCodePoint(point)) {
            bytes[size++] = '?';
            return 0;
        }
        bytes[size++] = (byte) (0xf0 | point >> 18);
        bytes[size++] = (byte) (0x80 | point >> 12 & 0x3f);
        bytes[size++] = (byte) (0x80 | point >> 6 & 0x3f);
        bytes[size++] = (byte) (0x80 | point & 0x3f);
        return 1;
    }

    private void escaped(char c) {
        bytes[size++] = '\\';
        switch (c) {
            case '"', '\\' -> bytes[size++] = (byte) c;
            case '\b' -> bytes[size++] = 'b';
            case '\t' -> bytes[size++] = 't';
            case '\n' -> bytes[size++] = 'n';
            case '\f' -> bytes[size++] = 'f';
            case '\r' -> bytes[size++] = 'r';
            default -> {
                bytes[size++] = 'u';
                bytes[size++] = '0';
                bytes[size++] = '0';
                bytes[size++] = HEX[c >> 4];
                bytes[size++] = HEX[c & 0xf];
            }
        }
    }

    private void ensure(int more) {
        if (more > bytes.length - size) {
            int wanted = Math.addExact(size, more);
            int doubled = (int) Math.min(Integer.MAX_VALUE - 8, bytes.length * 2L);
            bytes = Arrays.copyOf(bytes, Math.max(wanted, doubled));
        }
    }
}

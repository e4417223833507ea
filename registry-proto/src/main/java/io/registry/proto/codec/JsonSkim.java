package io.registry.proto.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Finds the boundaries of JSON values. It tracks only strings and brackets, which is much faster than parsing, and
 * leaves validation to the parser.
 */
final class JsonSkim {

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final byte[] HOSTS = "\"hosts\"".getBytes(StandardCharsets.US_ASCII);
    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    private JsonSkim() {}

    /** Returns the offset of the {@code hosts} array at the given nesting depth, or -1. */
    static int findHosts(byte[] text, int from, int to, int depth) throws MalformedBodyException {
        int open = 0;
        int at = from;
        while (at < to) {
            byte c = text[at];
            if (c == '"') {
                int end = skipString(text, at, to);
                if (open == depth && isHosts(text, at, end)) {
                    int colon = skipSpace(text, end, to);
                    if (colon < to && text[colon] == ':') {
                        int value = skipSpace(text, colon + 1, to);
                        if (value < to && text[value] == '[') {
                            return value;
                        }
                    }
                }
                at = end;
                continue;
            }
            if (c == '{' || c == '[') {
                open++;
            } else if (c == '}' || c == ']') {
                open--;
            }
            at++;
        }
        return -1;
    }

    /** Returns the offset after the object or array that opens at {@code from}. */
    static int skipNested(byte[] text, int from, int to) throws MalformedBodyException {
        int open = 0;
        int at = from;
        while (at < to) {
            byte c = text[at];
            if (c == '"') {
                at = skipString(text, at, to);
                continue;
            }
            at++;
            if (c == '{' || c == '[') {
                open++;
            } else if (c == '}' || c == ']') {
                open--;
                if (open == 0) {
                    return at;
                }
            }
        }
        throw new MalformedBodyException("an object or array that does not end");
    }

    /** Returns the offset of the next byte that is not whitespace. */
    static int skipSpace(byte[] text, int from, int to) {
        int at = from;
        while (at < to && (text[at] == ' ' || text[at] == '\n' || text[at] == '\r' || text[at] == '\t')) {
            at++;
        }
        return at;
    }

    /**
     * Returns a non-cryptographic 64-bit hash. A crafted collision can only hide an instance change from the consumers
     * of the service that its author publishes to.
     */
    static long fingerprint(byte[] text, int from, int to) {
        long hash = (long) to - from;
        int at = from;
        while (to - at >= Long.BYTES) {
            hash = mixed(hash ^ (long) LONGS.get(text, at));
            at += Long.BYTES;
        }
        long rest = 0;
        while (at < to) {
            rest = rest << 8 | text[at] & 0xff;
            at++;
        }
        return mixed(mixed(hash ^ rest));
    }

    private static long mixed(long value) {
        long high = Math.multiplyHigh(value, FACTOR);
        return high ^ value * FACTOR ^ value >>> 29;
    }

    private static int skipString(byte[] text, int from, int to) throws MalformedBodyException {
        int at = from + 1;
        while (at < to) {
            byte c = text[at++];
            if (c == '"') {
                return at;
            }
            if (c == '\\') {
                at++;
            }
        }
        throw new MalformedBodyException("a string that does not end");
    }

    private static boolean isHosts(byte[] text, int from, int to) {
        return to - from == HOSTS.length && Arrays.equals(text, from, to, HOSTS, 0, HOSTS.length);
    }
}

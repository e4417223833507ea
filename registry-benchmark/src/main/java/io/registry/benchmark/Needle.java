package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.proto.envelope.Envelope;
import java.util.Arrays;

/** A text to find in messages without decoding them. Horspool's algorithm skips most of their bytes. */
final class Needle {

    private final byte[] text;
    private final int[] shifts = new int[256];

    Needle(String text) {
        this.text = text.getBytes(UTF_8);
        Arrays.fill(shifts, this.text.length);
        for (int i = 0; i < this.text.length - 1; i++) {
            shifts[this.text[i] & 0xff] = this.text.length - 1 - i;
        }
    }

    /** Returns the index just after the first occurrence within the range, or -1. */
    int after(byte[] bytes, int from, int to) {
        int last = text.length - 1;
        for (int end = from + last; end < to; end += shifts[bytes[end] & 0xff]) {
            int matched = 0;
            while (bytes[end - matched] == text[last - matched]) {
                if (matched++ == last) {
                    return end + 1;
                }
            }
        }
        return -1;
    }

    boolean isIn(Envelope message) {
        return after(message.array(), message.offset(), message.offset() + message.length()) >= 0;
    }

    /** Returns what stands between the first occurrence and the next quote. */
    String stringIn(Envelope message) {
        byte[] bytes = message.array();
        int to = message.offset() + message.length();
        int start = after(bytes, message.offset(), to);
        if (start < 0) {
            throw new BenchmarkException(message.type() + " lacks " + new String(text, UTF_8));
        }
        int end = start;
        while (end < to && bytes[end] != '"') {
            end++;
        }
        return new String(bytes, start, end - start, UTF_8);
    }
}

package io.registry.server.syntax;

import java.util.BitSet;

/** How much of an entry's content is hidden, by where it is shown. All methods take linear time. */
public enum Masks {
    NONE,
    /** Hides what {@link Secrets} knows by name or form. */
    SCREEN,
    /** Hides all but keys, and the booleans, short numbers, sizes and durations whose names are not secret. */
    LOG;

    /** Its length says nothing about the value, and every code page has its character. */
    public static final String MASK = "********";

    /** Returns the offsets of the characters to hide, none of which ends a line. */
    public BitSet find(String dataId, String content) {
        return this == NONE ? new BitSet() : new Masker(content, this == LOG).ofEntry(dataId);
    }

    /** Returns the content with the same lines. Mask it whole and then pick lines, since a value can span several. */
    public String content(String dataId, String content) {
        return replace(content, find(dataId, content));
    }

    /** Masks a value that a parser has read, by the whole path of its key. */
    public String value(String dataId, String path, String value) {
        return this == NONE ? value : replace(value, new Masker(value, this == LOG).ofValue(dataId, path));
    }

    private static String replace(String text, BitSet hidden) {
        StringBuilder masked = new StringBuilder();
        int at = 0;
        for (int from = hidden.nextSetBit(0); from >= 0; from = hidden.nextSetBit(at)) {
            masked.append(text, at, from).append(MASK);
            at = hidden.nextClearBit(from);
        }
        return masked.append(text, at, text.length()).toString();
    }
}

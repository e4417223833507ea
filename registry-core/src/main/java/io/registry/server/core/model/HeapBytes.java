package io.registry.server.core.model;

import java.util.List;

/** Typical sizes on the heap. They decide which versions of entries every member drops, so they must never change. */
public final class HeapBytes {

    /** An object with a few fields. */
    public static final long OBJECT = 64;

    /** A node of a tree or map. */
    public static final long ENTRY = 64;

    /** A string without its characters. */
    public static final long TEXT = 48;

    private HeapBytes() {}

    public static long text(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return TEXT + 2L * text.length();
            }
        }
        return TEXT + text.length();
    }

    public static long texts(List<String> texts) {
        return texts.stream().mapToLong(HeapBytes::text).sum();
    }

    /** Returns the size of an object with these strings, as a value in a map. */
    public static long object(String... texts) {
        return ENTRY + OBJECT + texts(List.of(texts));
    }

    public static long pair(String key, String value) {
        return ENTRY + text(key) + text(value);
    }
}

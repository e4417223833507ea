package io.registry.server.core.model.config;

import io.registry.server.core.model.HeapBytes;
import java.util.Arrays;

/**
 * The text of a stored entry, in chunks. G1 gives a long string whole regions of the heap, so it could take twice the memory
 * that the limits count for it. Counting the regions instead would shrink the store, and could not cover the history,
 * which all members must count alike.
 *
 * <p><b>Threading</b>: immutable.
 */
public final class ChunkedText {

    /** A region has at least 1 MB, so little of its end stays unused. */
    private static final int CHUNK_CHARS = 16 * 1024;

    private final String[] chunks;
    private final int length;
    private final int heapBytes;

    public ChunkedText(String text) {
        length = text.length();
        heapBytes = Math.toIntExact(HeapBytes.text(text));
        chunks = new String[(length + CHUNK_CHARS - 1) / CHUNK_CHARS];
        Arrays.setAll(chunks, i -> text.substring(i * CHUNK_CHARS, Math.min(text.length(), (i + 1) * CHUNK_CHARS)));
    }

    public int length() {
        return length;
    }

    /** Returns {@link HeapBytes#text} of the whole text. */
    long heapBytes() {
        return heapBytes;
    }

    String join() {
        return chunks.length == 1 ? chunks[0] : String.join("", chunks);
    }

    /** Compares without making a copy. */
    public boolean contentEquals(String text) {
        boolean equal = text.length() == length;
        for (int i = 0; equal && i < chunks.length; i++) {
            equal = text.startsWith(chunks[i], i * CHUNK_CHARS);
        }
        return equal;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ChunkedText text && Arrays.equals(chunks, text.chunks);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(chunks);
    }
}

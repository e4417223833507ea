package io.registry.distro.model;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.IntConsumer;

/**
 * A set of buckets. Every node hashes client ids into the same {@value #COUNT} buckets, so that anti-entropy can
 * compare and repair replicas in small parts.
 *
 * <p><b>Threading:</b> immutable.
 */
public final class Buckets {

    /** About 400 clients per bucket at 100,000 clients. All members must use the same count. */
    public static final int COUNT = 256;

    public static final Buckets NONE = new Buckets(new long[COUNT / Long.SIZE]);

    public static final Buckets ALL = new Buckets(new long[] {-1, -1, -1, -1});

    private final long[] words;

    private Buckets(long[] words) {
        this.words = words;
    }

    /** Returns the bucket of a client, 0..{@value #COUNT}-1, by a fixed function of its id. */
    public static int of(ClientId client) {
        return (int) (client.checksum() & (COUNT - 1));
    }

    public static Buckets of(Collection<ClientId> clients) {
        long[] words = new long[COUNT / Long.SIZE];
        for (ClientId client : clients) {
            int bucket = of(client);
            words[bucket / Long.SIZE] |= 1L << bucket;
        }
        return new Buckets(words);
    }

    /**
     * The inverse of {@link #words()}.
     *
     * @throws IllegalArgumentException if the array has the wrong length
     */
    public static Buckets ofWords(long... words) {
        if (words.length != COUNT / Long.SIZE) {
            throw new IllegalArgumentException(
                    "words of buckets: " + words.length + " (expected: " + COUNT / Long.SIZE + ")");
        }
        return new Buckets(words.clone());
    }

    /** Returns the set as a bitmap. Bucket 0 is the lowest bit of element 0. */
    public long[] words() {
        return words.clone();
    }

    public boolean has(int bucket) {
        return (words[bucket / Long.SIZE] & (1L << bucket)) != 0;
    }

    public Buckets with(int bucket) {
        long[] more = words.clone();
        more[bucket / Long.SIZE] |= 1L << bucket;
        return new Buckets(more);
    }

    public Buckets without(int bucket) {
        long[] fewer = words.clone();
        fewer[bucket / Long.SIZE] &= ~(1L << bucket);
        return new Buckets(fewer);
    }

    /** Returns the union. */
    public Buckets and(Buckets other) {
        long[] both = words.clone();
        for (int i = 0; i < both.length; i++) {
            both[i] |= other.words[i];
        }
        return new Buckets(both);
    }

    public int size() {
        int size = 0;
        for (long bits : words) {
            size += Long.bitCount(bits);
        }
        return size;
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /** Visits the buckets in ascending order. */
    public void forEach(IntConsumer each) {
        for (int bucket = 0; bucket < COUNT; bucket++) {
            if (has(bucket)) {
                each.accept(bucket);
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Buckets buckets && Arrays.equals(words, buckets.words);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(words);
    }

    @Override
    public String toString() {
        return size() + " of " + COUNT + " buckets";
    }
}

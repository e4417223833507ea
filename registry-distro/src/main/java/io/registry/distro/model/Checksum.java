package io.registry.distro.model;

/** Checksums that are stable across nodes and processes. Not cryptographic: members are authenticated. */
public final class Checksum {

    /** The odd number nearest to 2^64 divided by the golden ratio. */
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private Checksum() {}

    /** Hashes a string's UTF-16 code units. */
    public static long of(String text) {
        long sum = text.length();
        for (int i = 0; i < text.length(); i++) {
            sum = (sum ^ text.charAt(i)) * GOLDEN;
            sum ^= sum >>> 29;
        }
        return mixed(sum);
    }

    /** Combines two values; the order matters. */
    public static long of(long first, long second) {
        return mixed(first * GOLDEN + second);
    }

    /** The SplitMix64 finalizer (Steele et al. 2014): every input bit affects every output bit. */
    private static long mixed(long value) {
        long sum = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        sum = (sum ^ (sum >>> 27)) * 0x94D049BB133111EBL;
        return sum ^ (sum >>> 31);
    }
}

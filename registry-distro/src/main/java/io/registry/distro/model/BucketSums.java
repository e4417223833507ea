package io.registry.distro.model;

import java.util.Arrays;

/**
 * One checksum per bucket over the records that one incarnation of a node owns. Independent of arrival order.
 *
 * <p><b>Threading:</b> immutable.
 */
public final class BucketSums {

    public static final BucketSums ZERO = new BucketSums(new long[Buckets.COUNT]);

    private final long[] sums;

    private BucketSums(long[] sums) {
        this.sums = sums;
    }

    /**
     * Copies checksums given in bucket order.
     *
     * @throws IllegalArgumentException unless there is exactly one per bucket
     */
    public static BucketSums of(long[] sums) {
        if (sums.length != Buckets.COUNT) {
            throw new IllegalArgumentException("sums: " + sums.length + " (expected: " + Buckets.COUNT + ")");
        }
        return new BucketSums(sums.clone());
    }

    public long of(int bucket) {
        return sums[bucket];
    }

    public long[] toArray() {
        return sums.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BucketSums that && Arrays.equals(sums, that.sums);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(sums);
    }

    @Override
    public String toString() {
        return Long.toHexString(Arrays.hashCode(sums));
    }
}

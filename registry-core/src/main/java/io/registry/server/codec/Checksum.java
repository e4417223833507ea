package io.registry.server.codec;

import java.util.stream.IntStream;
import java.util.zip.CRC32;

/** The CRC-32 and the length of some bytes, as they end a gzip file. Two of them can be joined without the bytes. */
public record Checksum(int crc, long length) {

    public static final Checksum EMPTY = new Checksum(0, 0);

    /** A CRC is a polynomial modulo this one. In each, the highest bit stands for x^0. */
    private static final int MODULUS = 0xedb88320;

    private static final int X_TO_THE_8 = Integer.MIN_VALUE >>> 8;

    /** What 1, 2, 4 and so on further bytes multiply a CRC by. */
    private static final int[] POWERS = IntStream.iterate(X_TO_THE_8, power -> product(power, power))
            .limit(Long.SIZE)
            .toArray();

    static Checksum of(byte[] bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return of(crc, bytes.length);
    }

    public static Checksum of(CRC32 crc, long length) {
        return new Checksum((int) crc.getValue(), length);
    }

    /** Each byte that follows multiplies the share of the earlier ones by x^8. */
    public Checksum followedBy(Checksum next) {
        int share = crc;
        for (long bytes = next.length; bytes != 0; bytes &= bytes - 1) {
            share = product(share, POWERS[Long.numberOfTrailingZeros(bytes)]);
        }
        return new Checksum(share ^ next.crc, length + next.length);
    }

    private static int product(int first, int second) {
        int sum = 0;
        int term = second;
        for (int bits = first; bits != 0; bits <<= 1) {
            // Masks, because branches on these bits cannot be predicted.
            sum ^= term & (bits >> 31);
            term = (term >>> 1) ^ (MODULUS & -(term & 1));
        }
        return sum;
    }
}

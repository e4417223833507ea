package io.registry.server.eureka;

import java.util.zip.CRC32;

/** The CRC-32 and the length of some bytes, as they end a gzip file. Two of them can be joined without the bytes. */
record Checksum(int crc, long length) {

    static final Checksum EMPTY = new Checksum(0, 0);

    /** A CRC is a polynomial modulo this one. In each, the highest bit stands for x^0. */
    private static final int MODULUS = 0xedb88320;

    private static final int X_TO_THE_8 = Integer.MIN_VALUE >>> 8;

    static Checksum of(CRC32 crc, long length) {
        return new Checksum((int) crc.getValue(), length);
    }

    /** Each byte that follows multiplies the share of the earlier ones by x^8. */
    Checksum followedBy(Checksum next) {
        int share = crc;
        int power = X_TO_THE_8;
        for (long bytes = next.length; bytes != 0; bytes >>>= 1) {
            if ((bytes & 1) != 0) {
                share = product(share, power);
            }
            power = product(power, power);
        }
        return new Checksum(share ^ next.crc, length + next.length);
    }

    private static int product(int first, int second) {
        int sum = 0;
        int term = second;
        for (int bits = first; bits != 0; bits <<= 1) {
            if (bits < 0) {
                sum ^= term;
            }
            term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : MODULUS);
        }
        return sum;
    }
}

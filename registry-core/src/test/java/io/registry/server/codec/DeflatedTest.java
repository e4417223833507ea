package io.registry.server.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeflatedTest {

    private final Random random = new Random(1);

    @ParameterizedTest
    @CsvSource({"0,1024,0", "1,65535,1", "65535,65536,65536", "65534,65537,65535", "140000,1000001,131070"})
    void splicedBytesInflateWithTheRightChecksum(int before, int middle, int after) throws IOException {
        List<byte[]> plain = List.of(
                noise(before), "instance".repeat(middle).substring(0, middle).getBytes(UTF_8), noise(after));

        List<byte[]> gzip = Deflated.of(plain.get(1)).orElseThrow().gzipBetween(plain.get(0), plain.get(2));

        assertThat(new GZIPInputStream(new ByteArrayInputStream(join(gzip))).readAllBytes())
                .isEqualTo(join(plain));
    }

    @Test
    void bytesThatHardlyShrinkAreNotCompressed() {
        assertThat(Deflated.of(noise(2_000))).isEmpty();
        assertThat(Deflated.of(join(List.of(new byte[100_000], noise(200_000)))))
                .isEmpty();
    }

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] join(List<byte[]> parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        parts.forEach(all::writeBytes);
        return all.toByteArray();
    }
}

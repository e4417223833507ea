package io.registry.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.codec.Golden;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuditEntryCodecTest {

    private static final AuditEntry FULL = new AuditEntry(
            7,
            1_700_000_000_000L,
            AuditEntry.Kind.CHANGED,
            "public",
            "DEFAULT_GROUP",
            "orders",
            "10.0.0.1",
            80,
            "DEFAULT",
            "1_10.0.0.1_5",
            "n1",
            "n2",
            "grpc",
            "10.0.0.9",
            "ops",
            "published",
            "weight: 1.0 to 2.0",
            3,
            "");

    @Test
    void anEntryRoundTrips() {
        byte[] frame = frame(FULL);

        assertThat(AuditEntryCodec.entry(ByteBuffer.wrap(frame), 0, frame.length))
                .isEqualTo(FULL);
    }

    @Test
    void aFrameKeepsItsBytes() throws IOException {
        byte[] frame = Golden.verified("audit.entry", frame(FULL));

        assertThat(AuditEntryCodec.entry(ByteBuffer.wrap(frame), 0, frame.length))
                .isEqualTo(FULL);
    }

    @Test
    void kindsKeepTheirNumbersAndNames() {
        assertThat(IntStream.rangeClosed(1, 13)
                        .mapToObj(number -> AuditEntry.Kind.of(number).externalName()))
                .containsExactly(
                        "came",
                        "changed",
                        "gone",
                        "held",
                        "let-go",
                        "operated",
                        "refused",
                        "started",
                        "stopped",
                        "dropped",
                        "override-ended",
                        "drained",
                        "drain-ended");
    }

    @Test
    void everyCharacterIsReadAsItWas() {
        String text = "abc \u007f \u0080 \u20ac \ud83d\ude00 z";
        AuditEntry entry = AuditEntries.ofNode(1, AuditEntry.Kind.OPERATED, text, 0);

        byte[] frame = frame(entry);

        assertThat(AuditEntryCodec.entry(ByteBuffer.wrap(frame), 0, frame.length))
                .isEqualTo(entry);
    }

    @Test
    void noBitOfAFrameChangesUnnoticed() {
        byte[] frame = frame(FULL);

        for (int bit = 0; bit < frame.length * 8; bit++) {
            byte[] other = frame.clone();
            other[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(AuditEntryCodec.length(ByteBuffer.wrap(other), 0, other.length))
                    .as("bit %s", bit)
                    .isZero();
        }
    }

    @Test
    void aFrameIsWholeOrNone() {
        byte[] frame = frame(FULL);

        for (int limit = 0; limit < frame.length; limit++) {
            assertThat(AuditEntryCodec.length(ByteBuffer.wrap(frame), 0, limit)).isZero();
        }
        assertThat(AuditEntryCodec.length(ByteBuffer.wrap(frame), 0, frame.length))
                .isEqualTo(frame.length);
    }

    @Test
    void longTextsAreTruncatedToFitABlock() {
        String endless = "\u20ac".repeat(1_000_000);
        AuditEntry entry = new AuditEntry(
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                AuditEntry.Kind.CAME,
                endless,
                endless,
                endless,
                endless,
                65_535,
                endless,
                endless,
                endless,
                endless,
                endless,
                endless,
                endless,
                endless,
                endless,
                Long.MAX_VALUE,
                endless);

        byte[] frame = frame(entry);

        assertThat(frame.length).isLessThan(AuditFile.BLOCK);
        assertThat(AuditEntryCodec.entry(ByteBuffer.wrap(frame), 0, frame.length))
                .isNotNull()
                .extracting(AuditEntry::detail)
                .isEqualTo(endless.substring(0, 2_048));
    }

    private static byte[] frame(AuditEntry entry) {
        byte[] bytes = new byte[3 + AuditFile.BLOCK];
        int length = new AuditEntryCodec(bytes).frame(entry, entry.number(), 3);
        return Arrays.copyOfRange(bytes, 3, 3 + length);
    }
}

package io.registry.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.schema.PersistentProto;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Edge cases of stored bytes that depend on the version of protobuf. */
class MessagesTest {

    private static final HexFormat HEX = HexFormat.of();

    @Test
    void negativeZeroAndEmptyPairsAreNotRedundant() {
        byte[] stored = HEX.parseHex("210000000000000080" + "4a00");

        var instance = Messages.parseStrictly(PersistentProto.Instance.parser(), ByteBuffer.wrap(stored));

        assertThat(instance.getMetadataCount()).isEqualTo(1);
        assertThat(Messages.framed(0, instance, 0)).isEqualTo(stored);
    }

    @Test
    void anUnpairedSurrogateIsWrittenAsAQuestionMark() {
        var pair = PersistentProto.Pair.newBuilder().setKey("a\ud800").build();

        assertThat(HEX.formatHex(Messages.framed(0, pair, 0))).isEqualTo("0a02613f");
    }
}

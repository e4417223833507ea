package io.registry.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.proto.json.Utf8Json;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordJsonTest {

    private record Sample(String text, long count, boolean enabled) {}

    @Test
    void aRecordHasTheBytesThatUtf8JsonWrites() {
        // Includes unpaired surrogates and characters beyond 16 bits.
        String text = IntStream.range(0, 0x11000).mapToObj(Character::toString).collect(Collectors.joining("."));
        Utf8Json byHand = new Utf8Json()
                .beginObject()
                .field("text", text)
                .field("count", Long.MAX_VALUE)
                .field("enabled", false)
                .endObject();

        assertThat(RecordJson.success(new Sample(text, Long.MAX_VALUE, false)).parts())
                .isDeepEqualTo(ResultBody.success(byHand).parts());
    }
}

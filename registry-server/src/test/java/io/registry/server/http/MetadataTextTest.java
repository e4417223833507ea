package io.registry.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetadataTextTest {

    @Test
    void nullBlankAndEmptyObjectParseAsEmpty() {
        for (String text : new String[] {null, "", "  ", "null", "{}"}) {
            assertThat(MetadataText.parse(text)).as("%s", text).isEmpty();
        }
    }

    @Test
    void scalarsOfAJsonObjectBecomeTheirText() {
        assertThat(MetadataText.parse("{\"s\":\"v\",\"n\":1,\"d\":1.50,\"b\":true,\"z\":null}"))
                .isEqualTo(Map.of("s", "v", "n", "1", "d", "1.50", "b", "true", "z", ""));
    }

    @Test
    void assignmentsAreTheOtherForm() {
        assertThat(MetadataText.parse("a=1,b=,=c")).isEqualTo(Map.of("a", "1", "b", "", "", "c"));
    }

    @Test
    void malformedMetadataIsRejectedWithItsText() {
        for (String text : new String[] {
            "novalue",
            "{\"o\":{\"x\":1}}",
            "{\"o\":[]}",
            "a=1,b",
            "a=1,,b=2",
            "a=b=c",
            "[]",
            "{\"a\":1",
            "{\"a\":1}x",
            "{\"a\":\"x=1\"",
            "1"
        }) {
            assertThatThrownBy(() -> MetadataText.parse(text))
                    .as(text)
                    .isInstanceOfSatisfying(RegistryException.class, e -> {
                        assertThat(e.code()).isEqualTo(ErrorCode.METADATA);
                        assertThat(e.getMessage()).startsWith("metadata format incorrect:" + text + " (expected: ");
                    });
        }
    }

    @Test
    void nestingWithoutEndIsRefusedAndNotFollowed() {
        assertThatThrownBy(() -> MetadataText.parse("{\"a\":".repeat(100_000))).isInstanceOf(RegistryException.class);
    }
}

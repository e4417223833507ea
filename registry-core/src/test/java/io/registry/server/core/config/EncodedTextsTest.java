package io.registry.server.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts.Served;
import io.registry.server.core.model.config.GrayRule;
import java.util.List;
import org.junit.jupiter.api.Test;

class EncodedTextsTest {

    private enum Form {
        PLAIN,
        GZIP
    }

    private final EncodedTexts<byte[]> cache = new EncodedTexts<>(350_000, body -> body.length);
    private final Served first = version("1");

    private static Served version(String digit) {
        return new Served(new ConfigEntry(digit.repeat(2_000), "", "text", "", "", 0, 0, 0), null, "text", 0);
    }

    private byte[] read(String dataId, Served served, Form form) {
        return cache.get(new ConfigKey("public", "G", dataId), served, form, () -> new byte[100_000]);
    }

    @Test
    void eachFormAndGrayReleaseIsEncodedOnce() {
        Served gray = new Served(version("2").entry(), new GrayRule("some", GrayRule.Kind.PERCENT, "5"), "text", 0);
        byte[] plain = read("a", first, Form.PLAIN);
        byte[] gzip = read("a", first, Form.GZIP);
        byte[] ofGray = read("a", gray, Form.PLAIN);

        assertThat(read("a", first, Form.PLAIN)).isSameAs(plain);
        assertThat(read("a", first, Form.GZIP)).isSameAs(gzip).isNotSameAs(plain);
        assertThat(read("a", gray, Form.PLAIN)).isSameAs(ofGray).isNotSameAs(plain);
    }

    @Test
    void aNewTextTypeOrTimeReplacesOnlyItsOwnResponse() {
        byte[] other = read("other", first, Form.PLAIN);
        for (Served next : List.of(
                version("2"), new Served(first.entry(), null, "yaml", 0), new Served(first.entry(), null, "text", 1))) {
            byte[] before = read("a", first, Form.PLAIN);
            assertThat(read("a", next, Form.PLAIN)).isNotSameAs(before);
        }
        assertThat(read("other", first, Form.PLAIN)).isSameAs(other);
    }

    @Test
    void aResponseBeyondTheLimitIsStillShared() {
        ConfigKey key = new ConfigKey("public", "G", "large");

        assertThat(cache.get(key, first, Form.PLAIN, () -> new byte[400_000]))
                .isSameAs(cache.get(key, first, Form.PLAIN, () -> new byte[400_000]));
    }

    @Test
    void beyondTheLimitTheLeastRecentlyReadIsDropped() {
        byte[] a = read("a", first, Form.PLAIN);
        byte[] b = read("b", first, Form.PLAIN);
        List.of("c", "a", "d").forEach(dataId -> read(dataId, first, Form.PLAIN));

        assertThat(read("a", first, Form.PLAIN)).isSameAs(a);
        assertThat(read("b", first, Form.PLAIN)).isNotSameAs(b);
    }
}

package io.registry.server.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.config.ConfigOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class StoredTextTest {

    private static final String KEY = "MDAxMTIyMzM0NDU1NjY3Nzg4OTlhYWJiY2NkZGVlZmY=";
    private static final String CIPHERTEXT = "efbaed71045a97c005f5b8517b1961f9";

    @Test
    void aListWithoutMd5sYieldsTheCiphertextWhetherItDecryptsOrNot() {
        assertThat(stored("a=b", KEY, "")).isEqualTo(CIPHERTEXT);
        assertThat(stored(CIPHERTEXT, KEY, "")).isEqualTo(CIPHERTEXT);
    }

    @Test
    void theMd5RevealsAChangedPlugIn() {
        assertThat(stored("a=b", KEY, ConfigOperator.md5("another mode"))).isNull();
        assertThat(stored("a=b", "a wrapped key", ConfigOperator.md5(CIPHERTEXT)))
                .isNull();
    }

    private static @Nullable String stored(String text, String key, String md5) {
        return StoredText.of(JsonMapper.shared()
                .createObjectNode()
                .put("content", text)
                .put("encryptedDataKey", key)
                .put("md5", md5));
    }
}

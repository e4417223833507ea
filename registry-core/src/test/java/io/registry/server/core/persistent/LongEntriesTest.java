package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.HeapBytes;
import io.registry.server.core.model.config.ConfigBytes;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An entry holds a long text in chunks, which must show neither in its value nor in its counted size. */
class LongEntriesTest {

    private static ConfigEntry entry(String text) {
        return new ConfigEntry(text, "", "", "", "", 0, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 16_382, 16_383, 16_384, 100_000})
    void aTextStaysTheSameWhereverItsLastCharacterFalls(int before) {
        String text = "x".repeat(before) + "😀";
        String other = "x".repeat(before) + "😁";
        ConfigKey key = new ConfigKey("public", "G", "a");
        ConfigEntry entry = entry(text);

        assertThat(entry.text()).isEqualTo(text);
        assertThat(entry).isEqualTo(entry(text)).isNotEqualTo(entry(other));
        assertThat(entry.content().contentEquals(text)).isTrue();
        assertThat(entry.content().contentEquals(other)).isFalse();
        assertThat(ConfigBytes.config(key, entry) - ConfigBytes.config(key, entry("")))
                .isEqualTo(HeapBytes.text(text) - HeapBytes.TEXT);
    }
}

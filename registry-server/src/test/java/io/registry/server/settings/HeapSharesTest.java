package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HeapSharesTest {

    private static final int MB = 1 << 20;

    private final Settings settings = Settings.of(Map.of());

    @Test
    void longerTextsNeedALargerHeap() {
        assertThatThrownBy(() -> new HeapShares(256 * MB).checkText(10 * MB, settings))
                .hasMessageContaining("registry.limits.configuration")
                .hasMessageContaining("at most 5965232 bytes");
        assertThatCode(() -> {
                    new HeapShares(455 * MB).checkText(10 * MB, settings);
                    new HeapShares(64 * MB).checkText(HeapShares.TEXT_BYTES_DEFAULT, settings);
                })
                .doesNotThrowAnyException();
    }
}

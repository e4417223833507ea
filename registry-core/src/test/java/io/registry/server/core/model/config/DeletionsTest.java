package io.registry.server.core.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeletionsTest {

    @Test
    void theLatestDeletionsAreKeptAndARepeatedOneCountsAsLatest() {
        Deletions deletions = Deletions.NONE;
        for (int i = 0; i < Deletions.KEPT; i++) {
            deletions = deletions.plus(key(i), "");
        }

        Deletions full = deletions.plus(key(0), "").plus(key(Deletions.KEPT), "");

        assertThat(IntStream.rangeClosed(0, Deletions.KEPT).filter(i -> !full.contains(key(i), "")))
                .containsExactly(1);
        assertThat(full.digests()).hasSize(Deletions.KEPT);
        assertThat(full.numbers()).hasSize(Deletions.KEPT);
    }

    private static ConfigKey key(int number) {
        return new ConfigKey("public", "G", "entry-" + number);
    }
}

package io.registry.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.RandomText;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabelsTest {

    @ParameterizedTest
    @CsvSource({
        "DEFAULT_GROUP, default-group",
        "Pay_Api.v2, pay-api-v2",
        "providers:com.acme.OrderService:1.0.0:, providers-com-acme-orderservice-1-0-0",
        "__a__b--, a--b",
        "a\ud83d\ude00b, a-b",
        "\u212aelvin\u0130, elvin",
        "___, x-bda25155"
    })
    void namesFoldToDnsLabels(String name, String label) {
        assertThat(Labels.fold(name)).isEqualTo(label);
    }

    @Test
    void onlyALabelBeyond63CharactersEndsWithTheHashOfTheOriginal() {
        assertThat(Labels.fold("_" + "A".repeat(63) + "_")).isEqualTo("a".repeat(63));
        assertThat(Labels.fold("A".repeat(64))).isEqualTo("a".repeat(54) + "-d53eda7a");
    }

    @Test
    void anyTextFoldsToAValidLabelThatFoldsToItself() {
        for (int seed = 0; seed < 3_000; seed++) {
            String name = RandomText.any(new Random(seed));
            String plain = name.replaceAll("[^a-zA-Z0-9]", "-")
                    .replaceAll("^-+|-+$", "")
                    .toLowerCase(Locale.ROOT);

            String label = Labels.fold(name);

            assertThat(label).as("seed %d", seed).matches("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
            assertThat(Labels.fold(label.toUpperCase(Locale.ROOT)))
                    .as("seed %d", seed)
                    .isEqualTo(label);
            if (plain.isEmpty() || plain.length() > 63) {
                assertThat(label).as("seed %d", seed).startsWith(plain.isEmpty() ? "x-" : plain.substring(0, 54));
                assertThat(Labels.fold(name + "_")).as("seed %d", seed).isNotEqualTo(label);
            } else {
                assertThat(label).as("seed %d", seed).isEqualTo(plain);
            }
        }
    }
}

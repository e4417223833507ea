package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.config.YamlAliases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.env.MapPropertySource;

/** A short text cannot stand for an unbounded amount of memory or work. */
class ExpansionTest {

    /** Each value names the one before it several times. */
    private static Map<String, Object> chain(String first, int length, int times) {
        Map<String, Object> values = new HashMap<>(Map.of("k0", first));
        for (int index = 1; index <= length; index++) {
            values.put("k" + index, ("${k" + (index - 1) + "}").repeat(times));
        }
        return values;
    }

    private static PropertyValues values(Map<String, Object> values) {
        return PropertyValues.of(List.of(new MapPropertySource("test", values)));
    }

    static Stream<Named<Map<String, Object>>> excessive() {
        return Stream.of(
                named("doubling", chain("secret", 60, 2)),
                named("doubling an empty value", chain("", 60, 2)),
                named("repeating a long value", chain("secret".repeat(100_000), 1, 10_000)),
                named("a long chain", chain("secret", 10_000, 1)),
                named("nested", Map.of("k", "${".repeat(100_000) + "}".repeat(100_000))),
                named("never closed", Map.of("k", "${".repeat(500_000))));
    }

    @ParameterizedTest
    @MethodSource("excessive")
    void excessivePlaceholdersAreRejectedByKey(Map<String, Object> excessive) {
        assertThatThrownBy(() -> values(excessive).since(values(Map.of())))
                .hasMessageStartingWith("placeholders that expand too far at k")
                .hasMessageNotContaining("secret");
    }

    @Test
    void aChangeSpreadsThroughThousandsOfPlaceholders() {
        assertThat(values(chain("new", 2, 100))
                        .since(values(chain("old", 2, 100)))
                        .keys())
                .containsExactly("k0", "k1", "k2");
    }

    @Test
    void aliasesOfAScalarCountByItsLength() {
        String aliases = "\nlist: [" + "*a,".repeat(2_000) + "]";

        assertThat(YamlAliases.expandTooFar("a: &a x" + aliases)).isFalse();
        assertThat(YamlAliases.expandTooFar("a: &a " + "x".repeat(10_000) + aliases))
                .isTrue();
    }
}

package io.registry.server.core.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GrayRuleTest {

    private static final ConfigKey KEY = new ConfigKey("", "G", "a");

    /** Members of all versions must agree, so the counts are pinned. */
    @Test
    void wideningAPercentageOnlyAddsClients() {
        List<Integer> before = List.of();
        List<Integer> counts = new ArrayList<>();
        for (int percent : List.of(1, 10, 50, 99, 100)) {
            List<Integer> chosen = chosen(KEY, "x", percent);
            assertThat(new HashSet<>(chosen).containsAll(before)).isTrue();
            counts.add(chosen.size());
            before = chosen;
        }
        assertThat(counts).containsExactly(119, 1032, 4998, 9889, 10_000);
    }

    @Test
    void otherReleasesBeginWithOtherClients() {
        assertThat(List.of(chosen(KEY, "x", 1), chosen(KEY, "y", 1), chosen(new ConfigKey("", "G", "b"), "x", 1)))
                .doesNotHaveDuplicates();
    }

    private static List<Integer> chosen(ConfigKey key, String name, int percent) {
        GrayRule rule = new GrayRule(name, GrayRule.Kind.PERCENT, Integer.toString(percent));
        return IntStream.range(0, 10_000)
                .filter(i -> rule.matches(key, new GrayClient("10.0." + i / 250 + "." + i % 250, Map.of(), "")))
                .boxed()
                .toList();
    }
}

package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.console.MemberHistory.Event;
import io.registry.server.console.MemberHistory.Part;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryMergeTest {

    @Test
    void oneRemovalThatMembersSeeAtDifferentTimesIsOneRow() {
        assertThat(rows(removals(40_000), removals(10_000))).containsExactly("10000 [a, b]");
    }

    @Test
    void aSecondRemovalIsShownAlthoughAMemberHasMissedIt() {
        assertThat(rows(removals(40_000, 10_000), removals(10_020))).containsExactly("40000 [a]", "10000 [a, b]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"forgotten", "omitted", "silence"})
    void aRemovalHasTheCauseThatAMemberKnowsAlthoughItExpiredSoonerOnAnother(String expiry) {
        Part missed = new Part(List.of(removal(10_000, expiry)), 0, 0, List.of());

        assertThat(new HistoryMerge(Map.of("a", missed, "b", removals(10_020))).take(10))
                .singleElement()
                .satisfies(row -> {
                    assertThat(row.event().cause()).isEqualTo("withdrawn");
                    assertThat(row.members()).containsExactly("a", "b");
                });
    }

    private static List<String> rows(Part a, Part b) {
        return new HistoryMerge(Map.of("a", a, "b", b))
                .take(10).stream()
                        .map(row -> row.event().atMillis() + " " + row.members())
                        .toList();
    }

    private static Part removals(long... atMillis) {
        return new Part(
                Arrays.stream(atMillis)
                        .mapToObj(each -> removal(each, "withdrawn"))
                        .toList(),
                0,
                0,
                List.of());
    }

    private static Event removal(long atMillis, String cause) {
        return new Event(
                atMillis,
                atMillis,
                "gone",
                new ServiceName("public", "DEFAULT_GROUP", "orders"),
                "10.0.0.1",
                80,
                "DEFAULT",
                "10.0.0.1:80#true",
                null,
                null,
                null,
                cause,
                null,
                null,
                null);
    }
}

package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TableTest {

    @Test
    void cellsShowRoundedMediansRangesAndDashesForWhatIsUnknown() {
        Table table = new Table(List.of("one", "a|b"));
        List.of(900.0, 1.0, 2.345).forEach(value -> table.add("odd", "one", value));
        List.of(556_100.0, 558_100.0).forEach(value -> table.add("even", "one", value));
        List.of(1.0, Double.NaN, 1.0).forEach(value -> table.add("odd", "a|b", value));
        table.add("zero", "a|b", 0);
        table.note("a|b", "no CPU");
        table.note("a|b", "no CPU");

        assertThat(table.markdown()).isEqualTo("""
                |      |                       one | a\\|b |
                | ---- | ------------------------: | ---: |
                | odd  |              2.35 (1-900) |    - |
                | even | 557,000 (556,000-558,000) |    - |
                | zero |                         - |    0 |

                a|b: no CPU.
                """);
    }
}

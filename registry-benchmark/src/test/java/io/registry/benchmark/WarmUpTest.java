package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarmUpTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            100 100 100          | 0  | false
            100 97 94 91         | 0  | false
            300 100 100 100 80   | 0  | false
            300 100 100 100 100  | 50 | false
            300 100 140 98 103   | 5  | true
            """)
    void aCallHasSettledWhenThreeRoundsGainNothingAndTheCompilersRest(String costs, double compiling, boolean settled) {
        WarmUp warmUp = new WarmUp();
        for (String cost : costs.split(" ", -1)) {
            warmUp.add("query", Double.parseDouble(cost), compiling);
        }

        assertThat(warmUp.unsettled().isEmpty()).isEqualTo(settled);
    }
}

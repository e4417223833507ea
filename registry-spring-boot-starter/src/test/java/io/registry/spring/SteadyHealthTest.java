package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SteadyHealthTest {

    /** Each character is a look, or what is reported after it: a dot for well, or the name of what fails. */
    private static String reports(String looks) {
        SteadyHealth health = new SteadyHealth();
        StringBuilder reports = new StringBuilder();
        looks.chars()
                .mapToObj(look -> health.after(look == '.' ? null : Character.toString(look)))
                .forEach(report -> reports.append(Objects.requireNonNullElse(report, ".")));
        return reports.toString();
    }

    @ParameterizedTest
    @CsvSource({
        ".a.a.a., .......",
        "aaa.a..., .aaaaa..",
        "ababab, .bbbbb",
        "aabbb, .aabb",
        "aa..aa....aa........, .aa..aaaa..aaaaaaaa."
    })
    void aChangeTakesTwoLooksAndMoreAfterARelapse(String looks, String expected) {
        assertThat(reports(looks)).isEqualTo(expected);
    }

    @Test
    void aCalmMinuteForgivesTheRelapses() {
        assertThat(reports("aa..aa...." + ".".repeat(30) + "aa..")).endsWith(".aa.");
    }

    @Test
    void anHourOfFlappingChangesAtMostTwiceInEightLooks() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            StringBuilder looks = new StringBuilder();
            while (looks.length() < 1_800) {
                looks.append(
                        String.valueOf("..ab".charAt(random.nextInt(4))).repeat(1 + random.nextInt(1 + seed % 10)));
            }
            int changes = reports(looks.toString()).replaceAll("(.)\\1+", "$1").length() - 1;

            assertThat(changes).as("seed %d", seed).isLessThanOrEqualTo(looks.length() / 4);
        }
    }
}

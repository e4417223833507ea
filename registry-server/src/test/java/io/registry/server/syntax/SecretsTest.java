package io.registry.server.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsTest {

    /** The samples mark what must be hidden. {@code EditorIT} gives them to the console. */
    @Test
    void secretsAreFoundInEachFormat() throws IOException {
        String samples = Files.readString(Path.of("src/test/resources/config/masked.txt"));
        for (String sample : (samples + "====" + samples.replace("\n", "\r\n")).split("====", -1)) {
            assertThat(Secrets.mask(sample.replaceAll("[«»]", ""))).isEqualTo(sample.replaceAll("«.*?»", Secrets.MASK));
        }
    }

    @Test
    void aLongValueIsHiddenWhole() {
        for (String start : List.of("\"", "'", "\"\"\"", "[", "|\n  ")) {
            assertThat(Secrets.mask("token: " + start + "x ".repeat(200_000))).doesNotContain("x");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "secrets.mail, one, ********",
        "env[0].value, one, ********",
        "db.url, redis://u:one@cache, redis://u:********@cache",
        "chat.max-tokens, 5, 5"
    })
    void aValueIsMaskedByItsKey(String key, String value, String shown) {
        assertThat(Secrets.mask(key, value)).isEqualTo(shown);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            YAML | a: 1⏎password: *hunter2           | 2
            YAML | secrets:⏎  mail: *hunter2         | 2
            JSON | {"password": hunter2}             | 1
            XML  | <password>a&hunter2</password>    | 1
            """)
    void aSyntaxErrorQuotesNoSecret(Syntax syntax, String text, int line) {
        SyntaxError error = Objects.requireNonNull(
                syntax.check(text.replace('⏎', '\n'), () -> 0).error());

        assertThat(error.describe())
                .startsWith("line " + line)
                .contains("a secret")
                .doesNotContain("hunter");
    }
}

package io.registry.server.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts of chat messages, of which those for problems are read from the console's scripts. */
class WordsTest {

    @Test
    void everyProblemHasItsChineseSentencesAndTitle() {
        Words words = new Words(Language.ZH);
        for (Reason reason : Reason.values()) {
            for (String family : Set.of("text.", "advice.")) {
                String key = family + reason.externalName();
                assertThat(words.find(key, name -> "x").orElse("")).as(key).containsPattern("\\p{IsHan}");
            }
        }
        for (Problem.Kind kind : Problem.Kind.values()) {
            assertThat(words.of("problem." + kind.externalName())).containsPattern("\\p{IsHan}");
        }
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    void everyLimitHasAName(Language language) {
        Words words = new Words(language);
        for (Reason reason : Reason.values()) {
            if (reason.warning("").kind() == Problem.Kind.CAPACITY) {
                assertThat(words.of("limit." + reason.externalName())).isNotBlank();
            }
        }
    }

    @Test
    void theScriptsAreReadToTheLetter() {
        Words words = new Words(Language.EN);

        for (Reason reason : Reason.values()) {
            assertThat(words.find("advice." + reason.externalName(), name -> "{" + name + "}"))
                    .contains(reason.consoleAdvice());
        }
    }

    @Test
    void theLayoutOfAScriptDoesNotMatter() {
        assertThat(Words.parse("export default{\"a\" :\r\n\t\"it's\",'b':'\\'x\\': //y' // 'c': 'old'\n}"))
                .isEqualTo(Map.of("a", "it's", "b", "'x': //y"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'a': 'one' + 'two'", "'a': `one`", "a: 'one'", "'a': 'one\\ntwo'", "...others"})
    void aTextThatCannotBeReadIsNotSkipped(String property) {
        assertThatThrownBy(() -> Words.parse("export default {" + property + "};"))
                .hasMessageContaining("unread in a script");
    }

    @Test
    void aTextNeedsAllItsValuesAndTakesThemLiterally() {
        Words words = new Words(Language.EN);

        assertThat(words.find("text.loop-stuck", name -> null)).isEmpty();
        assertThat(words.find("text.loop-stuck", name -> "$1{x}")).contains("The event loop of $1{x} is stuck.");
    }

    @Test
    void bothLanguagesHaveTheSameTextsWithTheSameValues() throws IOException {
        assertThat(placeholders("zh")).hasSizeGreaterThan(20).containsAllEntriesOf(placeholders("en"));
    }

    private static Map<String, Set<String>> placeholders(String language) throws IOException {
        Properties texts = new Properties();
        try (Reader in = Files.newBufferedReader(Path.of("src/main/resources/notify", language + ".properties"))) {
            texts.load(in);
        }
        return texts.stringPropertyNames().stream()
                .collect(Collectors.toMap(
                        key -> key,
                        key -> Pattern.compile("\\{\\w+}")
                                .matcher(texts.getProperty(key))
                                .results()
                                .map(MatchResult::group)
                                .collect(Collectors.toSet())));
    }
}

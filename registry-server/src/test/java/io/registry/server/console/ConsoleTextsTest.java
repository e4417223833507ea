package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.member.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The console's texts, compared with each other and with the sources of problems, most of which are hard to cause. */
class ConsoleTextsTest {
    private static final Path SERVER = Path.of("src/main/java/io/registry/server");
    private static final Path LANGUAGES = Path.of("src/main/resources/console/lang");

    private static final Pattern TEXT = Pattern.compile("(?m)^  (?:'([^']+)'|(\\w+)):\\s+(['\"].*),$");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    /** The arguments that name a reason, and the rest of their statement, which adds the values. */
    private static final Pattern REASONS = Pattern.compile(
            "(?s)\\b(?:because|starting|notServing|off)\\(\\s*((?:[\\w.()]+ \\? \"[^\"]+\" : )?\"[^\"]+\")(?=(.*?);\n)");

    private static final Pattern SHORTAGE = Pattern.compile("new Resource\\(\\s*\"([^\"]+)\"");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"");
    private static final Pattern VALUE = Pattern.compile("\\.with\\(\"(\\w+?)(?:sMillis)?\"");

    @Test
    void bothLanguagesHaveTheSameTextsWithTheSamePlaceholders() throws IOException {
        assertThat(placeholders("zh")).hasSizeGreaterThan(500).containsExactlyInAnyOrderEntriesOf(placeholders("en"));
    }

    @Test
    void everyProblemHasItsSentencesAndFillsThem() throws IOException {
        Map<String, Set<String>> texts = placeholders("en");
        Map<String, Set<String>> reasons = valuesByReason();

        for (Problem.Kind kind : Problem.Kind.values()) {
            assertThat(texts).containsKey("problem." + kind.externalName());
        }
        for (String family : List.of("text.", "advice.")) {
            assertThat(texts.keySet().stream().filter(key -> key.startsWith(family)))
                    .containsExactlyInAnyOrderElementsOf(
                            reasons.keySet().stream().map(family::concat).toList());
            reasons.forEach((reason, values) ->
                    assertThat(texts.get(family + reason)).as(family + reason).isSubsetOf(values));
        }
    }

    /** Returns the placeholders of each text. All files make one object, so a key may occur only once. */
    private static Map<String, Set<String>> placeholders(String language) throws IOException {
        String all = Files.readString(LANGUAGES.resolve(language + ".js"))
                + String.join("", sources(LANGUAGES.resolve(language)));
        return TEXT.matcher(all)
                .results()
                .collect(Collectors.toMap(
                        text -> text.group(text.group(1) == null ? 2 : 1), text -> found(PLACEHOLDER, text.group(3))));
    }

    private static Map<String, Set<String>> valuesByReason() throws IOException {
        Map<String, Set<String>> reasons = new TreeMap<>();
        for (String source : sources(SERVER)) {
            // The package cluster only copies and decodes problems.
            if (source.contains("new Problem(") && !source.startsWith("package io.registry.server.core.member;")) {
                assertThat(source.split("\\.because\\(", -1))
                        .as("a reason for each problem")
                        .hasSameSizeAs(source.split("new Problem\\(", -1));
                for (MatchResult statement : REASONS.matcher(source).results().toList()) {
                    found(QUOTED, statement.group(1))
                            .forEach(reason -> reasons.put(reason, values(statement.group(2))));
                }
            }
            found(SHORTAGE, source).forEach(reason -> reasons.put(reason, Set.of("member", "count")));
        }
        return reasons;
    }

    private static Set<String> values(String statement) {
        Set<String> values = new HashSet<>(found(VALUE, statement));
        values.add("subject");
        if (statement.contains(".about(")) {
            values.add("service");
        }
        return values;
    }

    private static Set<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(each -> each.group(1)).collect(Collectors.toSet());
    }

    private static List<String> sources(Path directory) throws IOException {
        List<String> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.add(Files.readString(file));
            }
        }
        return sources;
    }
}

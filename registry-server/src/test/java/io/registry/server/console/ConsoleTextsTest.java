package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.ErrorCode;
import io.registry.server.auth.DenialKind;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.model.Fault;
import io.registry.server.diagnostics.LargestShare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The console's texts, compared with each other and with the reasons of problems. */
class ConsoleTextsTest {
    private static final String REWRITE = "tests.reasons.rewrite";
    private static final Path LANGUAGES = Path.of("src/main/resources/console/lang");

    private static final Pattern TEXT = Pattern.compile("(?m)^  (?:'([^']+)'|(\\w+)):\\s+(['\"].*),$");
    private static final List<String> BEHIND_ROUTES = Stream.concat(
                    Stream.of("api", "archive", "audit", "auth", "console", "http", "raft", "syntax", "traffic")
                            .map(name -> "src/main/java/io/registry/server/" + name),
                    Stream.of("../registry-core/src/main/java"))
            .toList();

    /** The codes that say too little for a sentence, and the start of the message. */
    private static final Pattern KINDLESS = Pattern.compile("new RegistryException\\(\\s*ErrorCode\\."
            + "(\\w+_PARAMETER|NOT_FOUND|ILLEGAL_STATE|OVER_LIMIT|FORBIDDEN|NAMESPACE_IN_USE),(?:[^;\"]*\"([^\"]*))?");

    private static final Pattern TYPE = Pattern.compile("(?m)^(?:\\w+ )*(?:class|record|enum|interface) (\\w+)");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    @Test
    void bothLanguagesHaveTheSameTextsWithTheSamePlaceholders() throws IOException {
        assertThat(placeholders("zh")).hasSizeGreaterThan(500).containsExactlyInAnyOrderEntriesOf(placeholders("en"));
    }

    @Test
    void everyKindOfProblemHasATitle() throws IOException {
        assertThat(placeholders("en").keySet())
                .containsAll(Stream.of(Problem.Kind.values())
                        .map(kind -> "problem." + kind.externalName())
                        .toList());
    }

    /** The other language has the same texts and placeholders. */
    @Test
    void everyKindOfErrorHasASentenceWithItsValues() throws IOException {
        Map<String, Set<String>> texts = placeholders("en");
        for (ErrorCode code : ErrorCode.values()) {
            assertThat(texts.get("error." + Fault.kind(code))).as("%s", code).isSubsetOf("detail");
        }
        for (Fault fault : Fault.values()) {
            assertThat(texts.get("error." + Fault.kind(fault)))
                    .as("%s", fault)
                    .filteredOn(name -> !name.equals("detail"))
                    .containsExactlyInAnyOrderElementsOf(fault.names());
        }
        assertThat(texts.keySet())
                .containsAll(EnumSet.complementOf(EnumSet.of(DenialKind.OTHER)).stream()
                        .map(kind -> "denial." + Fault.kind(kind))
                        .toList());
    }

    /** The console shows these as a general sentence, with the message as a detail. Give a kind to any that users meet. */
    @Test
    void theErrorsWithoutAKindAreListed() throws IOException {
        Set<String> found = new TreeSet<>();
        for (String behindRoutes : BEHIND_ROUTES) {
            for (String source : sources(Path.of(behindRoutes))) {
                String type = TYPE.matcher(source)
                        .results()
                        .map(each -> each.group(1))
                        .findFirst()
                        .orElse("");
                KINDLESS.matcher(source)
                        .results()
                        .forEach(each -> found.add(
                                (type + " " + each.group(1) + " " + Objects.requireNonNullElse(each.group(2), ""))
                                        .strip()));
            }
        }
        Path file = Path.of("src/test/resources/errors-without-kind.txt");
        if (Boolean.getBoolean(REWRITE)) {
            Files.write(file, found);
        }

        assertThat(found)
                .as("give them a Fault, or list them with -D%s", REWRITE)
                .hasSameElementsAs(Files.readAllLines(file));
    }

    @Test
    void englishSentencesMatchTheReasons() throws IOException {
        Path file = LANGUAGES.resolve("en/problems.js");
        String current = Files.readString(file).replace("\r\n", "\n");
        StringBuilder rendered = new StringBuilder(current.substring(0, current.indexOf("  'holder.")));
        for (LargestShare.Kind kind : LargestShare.Kind.values()) {
            rendered.append(property("holder." + kind.externalName(), kind.sentence()));
        }
        rendered.append(property("holder.advice", LargestShare.ADVICE));
        for (Reason reason : Reason.values()) {
            rendered.append(property("text." + reason.externalName(), reason.consoleText()));
            rendered.append(property("advice." + reason.externalName(), reason.consoleAdvice()));
        }
        rendered.append("};\n");
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(file, rendered);
        }

        assertThat(Files.readString(file))
                .as("rewrite with: mvn test -pl registry-server -am -Dtest=ConsoleTextsTest -D%s", REWRITE)
                .isEqualToNormalizingNewlines(rendered);
    }

    /** Quotes and wraps as Prettier does. */
    private static String property(String key, String text) {
        String quote = text.contains("'") ? "\"" : "'";
        String name = "  '" + key + "':";
        String value = quote + text + quote + ",";
        return name + (name.length() + value.length() < 120 ? " " : "\n    ") + value + "\n";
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

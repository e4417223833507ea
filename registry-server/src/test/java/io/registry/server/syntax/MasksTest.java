package io.registry.server.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.json.JsonMapper;

class MasksTest {

    private static final List<String> PIECES = List.of(
            "hush", "hush", "hush: ", "hush=", " ", "\n", "\n  ", "\"", "'", "\\", " #", "- ", ",", "{", "}", "[", "]",
            "|", "&", "!", ":", "---", "//");

    /** The samples mark what must be hidden. */
    @ParameterizedTest
    @CsvSource({"SCREEN, masked.txt", "LOG, masked-for-logs.txt"})
    void eachFormatIsMasked(Masks masks, String file) throws IOException {
        String samples = Files.readString(Path.of("src/test/resources/config", file));
        for (String sample : (samples + "====\n" + samples.replace("\n", "\r\n")).split("====\\R", -1)) {
            for (String start : List.of("", "\uFEFF")) {
                assertThat(masks.content("app", start + sample.replaceAll("[«»]", "")))
                        .isEqualTo(start + sample.replaceAll("«.*?»", Masks.MASK));
            }
        }
    }

    @Test
    void whateverRealWritersMakeOfAValueIsHiddenAndTheKeysStay() throws IOException {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            Map<String, Object> tree = tree(random, 2);
            for (String content : written(random, tree)) {
                assertThat(Masks.LOG.content("app.yaml", content))
                        .as("seed %d:%n%s", seed, content)
                        .doesNotContain("hush")
                        .contains("last")
                        .hasLineCount((int) content.lines().count());
            }
            for (String content : written(random, Map.of("secrets", tree))) {
                assertThat(Masks.SCREEN.content("app.yaml", content))
                        .as("seed %d:%n%s", seed, content)
                        .doesNotContain("hush");
            }
        }
    }

    private static Map<String, Object> tree(Random random, int depth) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("first", text(random));
        tree.put("list", List.of(text(random), depth == 0 ? List.of(text(random)) : tree(random, depth - 1)));
        tree.put("last", text(random));
        return tree;
    }

    private static String text(Random random) {
        return Stream.generate(() -> PIECES.get(random.nextInt(PIECES.size())))
                .limit(1 + random.nextInt(8))
                .collect(Collectors.joining());
    }

    private static List<String> written(Random random, Map<String, Object> tree) throws IOException {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(
                random.nextBoolean() ? DumperOptions.FlowStyle.BLOCK : DumperOptions.FlowStyle.FLOW);
        options.setDefaultScalarStyle(
                DumperOptions.ScalarStyle.createStyle(random.nextBoolean() ? null : "\"'|>".charAt(random.nextInt(4))));
        options.setWidth(10 + random.nextInt(70));
        Properties properties = new Properties();
        tree.forEach((key, value) -> properties.put(key + ".text", value.toString()));
        StringWriter stored = new StringWriter();
        properties.store(stored, null);
        return List.of(
                new Yaml(options).dump(tree),
                JsonMapper.shared().writeValueAsString(tree),
                JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(tree),
                stored.toString());
    }

    @Test
    void aLogGetsTheTagsOfXml() {
        String sample = """
                «<?xml version="1.0"?>»
                <beans>
                  «<!-- <old a="one"/> -->»
                  <bean id="«one»" dir='«C:\\»'
                      class="«a>b»"/>
                  <url>«one»</url><sql>«<![CDATA[<one>]]>»</sql>
                  <login>«a<one!»</login>
                </beans>
                «<one»""";

        assertThat(Masks.LOG.content("app.xml", sample.replaceAll("[«»]", "")))
                .isEqualTo(sample.replaceAll("«.*?»", Masks.MASK));
    }

    @Test
    void aLongValueIsHiddenWhole() {
        for (String start : List.of("\"", "'", "\"\"\"", "[", "|\n  ", "[".repeat(100_000))) {
            assertThat(Masks.SCREEN.content("", "token: " + start + "x ".repeat(200_000)))
                    .doesNotContain("x");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            store.db.password | one: two   | ********       | ********
            store.db.user     | one        | one            | ********
            store.db.maxConn  | 30         | 30             | 30
            db-secrets.yaml   | user: one  | user: ******** | user: ********
            login             | one=two    | one=two        | ********=********
            app               | timeout=30 | timeout=30     | timeout=30
            """)
    void theNameOfTheEntryCounts(String dataId, String content, String onScreen, String inLog) {
        assertThat(Masks.SCREEN.content(dataId, content)).isEqualTo(onScreen);
        assertThat(Masks.LOG.content(dataId, content)).isEqualTo(inLog);
        assertThat(Masks.NONE.content(dataId, content)).isEqualTo(content);
    }

    @ParameterizedTest
    @CsvSource({
        "secrets.mail, 5, ********, ********",
        "db.url, redis://u:one@cache, redis://u:********@cache, ********",
        "db.user, one: 1, one: 1, ********",
        "chat.max-tokens, 5, 5, 5"
    })
    void aValueIsMaskedByItsPath(String path, String value, String onScreen, String inLog) {
        assertThat(Masks.SCREEN.value("app.yaml", path, value)).isEqualTo(onScreen);
        assertThat(Masks.LOG.value("app.yaml", path, value)).isEqualTo(inLog);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            YAML | a: 1⏎password: *hunter2           | 2 | a secret
            YAML | secrets:⏎  mail: *hunter2         | 2 | a secret
            JSON | {"password": hunter2}             | 1 | a secret
            XML  | <password>a&hunter2</password>    | 1 | a secret
            YAML | a: *hunter2                       | 1 | undefined alias
            YAML | a: !hunter2!x y                   | 1 | undefined tag handle
            JSON | {"a": hunter2}                    | 1 | Unrecognized token
            XML  | <a>b&hunter2</a>                  | 1 | reference to entity
            XML  | <a>b<hunter2!</a>                 | 1 | Element type
            """)
    void aSyntaxErrorQuotesNoValue(Syntax syntax, String text, int line, String message) {
        SyntaxError error = Objects.requireNonNull(
                syntax.check(text.replace('⏎', '\n'), () -> 0).error());

        assertThat(error.describe())
                .startsWith("line " + line)
                .contains(message)
                .doesNotContain("hunter");
    }
}

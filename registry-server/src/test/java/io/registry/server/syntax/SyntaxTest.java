package io.registry.server.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;

class SyntaxTest {
    private static final String INTERNALS =
            "(?s).*(Exception|Feature|Constraints|java\\.|snakeyaml|jackson|`|_[A-Z]{3}).*";

    private static String check(Syntax syntax, String text) {
        SyntaxError error = syntax.check(text, () -> 0).error();
        return error == null ? "valid" : error.line() + ":" + error.column() + " " + error.message();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            YAML | a: 1⏎a: 2        | duplicate-key
            YAML | a:⏎\tb: 1        | yaml-tab
            YAML | a: @b@           | yaml-quotes
            YAML | a: 1⏎b: "x⏎c: 2  | yaml-open-quote?line=2
            YAML | a: 1⏎b⏎c: 2      | yaml-colon?line=2
            YAML | a: 1⏎  b: 2      | yaml-indentation
            YAML | a:⏎  b: 1⏎ c: 2  | yaml-indentation
            YAML | a: [1            | bad-syntax
            JSON | [1               | ends-early
            """)
    void namesTheKindOfAUsualMistake(Syntax syntax, String text, String fault) {
        assertThat(syntax.check(text.replace('⏎', '\n'), () -> 0).error())
                .extracting(SyntaxError::fault)
                .isEqualTo(fault);
    }

    private static String repeat(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            YAML       | a: 1⏎---⏎b: 1⏎b: 2           | 4:1 found duplicate key b
            YAML       | a:⏎\tb: 1                     | 2:1 found character '\\t(TAB)'
            YAML       | a: 1⏎b: \1x                   | 2:4 the character U+0001
            YAML       | a: 1⏎b：2⏎⏎c: 3               | 2:2 U+FF1A
            YAML       | a:⏎  b：2⏎  c: 3              | 2:4 U+FF1A
            YAML       | a: 1⏎b:2                      | 2:2 this is read as one text
            YAML       | a: 1⏎b: c: 2                  | 2:5 mapping values
            YAML       | a: !!int x                    | 1:4 not a valid !!int
            YAML       | rules:⏎- !SHARDING⏎  tables: {t: 1}⏎- !SINGLE [a]⏎- !Ref b | valid
            YAML       | a: !!java.io.File b⏎c: !<tag:example.com,2024:d> {e: 1} | valid
            YAML       | {!A k: 1, !B k: 2}            | valid
            YAML       | {!A k: 1, !A k: 2}            | 1:11 found duplicate key
            YAML       | - !SHARDING⏎  t: 1⏎  t: 2     | 3:3 found duplicate key t
            YAML       | a: !List [!!int x]            | 1:11 not a valid !!int
            YAML       | a: &a [*a]                    | 1:8 the alias a is inside
            JSON       | \uFEFF{"a": [1, null]}⏎       | valid
            JSON       | {⏎"a": 1,⏎}                   | 3:1 Unexpected character ('}'
            JSON       | {} {}                         | 1:4 more text
            JSON       | {⏎// no⏎}                     | 2:1 Unexpected character ('/'
            JSON       | [1                            | 1:3 Unexpected end-of-input
            PROPERTIES | # \\user⏎a=\\u00e9\\\\user⏎名 | valid
            PROPERTIES | # \\user⏎dir=C:\\users        | 2:7 \\u needs four
            PROPERTIES | a=\\⏎#\\u12                   | 2:2 \\u needs four
            XML        | \uFEFF<?xml version="1.0" encoding="GBK"?><a>名&lt;</a> | valid
            XML        | <a>⏎<b></a>                   | 2:6 The element type "b" must be terminated
            XML        | <!DOCTYPE a [                 | 1:14 the text ends before
            XML        | <a/><a/>                      | 1:6 The markup in the document
            """)
    void errorHasItsLineAndColumn(Syntax syntax, String text, String expected) {
        for (String lineEnd : new String[] {"\n", "\r\n"}) {
            assertThat(check(syntax, text.replace("⏎", lineEnd)))
                    .startsWith(expected)
                    .doesNotMatch(INTERNALS);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFa: 1\n---\na: 2\n...\n",
                "# only a comment",
                "just text",
                "- a\n- b",
                "a: ${B:c}\nd: {{e}}",
                "a: &a {b: 1}\nc:\n  <<: *a\n  b: 2",
                "a: 2024-13-45\n2024-01-01: b\n2024-1-1: c",
                "a: !!binary aGk=\nb: !!set {c}",
                "on: 1\nyes: 2",
                "1: a\n'1': b",
                "a: {b: 1, b: 2}",
                "a: @version@",
                "a: *.yml",
                "a: *missing",
                "a: !!map b",
                "a: ._",
                "a: \"\\UFFFFFFFF\"",
                "a: \"C:\\dir\"",
                "a:\n  <<: b",
                "a: b: c",
                "a:\n  b: 1\n c: 2"
            })
    void yamlIsJudgedAsBySpringBoot(String text) {
        Throwable refusal = catchThrowable(() ->
                new YamlPropertySourceLoader().load("a", new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8))));

        assertThat(check(Syntax.YAML, text).equals("valid")).as("%s", refusal).isEqualTo(refusal == null);
    }

    @Test
    void aliasesOfALongValueAreBounded() {
        String text = "a: &a " + "word ".repeat(20_000) + "\nb: &b [" + "*a,".repeat(30) + "]\nc: {? *b : 1, ? *b : 2}";
        assertThat(String.valueOf(Syntax.YAML.check(text, () -> 0))).contains("aliases for more than");
    }

    @Test
    void largeOrdinaryYamlIsValid() {
        assertThat(check(Syntax.YAML, "base: &b {a: 1}\n" + repeat(3_000, i -> "k" + i + ": [*b, 😀😀😀]\n")))
                .isEqualTo("valid");
    }

    @Test
    void depthAndExpansionAreBounded() {
        assertThat(check(Syntax.YAML, "[".repeat(100_000))).contains("Nesting Depth exceeded");
        assertThat(check(Syntax.YAML, "k0: &0 a\n" + repeat(40, i -> "k%d: &%1$d [*%d, *%2$d]\n".formatted(i + 1, i))))
                .contains("more than 250000 keys and values");
        assertThat(check(Syntax.YAML, "k0: &0 a\n" + repeat(300, i -> "k%d: &%1$d [*%d]\n".formatted(i + 1, i))))
                .contains("more than 200 levels");
        assertThat(check(Syntax.YAML, "!!int " + "1".repeat(2_000))).contains("a number of more than");
        assertThat(check(Syntax.JSON, "[".repeat(100_000)))
                .contains("nesting depth")
                .doesNotMatch(INTERNALS);
        assertThat(check(Syntax.XML, "<a>".repeat(100_000))).contains("depth");
        String doubling = repeat(40, i -> "<!ENTITY e%d '&e%d;&e%2$d;'>".formatted(i + 1, i));
        assertThat(check(Syntax.XML, "<!DOCTYPE a [<!ENTITY e0 'x'>" + doubling + "]><a>&e40;</a>"))
                .contains("entity expansions");
        String chain = repeat(20_000, i -> "<!ENTITY e%d '&e%d;'>".formatted(i, i + 1));
        assertThat(check(Syntax.XML, "<!DOCTYPE a [" + chain + "]><a>&e0;</a>")).contains("more than 500 declared");
    }

    @ParameterizedTest
    @EnumSource
    void timeIsBounded(Syntax syntax) {
        AtomicLong nanos = new AtomicLong();

        assertThatThrownBy(() -> syntax.check(" ".repeat(100_000), () -> nanos.addAndGet(1_000_000_000)))
                .hasMessageContaining("not checked within 5 s");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<!DOCTYPE a SYSTEM 'FILE'><a>&declaredThere;</a>",
                "<!DOCTYPE a [<!ENTITY e SYSTEM 'FILE'>]><a>&e;</a>",
                "<!DOCTYPE a [<!ENTITY % e SYSTEM 'FILE'>%e;]><a/>",
                "<a xmlns:x='http://www.w3.org/2001/XInclude'><x:include href='FILE'/></a>"
            })
    void nothingExternalIsRead(String text, @TempDir Path directory) throws IOException {
        Path malformed = Files.writeString(directory.resolve("malformed"), "<<");

        assertThat(check(Syntax.XML, text.replace("FILE", malformed.toUri().toString())))
                .isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            YAML       | a: &x {b: !!int 1, c: "\\u00e9"}⏎d:⏎  <<: *x⏎  e: !!omap [f: 1.5]⏎--- >2⏎  g
            JSON       | {"a": [1.5e3, -0, true, null, NaN], "b": {"c": "\\u00e9"}}
            PROPERTIES | a=\\u00e9\\⏎ b⏎#c
            XML        | <?xml version="1.0"?><!DOCTYPE a [<!ENTITY e "f">]><a b='&e;'><![CDATA[c]]><!--d-->&#9;</a>
            """)
    void damagedTextNeverShowsInternals(Syntax syntax, String sample) {
        Random random = new Random(1);
        String alphabet = sample + "\0+/'\t";
        for (int i = 0; i < 500; i++) {
            StringBuilder text = new StringBuilder(sample);
            text.setCharAt(random.nextInt(text.length()), alphabet.charAt(random.nextInt(alphabet.length())));
            text.setLength(i % 4 == 0 ? random.nextInt(text.length()) : text.length());

            assertThat(check(syntax, text.toString().replace('⏎', '\n')))
                    .as("%s", text)
                    .matches("valid|[1-9]\\d*:[1-9]\\d* .+")
                    .doesNotMatch(INTERNALS);
        }
    }

    @ParameterizedTest
    @CsvSource({"json, a.yml, JSON", "text, a.YML, YAML", "'', a.xml, XML", "html, a.xml,", "text, json,"})
    void formatIsTheTypeOrElseTheExtension(String type, String dataId, @Nullable Syntax syntax) {
        assertThat(Syntax.of(type, dataId)).isEqualTo(syntax);
    }
}

package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.registry.api.model.Config;
import io.registry.spring.internal.ImportLocation;
import io.registry.spring.internal.config.EntryParser;
import io.registry.spring.internal.config.EntryText;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.context.config.ConfigDataLocation;

/** Locations and texts, without a registry. */
class EntryParserTest {

    private final EntryParser parser = new EntryParser(getClass().getClassLoader());

    private static ImportLocation location(String text) {
        return ImportLocation.parse(ConfigDataLocation.of("registry:" + text));
    }

    private EntryText parse(ImportLocation location, String type, String text) {
        return parser.parse(location, Optional.of(new Config(location.dataId(), "G", text, type, "", false)));
    }

    static Stream<Arguments> texts() {
        return Stream.of(
                arguments("a.properties", "text", "\uFEFFa.b=grüß 世界 😀\r\nc=d\r\n", "grüß 世界 😀"),
                arguments("a.properties", "yaml", "a.b=\\é\\\\é\\u00e9$1\\\r\n  \\😀", "é\\éé$1😀"),
                arguments("a.YML", "text", "\uFEFFa:\r\n  b: 世界 😀\r\n", "世界 😀"),
                arguments("a.json", "text", "{\n\t\"a\":\t{\"b\":\"x\\/y\\\\/\\t\\ud83d\\ude00\"}\n}", "x/y\\/\t😀"),
                arguments("com.shop.orders", "yaml", "a: {b: by type}", "by type"),
                arguments("a.yaml", "yaml", "document: x\na.b: y", "y"),
                arguments(
                        "a.xml",
                        "xml",
                        "<!DOCTYPE properties SYSTEM \"http://java.sun.com/dtd/properties.dtd\">"
                                + "<properties><entry key=\"a.b\">é</entry></properties>",
                        "é"));
    }

    @ParameterizedTest
    @MethodSource("texts")
    void theExtensionOrElseTheTypeChoosesTheParser(String dataId, String type, String text, String value) {
        assertThat(parse(location(dataId), type, text)
                        .documents()
                        .get(0)
                        .properties()
                        .getProperty("a.b"))
                .isEqualTo(value);
    }

    static Stream<Arguments> malformed() {
        return Stream.of(
                arguments("a.yaml", "a: 1\nb: secret: x", "at line 2, column 10 (expected: well-formed yaml)"),
                arguments("a.yaml", "secret: 1\nsecret: 2", "DuplicateKeyException at line 2, column 1"),
                arguments("a.yaml", "password:secret", "a document without keys"),
                arguments("a.json", "[\"secret\"]", "a document without keys"),
                arguments("a.json", "{\"a\": \"secret\"", "well-formed json"),
                arguments("a.properties", "a=\\usecret", "well-formed properties"),
                arguments("a", "secret", "type: text (expected: an extension or a type of"),
                arguments("a.yaml", "spring.profiles: secret", "spring.profiles (expected: spring.config.activate"),
                arguments("a.yaml", "spring.config.activate.on-profile: a & secret | c", "an invalid spring.config"),
                arguments("a.yaml", "spring.config.activate.on-cloud-platform: secret", "an invalid spring.config"),
                arguments(
                        "a.yaml",
                        "spring.config.activate.on-profile: a\nspring.profiles.active: secret",
                        "spring.profiles.active (expected: only in"));
    }

    @ParameterizedTest
    @MethodSource("malformed")
    void aMalformedTextIsNamedButNotQuoted(String dataId, String text, String message) {
        assertThatThrownBy(() -> parse(location(dataId), "text", text))
                .hasMessageStartingWith("registry:DEFAULT_GROUP/" + dataId + ": ")
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?group=A                 | data id: nothing (expected: 1 to 256 letters
            a/b/c.yaml               | registry:a/b/c.yaml: data id: b/c.yaml (expected:
            /a.yaml                  | group: nothing (expected: 1 to 128 letters
            A/a.yaml?group=B         | group: B (expected: the group either before the slash or as an option)
            a.yaml?password=secret   | registry:a.yaml: option: password (expected: group or refresh
            a.yaml?                  | option: nothing (expected:
            a.yaml?group             | group: nothing (expected: 1 to 128 letters
            a.yaml?refresh=no        | refresh: no (expected: true or false)
            a.yaml?group=A&group=B   | group: B (expected: the option only once)
            """)
    void aBadLocationIsRejected(String text, String message) {
        assertThatThrownBy(() -> location(text)).hasMessageContaining(message).hasMessageNotContaining("secret");
    }

    @Test
    void theNameOfALocationIsALocation() {
        ImportLocation orders = location("orders.yaml?group=ORDERS");

        assertThat(ImportLocation.parse(ConfigDataLocation.of(orders.name()))).isEqualTo(orders);
        assertThat(location("ORDERS/orders.yaml?refresh=false").refresh()).isFalse();
    }

    @Test
    void aProfileGoesBeforeAnExtensionThatNamesAFormat() {
        assertThat(location("a.b.yaml?group=G&refresh=false").ofProfile("prod", parser.extension("a.b.yaml")))
                .contains(new ImportLocation("a.b-prod.yaml", "G", false, true, true));
        assertThat(location("a.b").ofProfile("prod", parser.extension("a.b")).map(ImportLocation::dataId))
                .contains("a.b-prod");
        assertThat(location("a").ofProfile("x@y", "")).isEmpty();
    }
}

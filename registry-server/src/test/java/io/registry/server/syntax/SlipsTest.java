package io.registry.server.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the tables, ⏎ stands for a line end, ␣ for a no-break space, and ∅ for a space of zero width. */
class SlipsTest {

    private static List<String> warnings(Syntax syntax, String text, String lineEnd) {
        SyntaxReport report =
                syntax.check(text.replace("⏎", lineEnd).replace('␣', '\u00A0').replace('∅', '\u200B'), () -> 0);
        assertThat(report.error()).isNull();
        return report.warnings().stream()
                .map(each -> each.line() + ":" + each.column() + " " + each.message())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
            YAML       ¦ shop:⏎␣␣limit: 60              ¦ 2:1 U+00A0 (no-break space) only looks like a space
            YAML       ¦ shop:⏎\u3000limit: 60          ¦ 2:1 U+3000
            YAML       ¦ a: 😀😀⏎li∅mit: 60             ¦ 2:3 U+200B (zero width space) is invisible
            YAML       ¦ shop:⏎  limit:60               ¦ 2:8 this is read as one text
            YAML       ¦ limit:60                       ¦ 1:6 this is read as one text
            YAML       ¦ a: 1⏎---⏎shop.limit = 60       ¦ 3:12 this is read as one text
            YAML       ¦ shop: {limit:60}               ¦ 1:13 this is read as one text
            YAML       ¦ a: 1⏎  url:http://shop         ¦ 2:6 this is read as one text
            YAML       ¦ shop:⏎  name：商店             ¦ 2:7 U+FF1A
            YAML       ¦ shop:⏎  limit:␣60              ¦ 2:9 U+00A0
            YAML       ¦ limit: 60␣                     ¦ 1:10 U+00A0
            YAML       ¦ limit: 60␣# most               ¦ 1:10 U+00A0
            YAML       ¦ max–size: 60                   ¦ 1:4 U+2013
            YAML       ¦ items:⏎  – tea                 ¦ 2:3 U+2013
            YAML       ¦ items:⏎  -␣tea                 ¦ 2:4 U+00A0
            YAML       ¦ items: [tea，rice]             ¦ 1:12 U+FF0C
            YAML       ¦ name: “shop”                   ¦ 1:7 U+201C
            YAML       ¦ ＃limit: 60                    ¦ 1:1 U+FF03
            PROPERTIES ¦ a=1⏎shop.limit＝60             ¦ 2:11 U+FF1D
            PROPERTIES ¦ name ＝ 商店                   ¦ 1:6 U+FF1D
            PROPERTIES ¦ a=\\\\⏎limit␣= 60              ¦ 2:6 U+00A0
            PROPERTIES ¦ shop。limit=60                 ¦ 1:5 U+3002
            PROPERTIES ¦ host=db：3306                  ¦ 1:8 U+FF1A
            PROPERTIES ¦ title=你好＄{name}             ¦ 1:9 U+FF04
            """)
    void aSlipIsLegalAndIsShownWithItsPlace(Syntax syntax, String text, String warning) {
        for (String lineEnd : List.of("\n", "\r\n", "\r")) {
            assertThat(warnings(syntax, "\uFEFF" + text, lineEnd))
                    .singleElement()
                    .asString()
                    .startsWith(warning);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
            YAML       ¦ 标题: 注意：今天，“特价”。 # 说明：␣
            YAML       ¦ text: Don’t pay 5␣000 – ask
            YAML       ¦ host: db:3306⏎list:⏎  - db:3306⏎  - Path=/orders
            YAML       ¦ url:⏎  https://shop⏎db:⏎  jdbc:h2:mem:shop
            YAML       ¦ a: "␣limit：60"⏎b: |⏎  limit:60⏎  ␣more
            YAML       ¦ a: &a {b: c:1}⏎d: *a⏎e:⏎orders:read: true
            PROPERTIES ¦ limit:60⏎  # 说明：␣⏎标题=注意：今天，\\⏎  特价：五折
            """)
    void ordinaryTextsGetNoWarning(Syntax syntax, String text) {
        assertThat(warnings(syntax, text, "\n")).isEmpty();
    }

    @Test
    void everyOtherSpaceAndInvisibleOrFullWidthCharacterInAKeyIsShown() {
        IntStream.rangeClosed(0x80, 0xFFFF)
                .filter(each -> Character.getType(each) == Character.SPACE_SEPARATOR
                        || Character.getType(each) == Character.FORMAT
                        || (each >= '！' && each <= '～'))
                .forEach(each -> assertThat(warnings(Syntax.PROPERTIES, "li" + (char) each + "mit=60", "\n"))
                        .singleElement()
                        .asString()
                        .startsWith("1:3 U+%04X".formatted(each)));
    }

    @Test
    void warningsAreFewAndQuoteNothing() {
        assertThat(warnings(Syntax.PROPERTIES, "password＝hunter2⏎".repeat(1_000), "\n"))
                .hasSize(20)
                .noneMatch(each -> each.contains("hunter"));
    }
}

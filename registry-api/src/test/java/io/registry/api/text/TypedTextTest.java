package io.registry.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TypedTextTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"a b\"",
                "'a b'",
                "\u201ca b\u201d",
                "a b # c",
                "a b\t#c",
                "a b\u3000\uff03c",
                "\"a b\" # \"c\"",
                "\u00a0\"a b\"#c"
            })
    void quotesAndCommentsAreRemoved(String text) {
        assertThat(TypedText.unquoted(text)).isEqualTo("a b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a#b", "#a", "\"a", "a\"", "ann's and bob's", "\"a\"/b", "\u6570\u636e\uff08\u65b0\uff09"})
    void quotesAndCommentSignsInsideAValueAreKept(String text) {
        assertThat(TypedText.unquoted(text)).isEqualTo(text);
    }
}

package io.registry.server.testkit;

import java.util.List;
import java.util.Random;

/**
 * Texts that are hard to join or parse: with the separators of all ids, markup, and characters that are invisible,
 * change the direction, or combine with others.
 */
public final class RandomText {

    private static final List<String> PIECES = List.of(
            "#",
            "##",
            "#true",
            "#true|",
            "#false",
            "@",
            "@@",
            "|",
            ":",
            ",",
            ";",
            ">>",
            ">",
            "*",
            "/",
            "//",
            "_",
            "-",
            ".",
            "=",
            "&",
            "%",
            "%23",
            "+",
            "\"",
            "\\",
            "'",
            "<b>",
            "${x}",
            "{",
            "]",
            "a",
            "b",
            "Z",
            "7",
            "80",
            "127.0.0.1",
            "::1",
            "public",
            "DEFAULT_GROUP",
            " ",
            "\t",
            "\n",
            "\r\n",
            "\u0000",
            "\u007f",
            "\u00a0",
            "\u2003",
            "\u2028",
            "\u200b",
            "\u200d",
            "\u202e",
            "\u2066",
            "\ufeff",
            "\u0301",
            "\u05d0",
            "\u0639",
            "\u00e9",
            "\u65e5\u672c",
            "\ufffd",
            "\uffff",
            "\ud83d\ude00",
            "\udbff\udfff");

    private static final List<String> HALVES = List.of("\ud83d", "\ude00", "\udfff\ud800");

    /** More than any name may have. */
    private static final int LONG = 1_100;

    private RandomText() {}

    /** Returns a text, short and at times empty. */
    public static String whole(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(6); i > 0; i--) {
            text.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return text.toString();
    }

    /** Returns a text that may also be very long, or have half a surrogate pair in it and be none therefore. */
    public static String any(Random random) {
        String text = whole(random);
        return switch (random.nextInt(20)) {
            case 0 -> text + "x".repeat(random.nextInt(LONG));
            case 1, 2, 3 -> text + HALVES.get(random.nextInt(HALVES.size())) + (random.nextBoolean() ? "a" : "");
            default -> text;
        };
    }
}

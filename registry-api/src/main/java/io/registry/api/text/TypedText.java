package io.registry.api.text;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Removes what typing and pasting add to a value: invisible characters, full-width forms, quotes and comments. */
public final class TypedText {

    private static final String INVISIBLE = "[\\p{Z}\\p{Cc}\\p{Cf}]";
    private static final Pattern PADDING = Pattern.compile("^" + INVISIBLE + "+|" + INVISIBLE + "+\\z");
    private static final Pattern COMMENT = Pattern.compile("(?s)[\\s\\p{Z}][#\uff03].*");
    private static final Pattern QUOTED =
            Pattern.compile("(?s)[\"'\u201c\u201d\u2018](.*?)[\"'\u201d\u2019](?:[\\s\\p{Z}]*[#\uff03].*)?");
    private static final Pattern HARD_TO_SEE = Pattern.compile("[\\p{C}\\p{Z}\uff01-\uff5e&&[^ ]]");

    private static final char FULL_WIDTH_FIRST = '\uff01';
    private static final char FULL_WIDTH_LAST = '\uff5e';

    private TypedText() {}

    /** Strips white space, including no-break, full-width and zero-width spaces and byte-order marks. */
    public static String strip(String text) {
        return PADDING.matcher(text).replaceAll("");
    }

    /** Strips, and removes surrounding quotes and a comment that starts with {@code #} after a space. */
    public static String unquoted(String text) {
        Matcher quoted = QUOTED.matcher(strip(text));
        return strip(
                quoted.matches()
                        ? quoted.group(1)
                        : COMMENT.matcher(strip(text)).replaceFirst(""));
    }

    /**
     * Replaces full-width forms, Chinese punctuation and all kinds of spaces with those of ASCII. Not for paths and
     * passwords, which may contain any of them.
     */
    public static String plain(String text) {
        StringBuilder plain = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= FULL_WIDTH_FIRST && c <= FULL_WIDTH_LAST) {
                plain.append((char) (c - FULL_WIDTH_FIRST + '!'));
            } else if (c == '\u3001' || c == '\u3002') {
                plain.append(c == '\u3001' ? ',' : '.');
            } else {
                plain.append(Character.isSpaceChar(c) ? ' ' : c);
            }
        }
        return plain.toString();
    }

    /** Returns the first character beyond ASCII in a property's name, unless its line is blank or meant as a comment. */
    public static OptionalInt strangeInName(String name, String value) {
        boolean setting = !strip(plain(name + value)).matches("(?s)(([#!;]|//).*)?");
        return name.codePoints().filter(c -> setting && (c < ' ' || c > '~')).findFirst();
    }

    /** Returns the text for a message, with {@code <U+00A0>} and the like for what a reader would overlook. */
    public static String visible(String text) {
        return HARD_TO_SEE
                .matcher(text)
                .replaceAll(each -> "<U+%04X>".formatted(each.group().codePointAt(0)));
    }
}

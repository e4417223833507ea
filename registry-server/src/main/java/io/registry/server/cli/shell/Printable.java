package io.registry.server.cli.shell;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** Keeps text from outside from steering a terminal. */
public final class Printable {

    private static final Pattern IN_LINE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    /** Controls and changes of the writing direction, but no tab or line ending. */
    private static final Pattern IN_TEXT = Pattern.compile("(?!\\t|\\r?\\n)[\\p{Cc}\\u202a-\\u202e\\u2066-\\u2069]");

    private Printable() {}

    /** Also keeps it from forging a line. */
    public static String line(String text) {
        return IN_LINE.matcher(text).replaceAll("?");
    }

    /** Uses the escapes of JSON, so JSON keeps its meaning. */
    public static String text(String text) {
        return IN_TEXT.matcher(text)
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }
}

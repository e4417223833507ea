package io.registry.server.codec;

import java.util.regex.Pattern;

/** Shortens and sanitizes text from outside before it is shown, logged or stored. */
public final class UntrustedText {

    private static final String ELLIPSIS = "...";
    private static final int ECHO_MAX = 256;
    private static final int NAME_MAX = 64;

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}\\x85\\u2028\\u2029]");

    private UntrustedText() {}

    /** Keeps the first {@code max} characters, and adds an ellipsis if there are more. */
    public static String truncate(String text, int max) {
        return text.length() <= max ? text : text.substring(0, max) + ELLIPSIS;
    }

    /** Truncates input that an error message echoes. */
    public static String truncate(String text) {
        return truncate(text, ECHO_MAX);
    }

    /** Truncates to {@code max} characters including the ellipsis, for a field of limited length. */
    public static String fit(String text, int max) {
        return text.length() <= max ? text : truncate(text, max - ELLIPSIS.length());
    }

    /** Truncates, and replaces control characters and line breaks with spaces. */
    public static String sanitize(String text, int max) {
        String cut = truncate(text, max);
        // A listen request has three texts for each of its entries.
        for (int i = 0; i < cut.length(); i++) {
            if (cut.charAt(i) < ' ' || cut.charAt(i) > '~') {
                return CONTROL.matcher(cut).replaceAll(" ");
            }
        }
        return cut;
    }

    /** Sanitizes a name or another short value. */
    public static String sanitize(String text) {
        return sanitize(text, NAME_MAX);
    }
}

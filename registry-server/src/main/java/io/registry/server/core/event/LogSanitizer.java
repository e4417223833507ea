package io.registry.server.core.event;

/** Makes untrusted text safe to log. */
public final class LogSanitizer {

    private static final int SHOWN_MAX = 64;

    private LogSanitizer() {}

    /** Truncates the text and replaces control characters and line breaks with spaces. */
    public static String sanitize(String text) {
        return sanitize(text, SHOWN_MAX);
    }

    /** The same, for a text of which {@code shownMax} characters are worth showing. */
    public static String sanitize(String text, int shownMax) {
        String start = text.length() <= shownMax ? text : text.substring(0, shownMax) + "...";
        return start.replaceAll("[\\p{Cntrl}\\x85\\u2028\\u2029]", " ");
    }
}

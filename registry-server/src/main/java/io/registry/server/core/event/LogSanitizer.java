package io.registry.server.core.event;

/** Makes untrusted text safe to log. */
public final class LogSanitizer {

    private static final int SHOWN_MAX = 64;

    private LogSanitizer() {}

    /** Truncates the text and replaces control characters and line breaks with spaces. */
    public static String sanitize(String text) {
        String start = text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
        return start.replaceAll("[\\p{Cntrl}\\x85\\u2028\\u2029]", " ");
    }
}

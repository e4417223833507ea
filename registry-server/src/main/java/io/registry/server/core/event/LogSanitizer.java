package io.registry.server.core.event;

/** What strangers have written, as one line of a log may have it: a part of it, and no line of its own. */
public final class LogSanitizer {

    private static final int SHOWN_MAX = 64;

    private LogSanitizer() {}

    /** Returns a text without what would end a line, and not for longer than a name may be. */
    public static String shown(String text) {
        String start = text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
        return start.replaceAll("[\\p{Cntrl}\\x85\\u2028\\u2029]", " ");
    }
}

package io.registry.server.syntax;

import io.registry.server.core.model.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the format of {@link Properties}, whose only error is a malformed Unicode escape. */
final class PropertiesSyntax {
    /** A comment, a malformed escape (group 1), or another escape. No comment starts on a continued line. */
    private static final Pattern TOKEN = Pattern.compile(
            "(?<![^\\r\\n])[ \\t\\f]*+[#!][^\\r\\n]*+|(\\\\u(?!\\p{XDigit}{4}))|\\\\(?:\\r\\n|(?s:.))[ \\t\\f#!]*+");

    /** Group 1 is a line without its indentation. */
    private static final Pattern LINE = Pattern.compile("[ \\t\\f]*+([^\\r\\n]*+)(?:\\r\\n|[\\r\\n]|\\z)");

    private static final Pattern SEPARATOR = Pattern.compile("(?<!\\\\)(?=[ \\t\\f=:])[ \\t\\f]*+[=:]?[ \\t\\f]*+");

    private PropertiesSyntax() {}

    static @Nullable SyntaxError check(String text, Deadline deadline, Slips slips) {
        try {
            new Discarding().load(deadline.reader(text));
            findSlips(text, deadline, slips);
            return null;
        } catch (IllegalArgumentException e) {
            return SyntaxError.at(
                    text,
                    malformedEscape(text),
                    "\\u needs four hexadecimal digits; write \\\\ for a backslash",
                    Fault.BAD_ESCAPE.with());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void findSlips(String text, Deadline deadline, Slips slips) {
        Matcher line = LINE.matcher(text);
        Matcher separator = SEPARATOR.matcher(text);
        boolean continued = false;
        while (line.find()) {
            deadline.check();
            int start = line.start(1);
            int end = line.end(1);
            if (continued) {
                slips.checkValue(start, end);
            } else if (start == end || text.charAt(start) == '#' || text.charAt(start) == '!') {
                continue;
            } else if (separator.region(start, end).find()) {
                slips.checkKey(start, separator.start());
                slips.checkValue(separator.end(), end);
            } else {
                slips.checkKey(start, end);
            }
            continued = false;
            for (int at = end - 1; at >= start && text.charAt(at) == '\\'; at--) {
                continued = !continued;
            }
        }
    }

    /** The library does not tell where it failed. */
    private static int malformedEscape(String text) {
        Matcher token = TOKEN.matcher(text);
        while (token.find()) {
            if (token.start(1) >= 0) {
                return token.start();
            }
        }
        return text.length();
    }

    private static final class Discarding extends Properties {
        private static final long serialVersionUID = 1L;

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized") // It has no state.
        public @Nullable Object put(Object key, Object value) {
            return null;
        }
    }
}

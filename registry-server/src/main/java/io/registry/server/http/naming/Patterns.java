package io.registry.server.http.naming;

import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Case-insensitive substring search with {@code *} as a wildcard. Regular expressions are not supported, because a
 * caller could make them arbitrarily expensive.
 */
final class Patterns {

    /** The length of the longest grouped name. */
    private static final int LENGTH_MAX = 642;

    private Patterns() {}

    /** An absent pattern matches everything, an oversized one nothing. */
    static Predicate<String> containing(@Nullable String pattern) {
        if (pattern == null || pattern.isEmpty()) {
            return text -> true;
        }
        if (pattern.length() > LENGTH_MAX) {
            return text -> false;
        }
        String lowerCase = pattern.toLowerCase(Locale.ROOT);
        return text -> contains(text.toLowerCase(Locale.ROOT), lowerCase);
    }

    /** Finds the parts between the stars in their order; taking each as early as possible misses nothing. */
    private static boolean contains(String text, String pattern) {
        int from = 0;
        int start = 0;
        while (start <= pattern.length()) {
            int star = pattern.indexOf('*', start);
            int end = star < 0 ? pattern.length() : star;
            int found = text.indexOf(pattern.substring(start, end), from);
            if (found < 0) {
                return false;
            }
            from = found + end - start;
            start = end + 1;
        }
        return true;
    }
}

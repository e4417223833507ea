package io.registry.server.http.naming;

import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Case-insensitive substring search with {@code *} as a wildcard. Regular expressions are not supported, because a
 * caller could make them arbitrarily expensive.
 */
public final class Patterns {

    /** The length of the longest grouped name. */
    private static final int LENGTH_MAX = 642;

    private Patterns() {}

    /** An absent pattern matches everything, an oversized one nothing. */
    public static Predicate<String> containing(@Nullable String word) {
        if (word == null || word.isEmpty()) {
            return text -> true;
        }
        if (word.length() > LENGTH_MAX) {
            return text -> false;
        }
        String small = word.toLowerCase(Locale.ROOT);
        return text -> contains(text.toLowerCase(Locale.ROOT), small);
    }

    /** Finds the parts between the stars in their order; taking each as early as possible misses nothing. */
    private static boolean contains(String text, String word) {
        int from = 0;
        int start = 0;
        while (start <= word.length()) {
            int star = word.indexOf('*', start);
            int end = star < 0 ? word.length() : star;
            int found = text.indexOf(word.substring(start, end), from);
            if (found < 0) {
                return false;
            }
            from = found + end - start;
            start = end + 1;
        }
        return true;
    }
}

package io.registry.server.auth;

import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Patterns in which {@code *} matches any text, even none, and all other characters are literal. */
public final class Glob {

    private static final char ANY = '*';

    /** The length of the longest grouped name. */
    private static final int SEARCH_LENGTH_MAX = 642;

    private Glob() {}

    /** Returns a case-insensitive search for a substring. An absent pattern matches everything, an oversized one nothing. */
    public static Predicate<String> containing(@Nullable String pattern) {
        if (pattern == null || pattern.isEmpty()) {
            return text -> true;
        }
        if (pattern.length() > SEARCH_LENGTH_MAX) {
            return text -> false;
        }
        String anywhere = ANY + pattern.toLowerCase(Locale.ROOT) + ANY;
        return text -> fits(anywhere, text.toLowerCase(Locale.ROOT));
    }

    /** Matches the whole text, in time proportional to the sum of the lengths. */
    public static boolean fits(String pattern, String text) {
        int star = pattern.indexOf(ANY);
        if (star < 0) {
            return pattern.equals(text);
        }
        int lastStar = pattern.lastIndexOf(ANY);
        int suffix = pattern.length() - lastStar - 1;
        int end = text.length() - suffix;
        if (end < star
                || !text.regionMatches(0, pattern, 0, star)
                || !text.regionMatches(end, pattern, lastStar + 1, suffix)) {
            return false;
        }
        int at = star;
        while (star < lastStar && at >= 0) {
            int next = pattern.indexOf(ANY, star + 1);
            // A list tests one pattern on each of its rows, so spend nothing on a word that is empty or cannot fit.
            if (next - star - 1 > end - at) {
                return false;
            }
            if (next > star + 1) {
                at = after(pattern.substring(star + 1, next), text, at, end);
            }
            star = next;
        }
        return at >= 0;
    }

    /**
     * Returns the end of a word's first occurrence in a range, or -1. This is Knuth-Morris-Pratt, since {@link
     * String#indexOf} takes the product of the lengths for a repetitive text.
     */
    private static int after(String word, String text, int from, int to) {
        int[] borders = new int[word.length()];
        for (int i = 1; i < word.length(); i++) {
            borders[i] = extend(word, borders, borders[i - 1], word.charAt(i));
        }
        int at = from;
        int matched = 0;
        while (matched < word.length() && at < to) {
            matched = extend(word, borders, matched, text.charAt(at++));
        }
        return matched == word.length() ? at : -1;
    }

    /** Returns how many characters of a word match after one more of the text. */
    private static int extend(String word, int[] borders, int matched, char next) {
        int length = matched;
        while (length > 0 && word.charAt(length) != next) {
            length = borders[length - 1];
        }
        return word.charAt(length) == next ? length + 1 : 0;
    }
}

package io.registry.server.codec;

/** Compares names that a person may have mistyped. */
public final class Spelling {

    private Spelling() {}

    /** Returns whether two names are the same but for at most so many letters in one place. */
    public static boolean isSimilar(String one, String other, int lettersMax) {
        int shorter = Math.min(one.length(), other.length());
        int begin = 0;
        while (begin < shorter && one.charAt(begin) == other.charAt(begin)) {
            begin++;
        }
        int end = 0;
        while (end < shorter - begin && one.charAt(one.length() - 1 - end) == other.charAt(other.length() - 1 - end)) {
            end++;
        }
        return begin + end >= Math.max(one.length(), other.length()) - lettersMax;
    }
}

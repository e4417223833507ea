package io.registry.server.syntax;

import io.registry.server.core.model.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects warnings of characters that only look like syntax, as web pages, word processors and input methods produce
 * them. Prose is full of them, so a value is judged more leniently than a key. Callers pass ranges of one line, in the
 * order of the text. A line gets one warning, which never quotes it.
 */
final class Slips {
    private static final int WARNINGS_MAX = 20;

    private static final String SPACE = "[\\p{Zs}&&[^ ]]";
    private static final String INVISIBLE = "[\\p{Cf}&&[\\x00-\\uFFFF]]";
    private static final String BLANK = "[" + SPACE + INVISIBLE + "]";
    private static final String DASH = "[\\u2010-\\u2015\\u2212]";
    private static final String QUOTE = "[\\u2018-\\u201F]";
    /** The full-width forms of ASCII, the ideographic full stop, and other colons. */
    private static final String WIDE = "[\\uFF01-\\uFF5E\\u3002\\u2236\\uFE55\\uA789]";

    private static final Pattern IN_KEY = Pattern.compile("[" + BLANK + DASH + QUOTE + WIDE + "]");
    private static final Pattern IN_ANY_VALUE = Pattern.compile(String.join(
            "|",
            "^[" + BLANK + "：＝＃［｛－]",
            "^" + DASH + "(?=[ \\d])",
            "^" + QUOTE + "(?=.*" + QUOTE + "$)",
            BLANK + "(?=#|$)",
            "(?<=^-)" + BLANK,
            "(?<= )＃",
            "＄(?=[{｛])",
            "(?<=\\$)｛"));
    private static final Pattern IN_ASCII_VALUE = Pattern.compile("[" + INVISIBLE + WIDE + "]");
    private static final Pattern PROSE = Pattern.compile("[^\\p{ASCII}" + BLANK + WIDE + "]");

    /** A URL may stand on the line below its key. */
    private static final Pattern UNSEPARATED = Pattern.compile(
            "(?!jdbc:|classpath:|file:/)[\\p{L}_][\\p{L}\\w.\\[\\]-]*+ *+(:(?!//)|=(?!=|$)|[：＝\\u2236\\uFE55\\uA789])");

    private final String text;
    private final List<SyntaxError> warnings = new ArrayList<>();
    /** The end of the line that got the last warning. */
    private int warnedUntil;

    Slips(String text) {
        this.text = text;
    }

    List<SyntaxError> warnings() {
        return List.copyOf(warnings);
    }

    void checkKey(int start, int end) {
        if (hasSuspect(start, end)) {
            find(IN_KEY, start, end);
        }
    }

    void checkValue(int start, int end) {
        if (!hasSuspect(start, end)) {
            return;
        }
        find(IN_ANY_VALUE, start, end);
        if (!PROSE.matcher(text).region(start, end).find()) {
            find(IN_ASCII_VALUE, start, end);
        }
    }

    /** Checks a piece of YAML that stands where a key and its value could. */
    void checkSeparator(int start, int end) {
        Matcher pair = UNSEPARATED.matcher(text).region(start, end);
        if (pair.lookingAt()) {
            find(IN_KEY, pair.start(1), Math.min(pair.end() + 1, end));
            add(
                    pair.start(1),
                    "this is read as one text; a key needs a colon and a space after it",
                    Fault.ONE_TEXT.with());
        }
    }

    /** The patterns take ten times as long as a parser, and find neither ASCII nor any letter but a full-width one. */
    private boolean hasSuspect(int start, int end) {
        for (int at = start; at < end; at++) {
            char c = text.charAt(at);
            if (c > 0x7F && (c > 0xFF00 || !Character.isLetter(c))) {
                return true;
            }
        }
        return false;
    }

    private void find(Pattern pattern, int start, int end) {
        Matcher found = pattern.matcher(text).region(start, end);
        if (isWanted(start) && found.find()) {
            int character = text.codePointAt(found.start());
            String code = "U+%04X".formatted(character);
            Fault.Note effect = switch (Character.getType(character)) {
                case Character.FORMAT -> Fault.INVISIBLE.note("is invisible", code);
                case Character.SPACE_SEPARATOR -> Fault.FALSE_SPACE.note("only looks like a space", code);
                default ->
                    Fault.LOOKALIKE.note("only looks like an ASCII character", Character.toString(character), code);
            };
            String name = String.valueOf(Character.getName(character)).toLowerCase(Locale.ROOT);
            add(
                    found.start(),
                    code + " (" + name + ") " + effect.text() + ", and becomes part of the key or value",
                    effect.fault());
        }
    }

    private boolean isWanted(int index) {
        return index >= warnedUntil && warnings.size() < WARNINGS_MAX;
    }

    private void add(int index, String message, String fault) {
        if (isWanted(index)) {
            warnings.add(SyntaxError.at(text, index, message, fault));
            warnedUntil = index;
            while (warnedUntil < text.length() && "\r\n".indexOf(text.charAt(warnedUntil)) < 0) {
                warnedUntil++;
            }
        }
    }
}

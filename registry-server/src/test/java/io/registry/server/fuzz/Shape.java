package io.registry.server.fuzz;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/** The forms of a value that grow most when it is split or parsed. */
@NullMarked
enum Shape {
    WORD("", i -> "a", ""),
    /** One character makes Java keep all in two bytes, and this one also makes the server decode twice. */
    WIDE("\ufffd", i -> "a", ""),
    COMMAS("", i -> "1,", "1"),
    SEPARATORS("", i -> "*1.1/1:1|1 ", "1"),
    LINES("", i -> "a\1", "a"),
    FIELDS("", i -> "a\2", "a"),
    ASSIGNMENTS("", i -> name(i) + "=1,", "a=1"),
    KEYS("{", i -> "\"" + name(i) + "\":1,", "\"a\":1}"),
    TEXTS("[", i -> "\"" + name(i) + "\",", "\"a\"]"),
    OBJECTS("[", i -> "{},", "{}]"),
    NESTED_LISTS("[", i -> "[[[[[[1]]]]]],", "1]"),
    ELEMENTS("", i -> "<" + name(i) + "/>", ""),
    ATTRIBUTES("<a", i -> (i % 100 == 0 ? "/><a " : " ") + name(i) + "=''", "/>");

    static final Set<Shape> JSON = EnumSet.range(KEYS, NESTED_LISTS);
    static final Set<Shape> PLAIN = EnumSet.range(WORD, ASSIGNMENTS);
    static final Set<Shape> PARAMETER = EnumSet.range(WORD, NESTED_LISTS);
    static final Set<Shape> XML = EnumSet.of(WIDE, COMMAS, ELEMENTS, ATTRIBUTES);

    private final String start;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final IntFunction<String> part;

    private final String end;

    Shape(String start, IntFunction<String> part, String end) {
        this.start = start;
        this.part = part;
        this.end = end;
    }

    /** Returns the longest value of this shape that has at most so many characters. */
    String of(int length) {
        StringBuilder text = new StringBuilder(length).append(start);
        for (int i = 0; ; i++) {
            String next = part.apply(i);
            if (text.length() + next.length() + end.length() > length) {
                return text.append(end).toString();
            }
            text.append(next);
        }
    }

    private static String name(int number) {
        return "k" + Integer.toString(number, Character.MAX_RADIX);
    }
}

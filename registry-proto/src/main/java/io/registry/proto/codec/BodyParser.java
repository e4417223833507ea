package io.registry.proto.codec;

import io.registry.proto.envelope.Envelope;
import io.registry.proto.json.TruthWords;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses one JSON body. Each read method consumes the current value and stops on its last token.
 *
 * <p>A body that exceeds one of the limits below is malformed. The element limit covers all maps and lists of the body.
 * It is higher than any message of real instances needs, and keeps memory proportional to the body's size.
 *
 * <p><b>Threading</b>: for one thread and one body.
 */
final class BodyParser {

    static final int STRING_MAX = 64 * 1024;
    static final int NAME_MAX = 4 * 1024;
    static final int NUMBER_MAX = 64;
    static final int NESTING_MAX = 32;
    static final int ELEMENTS_MAX = 200_000;

    /** Values in error messages are truncated to this length. */
    private static final int SHOWN_MAX = 256;

    private static final String WHOLE_NUMBER = "a whole number";

    private static final Parsers PARSERS = new Parsers(factory(STRING_MAX));

    /** For configuration content, which only the transport's message limit bounds. */
    private static final Parsers LONG_TEXTS = new Parsers(factory(Integer.MAX_VALUE));

    private static JsonFactory factory(int stringMax) {
        return JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(stringMax)
                        .maxNameLength(NAME_MAX)
                        .maxNumberLength(NUMBER_MAX)
                        .maxNestingDepth(NESTING_MAX)
                        .build())
                // The protocol is UTF-8 and nothing else.
                .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
                .build();
    }

    /** Reads a whole body. */
    interface Reader<T> {
        T read(BodyParser body) throws MalformedBodyException;
    }

    private final JsonParser parser;
    private int elements;

    private BodyParser(JsonParser parser) {
        this.parser = parser;
    }

    static <T> T parse(Envelope envelope, Reader<T> reader) throws MalformedBodyException {
        return parse(envelope.array(), envelope.offset(), envelope.length(), reader);
    }

    /** Like {@link #parse}, for a body with a {@link #content}. */
    static <T> T parseLong(Envelope envelope, Reader<T> reader) throws MalformedBodyException {
        return parse(LONG_TEXTS, envelope.array(), envelope.offset(), envelope.length(), reader);
    }

    static <T> T parse(byte[] text, int offset, int length, Reader<T> reader) throws MalformedBodyException {
        return parse(PARSERS, text, offset, length, reader);
    }

    private static <T> T parse(Parsers parsers, byte[] text, int offset, int length, Reader<T> reader)
            throws MalformedBodyException {
        try (JsonParser parser = parsers.open(text, offset, length)) {
            BodyParser body = new BodyParser(parser);
            try {
                parser.nextToken();
                T value = reader.read(body);
                if (parser.nextToken() != null) {
                    throw new MalformedBodyException("more than one JSON value");
                }
                return value;
            } catch (JacksonException e) {
                throw new MalformedBodyException(
                        parser.streamReadContext().pathAsPointer() + ": " + e.getOriginalMessage());
            }
        }
    }

    /** Requires an object here. */
    void enterObject() throws MalformedBodyException {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw unexpected("an object");
        }
    }

    /** Moves to the value of the next property and returns the property's name; null at the end of the object. */
    @Nullable
    String nextProperty() {
        String name = parser.nextName();
        if (name != null) {
            parser.nextToken();
        }
        return name;
    }

    /** Returns true for an array and false for null; throws for any other value. */
    boolean enterArray() throws MalformedBodyException {
        if (parser.currentToken() == JsonToken.VALUE_NULL) {
            return false;
        }
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            throw unexpected("an array");
        }
        return true;
    }

    /** Moves to the next element; false at the end of the array. */
    boolean nextElement() throws MalformedBodyException {
        if (parser.nextToken() == JsonToken.END_ARRAY) {
            return false;
        }
        count();
        return true;
    }

    boolean isNull() {
        return parser.currentToken() == JsonToken.VALUE_NULL;
    }

    void skip() {
        parser.skipChildren();
    }

    /** Returns a string; the empty string for null. */
    String string() throws MalformedBodyException {
        String value = stringOrNull();
        return value == null ? "" : value;
    }

    /** Returns a string; null for null and for the empty string. */
    @Nullable
    String nonEmpty() throws MalformedBodyException {
        String value = stringOrNull();
        return value == null || value.isEmpty() ? null : value;
    }

    @Nullable
    String stringOrNull() throws MalformedBodyException {
        String value = content();
        if (value != null && value.length() > STRING_MAX) {
            throw new MalformedBodyException(
                    named(value.length() + " characters (expected: at most " + STRING_MAX + ")"));
        }
        return value;
    }

    /** Returns a string that may have any length under {@link #parseLong}; null for null. */
    @Nullable
    String content() throws MalformedBodyException {
        return switch (parser.currentToken()) {
            case VALUE_STRING, VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT, VALUE_TRUE, VALUE_FALSE -> parser.getString();
            case VALUE_NULL -> null;
            default -> throw unexpected("a string");
        };
    }

    int integer() throws MalformedBodyException {
        long value = longInteger();
        if (value != (int) value) {
            throw unexpected(Integer.MIN_VALUE + ".." + Integer.MAX_VALUE);
        }
        return (int) value;
    }

    long longInteger() throws MalformedBodyException {
        return switch (parser.currentToken()) {
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> wholeLong(parser.getDoubleValue());
            case VALUE_STRING -> spelledLong(parser.getString().trim());
            case VALUE_NULL -> 0;
            default -> throw unexpected(WHOLE_NUMBER);
        };
    }

    /** Some languages write every number with a fraction. */
    private long wholeLong(double value) throws MalformedBodyException {
        if (value != (long) value) {
            throw unexpected(WHOLE_NUMBER);
        }
        return (long) value;
    }

    private long spelledLong(String text) throws MalformedBodyException {
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw unexpected(WHOLE_NUMBER);
        }
    }

    double decimal() throws MalformedBodyException {
        return switch (parser.currentToken()) {
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_STRING -> spelledDecimal(parser.getString().trim());
            case VALUE_NULL -> 0;
            default -> throw unexpected("a number");
        };
    }

    private double spelledDecimal(String text) throws MalformedBodyException {
        if (text.length() > NUMBER_MAX) {
            throw unexpected("a number");
        }
        try {
            return text.isEmpty() ? 0 : Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw unexpected("a number");
        }
    }

    boolean bool() throws MalformedBodyException {
        return switch (parser.currentToken()) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE, VALUE_NULL -> false;
            case VALUE_NUMBER_INT, VALUE_STRING ->
                spelledBool(parser.getString().trim());
            default -> throw unexpected("true or false");
        };
    }

    private boolean spelledBool(String text) throws MalformedBodyException {
        Boolean value = text.isEmpty() ? Boolean.FALSE : TruthWords.read(text);
        if (value == null) {
            throw unexpected("true or false");
        }
        return value;
    }

    /** Returns an object of strings, in its order; empty for null. */
    Map<String, String> strings() throws MalformedBodyException {
        if (isNull()) {
            return Map.of();
        }
        enterObject();
        String name = nextProperty();
        if (name == null) {
            return Map.of();
        }
        Map<String, String> values = new LinkedHashMap<>();
        while (name != null) {
            count();
            values.put(name, string());
            name = nextProperty();
        }
        return Collections.unmodifiableMap(values);
    }

    /** Returns the strings, numbers and booleans of an object, in its order, as texts. */
    Map<String, String> texts() throws MalformedBodyException {
        enterObject();
        Map<String, String> values = new LinkedHashMap<>();
        for (String name = nextProperty(); name != null; name = nextProperty()) {
            count();
            if (parser.currentToken().isScalarValue()) {
                values.put(name, string());
            } else {
                skip();
            }
        }
        return Collections.unmodifiableMap(values);
    }

    /** Returns an object of booleans, in its order; null for null. */
    @Nullable
    Map<String, Boolean> bools() throws MalformedBodyException {
        if (isNull()) {
            return null;
        }
        enterObject();
        Map<String, Boolean> values = new LinkedHashMap<>();
        for (String name = nextProperty(); name != null; name = nextProperty()) {
            count();
            values.put(name, bool());
        }
        return Collections.unmodifiableMap(values);
    }

    /** Returns an array of strings without repetitions, in its order; empty for null. */
    Set<String> stringSet() throws MalformedBodyException {
        Set<String> values = new LinkedHashSet<>();
        if (enterArray()) {
            while (nextElement()) {
                values.add(string());
            }
        }
        return Collections.unmodifiableSet(values);
    }

    /** Returns an array of whole numbers; empty for null. */
    int[] integers() throws MalformedBodyException {
        int[] values = new int[8];
        int size = 0;
        if (enterArray()) {
            while (nextElement()) {
                if (size == values.length) {
                    values = Arrays.copyOf(values, 2 * size);
                }
                values[size++] = integer();
            }
        }
        return Arrays.copyOf(values, size);
    }

    private void count() throws MalformedBodyException {
        if (++elements > ELEMENTS_MAX) {
            throw new MalformedBodyException("more than " + ELEMENTS_MAX + " elements");
        }
    }

    private MalformedBodyException unexpected(String expected) {
        return new MalformedBodyException(named(describeToken()) + " (expected: " + expected + ")");
    }

    /** Prefixes the text with the current property name, if any. */
    private String named(String text) {
        String name = parser.currentName();
        return name == null ? text : name + ": " + text;
    }

    private String describeToken() {
        JsonToken token = parser.currentToken();
        if (token == null) {
            return "end of body";
        }
        if (!token.isScalarValue()) {
            return token == JsonToken.START_ARRAY ? "an array" : "an object";
        }
        String value = parser.getString();
        return value.length() <= SHOWN_MAX ? value : value.substring(0, SHOWN_MAX) + "...";
    }
}

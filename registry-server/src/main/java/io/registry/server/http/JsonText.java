package io.registry.server.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses JSON inside parameters into ordered maps, lists, strings and nulls. Every scalar becomes its source text,
 * because the protocol treats {@code 8080} and {@code "8080"} alike.
 *
 * <p>In a list, only the scalar fields of each item are read. Clients send whole instances there, with all their metadata.
 */
public final class JsonText {

    /** The protocol nests at most three levels. */
    private static final int DEPTH_MAX = 8;

    /** Enough for a batch of 1,000 instances with all their fields. */
    private static final int VALUES_MAX = 20_000;

    /** A table of names would keep those of all callers. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX + 1)
                    .build())
            .build();

    /** Stands for a list or an object that is not read. */
    private record Skipped(String shown) {
        @Override
        public String toString() {
            return shown;
        }
    }

    private final String parameter;
    private final JsonParser parser;
    private final boolean isList;
    private int values;

    private JsonText(String parameter, JsonParser parser) {
        this.parameter = parameter;
        this.parser = parser;
        this.isList = parser.isExpectedStartArrayToken();
    }

    /**
     * Reads the text of a parameter.
     *
     * @return a map, a list, a string or null; {@link #UNREADABLE} if the text is not one JSON value
     * @throws io.registry.api.error.RegistryException if it has more than {@value #VALUES_MAX} values
     */
    public static @Nullable Object read(String parameter, String text) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            JsonToken token = parser.nextToken();
            if (token == null) {
                return UNREADABLE;
            }
            Object value = new JsonText(parameter, parser).value(token, 0);
            return parser.nextToken() == null ? value : UNREADABLE;
        } catch (JacksonException e) {
            return UNREADABLE;
        }
    }

    /** What {@link #read} returns for a text that is not JSON. */
    public static final Object UNREADABLE = new Object();

    /** Parses a JSON object; returns null for anything else. */
    @SuppressWarnings("unchecked")
    public static @Nullable Map<String, @Nullable Object> object(String parameter, String text) {
        return read(parameter, text) instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : null;
    }

    /**
     * Returns a scalar member as text, or null if it is absent or null.
     *
     * @throws io.registry.api.error.RegistryException if it is an object or an array
     */
    public static @Nullable String scalar(Map<String, @Nullable Object> object, String name) {
        Object value = object.get(name);
        if (value == null || value instanceof String) {
            return (String) value;
        }
        throw Params.refusal(name, value.toString(), "a text or a number");
    }

    static void checkCount(String parameter, int values) {
        if (values > VALUES_MAX) {
            throw Params.refusal(parameter, "too many values", "at most " + VALUES_MAX);
        }
    }

    private @Nullable Object value(JsonToken token, int depth) {
        checkCount(parameter, values++);
        if (isList && depth > 1 && token.isStructStart()) {
            parser.skipChildren();
            return new Skipped(token == JsonToken.START_ARRAY ? "[...]" : "{...}");
        }
        return switch (token) {
            case START_OBJECT -> {
                Map<String, @Nullable Object> object = new LinkedHashMap<>();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = parser.currentName();
                    object.put(name, value(parser.nextToken(), depth + 1));
                }
                yield object;
            }
            case START_ARRAY -> {
                List<@Nullable Object> array = new ArrayList<>();
                for (JsonToken next = parser.nextToken(); next != JsonToken.END_ARRAY; next = parser.nextToken()) {
                    array.add(value(next, depth + 1));
                }
                yield array;
            }
            case VALUE_NULL -> null;
            default -> parser.getString();
        };
    }
}

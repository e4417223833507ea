package io.registry.server.remote;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the fields of responses, which versions of Nacos leave out or set to null as they please. */
public final class Json {

    private static final JsonFactory PARSERS = new JsonFactory();

    private Json() {}

    /**
     * Returns a missing node for an empty body. A mapper would do the same, but takes longer to load than a command
     * takes to run.
     *
     * @throws JacksonException unless the body is one JSON value
     */
    public static JsonNode parse(byte[] body) {
        try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), body)) {
            JsonNode value = parser.nextToken() == null ? MissingNode.getInstance() : value(parser);
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "more than one value");
            }
            return value;
        }
    }

    /** The parser bounds the depth. */
    private static JsonNode value(JsonParser parser) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = nodes.objectNode();
                for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                    parser.nextToken();
                    object.set(name, value(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = nodes.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(parser));
                }
                yield array;
            }
            case VALUE_NUMBER_INT ->
                switch (parser.getNumberType()) {
                    case INT -> nodes.numberNode(parser.getIntValue());
                    case LONG -> nodes.numberNode(parser.getLongValue());
                    default -> nodes.numberNode(parser.getBigIntegerValue());
                };
            case VALUE_NUMBER_FLOAT -> nodes.numberNode(parser.getDoubleValue());
            case VALUE_STRING -> nodes.stringNode(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(parser.getBooleanValue());
            default -> nodes.nullNode();
        };
    }

    /** Returns a scalar as text, and anything else as the empty text. */
    public static String text(JsonNode object, String field) {
        JsonNode value = object.path(field);
        return value.isValueNode() && !value.isNull() ? value.asString() : "";
    }

    /** Returns a text without which the object makes no sense. */
    public static String required(JsonNode object, String field) throws RemoteException {
        String text = text(object, field);
        if (text.isEmpty()) {
            throw RemoteException.unusable("a response lacks the field " + field);
        }
        return text;
    }

    /** Returns the JSON that a field holds as text. */
    public static JsonNode embedded(JsonNode object, String field) throws RemoteException {
        try {
            return parse(text(object, field).getBytes(StandardCharsets.UTF_8));
        } catch (JacksonException e) {
            throw RemoteException.unusable(field + ": malformed (expected: JSON)");
        }
    }

    /** Returns an object of texts, sorted by name. */
    public static Map<String, String> texts(JsonNode object) {
        Map<String, String> texts = new TreeMap<>();
        object.propertyNames().forEach(name -> texts.put(name, text(object, name)));
        return texts;
    }
}

package io.registry.server.remote;

import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Reads the fields of responses, which versions of Nacos leave out or set to null as they please. */
public final class Json {

    private Json() {}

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

    /** Returns an object of texts, sorted by name. */
    public static Map<String, String> texts(JsonNode object) {
        Map<String, String> texts = new TreeMap<>();
        object.propertyNames().forEach(name -> texts.put(name, text(object, name)));
        return texts;
    }
}

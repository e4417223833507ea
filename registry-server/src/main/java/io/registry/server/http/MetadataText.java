package io.registry.server.http;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses a {@code metadata} parameter: a JSON object of scalars, or {@code k=v,k=v}. A null value becomes an empty
 * string, because not every protocol can carry null.
 */
public final class MetadataText {

    private MetadataText() {}

    /**
     * Parses metadata; blank or absent means empty.
     *
     * @throws RegistryException with {@link ErrorCode#METADATA} if it has neither syntax
     * @throws RejectedRequest if {@link Names#formatTexts} rejects a key or value
     */
    public static Map<String, String> parse(@Nullable String text) {
        if (text == null || text.isBlank()) {
            return Map.of();
        }
        Object json = JsonText.read("metadata", text);
        Map<String, String> metadata = pairs(text, json);
        if (metadata == null) {
            throw malformed(text, json);
        }
        return checked(metadata);
    }

    /** Returns the hint for the error message. */
    private static String expected(@Nullable Object read) {
        if (read instanceof Map<?, ?> object) {
            for (Map.Entry<?, ?> entry : object.entrySet()) {
                if (entry.getValue() != null && !(entry.getValue() instanceof String)) {
                    return "a text as the value of " + UntrustedText.truncate((String) entry.getKey())
                            + "; an object or a list can be one, in quotes";
                }
            }
        }
        return "{\"key\":\"text\"}, or key=text,key=text";
    }

    /**
     * Takes the metadata member of a JSON object that is already read; absent and null mean empty.
     *
     * @throws RegistryException with {@link ErrorCode#METADATA} if the member is no object of scalars
     */
    public static Map<String, String> member(@Nullable Object value) {
        if (value == null) {
            return Map.of();
        }
        Map<String, String> metadata = value instanceof Map<?, ?> map ? scalars(map) : null;
        if (metadata == null) {
            throw malformed(String.valueOf(value), value);
        }
        return checked(metadata);
    }

    private static RegistryException malformed(String text, @Nullable Object read) {
        return new RegistryException(
                ErrorCode.METADATA,
                "metadata format incorrect:" + UntrustedText.truncate(text) + " (expected: " + expected(read) + ")");
    }

    private static Map<String, String> checked(Map<String, String> metadata) {
        RejectedRequest.ifMalformed(Names.formatTexts(metadata), Fault.BAD_TEXT);
        return metadata;
    }

    private static @Nullable Map<String, String> pairs(String text, @Nullable Object json) {
        if (json == null) {
            return Map.of();
        }
        if (json instanceof Map<?, ?> object) {
            return scalars(object);
        }
        // Truncated or malformed JSON could otherwise parse as k=v.
        return text.stripLeading().startsWith("{") && text.indexOf('"') >= 0 ? null : assignments(text);
    }

    private static @Nullable Map<String, String> scalars(Map<?, ?> object) {
        Map<String, String> metadata = new LinkedHashMap<>(object.size() * 4 / 3 + 1);
        for (Map.Entry<?, ?> entry : object.entrySet()) {
            Object value = entry.getValue();
            if (value != null && !(value instanceof String)) {
                return null;
            }
            metadata.put((String) entry.getKey(), value == null ? "" : (String) value);
        }
        return metadata;
    }

    private static @Nullable Map<String, String> assignments(String text) {
        Map<String, String> metadata = new LinkedHashMap<>();
        int start = 0;
        for (int count = 1; start <= text.length(); count++) {
            JsonText.checkCount("metadata", count);
            int comma = text.indexOf(',', start);
            int end = comma < 0 ? text.length() : comma;
            int equals = text.indexOf('=', start);
            if (equals < start || equals >= end || text.lastIndexOf('=', end - 1) != equals) {
                return null;
            }
            metadata.put(text.substring(start, equals), text.substring(equals + 1, end));
            start = end + 1;
        }
        return metadata;
    }
}

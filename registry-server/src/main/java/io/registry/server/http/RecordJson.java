package io.registry.server.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.core.util.ByteArrayBuilder;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Maps records to JSON, so the names of their components are part of the API, or of the protocol between members. Nulls
 * are omitted, unless a record has {@code @JsonInclude(ALWAYS)} because Nacos sends them.
 */
public final class RecordJson {
    /** Tolerates the missing and unknown fields of other versions. */
    public static final JsonMapper MAPPER = JsonMapper.builder()
            .changeDefaultPropertyInclusion(all -> all.withValueInclusion(JsonInclude.Include.NON_NULL))
            .disable(
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private RecordJson() {}

    public static Response success(Object data) {
        return success(data, List.of());
    }

    public static Response success(Object data, List<String> unreachable) {
        return ResultBody.success(streamed(data), unreachable);
    }

    /** Returns a response without the envelope. */
    public static Response bare(Object body) {
        return Response.json(streamed(body));
    }

    /** Encodes a value, for a response with another status or as a part of one. */
    public static byte[] bytes(Object value) {
        // By way of a string, so that a surrogate pair cut by truncation becomes "?", as in Utf8Json.
        return MAPPER.writeValueAsString(value).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Gives the same as {@link #bytes}, without the string, for which a long page would need several times its size. The
     * writer's buffer makes this too costly for single rows.
     */
    private static byte[] streamed(Object value) {
        ByteArrayBuilder out = new ByteArrayBuilder();
        MAPPER.writeValue(new OutputStreamWriter(out, StandardCharsets.UTF_8), value);
        return out.toByteArray();
    }
}

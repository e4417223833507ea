package io.registry.server.http.console;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.proto.json.Utf8Json;
import io.registry.server.http.Answer;
import io.registry.server.http.ResultBody;
import java.util.List;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Maps records to JSON, omitting nulls. The names of their components are therefore part of the API, or of the protocol
 * between members.
 */
final class RecordJson {
    /** Tolerates the missing and unknown fields of other versions. */
    static final JsonMapper MAPPER = JsonMapper.builder()
            .changeDefaultPropertyInclusion(all -> all.withValueInclusion(JsonInclude.Include.NON_NULL))
            .disable(
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private RecordJson() {}

    static Answer success(Object data) {
        return success(data, List.of());
    }

    static Answer success(Object data, List<String> unreachable) {
        byte[] json = MAPPER.writeValueAsBytes(data);
        return ResultBody.success(new Utf8Json(json.length).rawValue(json), unreachable);
    }
}

package io.registry.server.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/** The envelope that some calls of v1 have. */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record V1Result<T>(
        int code, @Nullable String message, @Nullable T data) {

    public static Response success(@Nullable Object data) {
        return RecordJson.bare(new V1Result<>(200, null, data));
    }
}

package io.registry.server.eureka;

import io.registry.server.http.Params;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The status of an instance, in the alphabetical order in which the hash of a list names them. */
enum Status {
    DOWN,
    OUT_OF_SERVICE,
    STARTING,
    UNKNOWN,
    UP;

    private static final List<Status> ALL = List.of(values());

    /** Returns the status that a text names in any case, or null. */
    static @Nullable Status find(@Nullable String text) {
        for (Status status : ALL) {
            if (status.name().equalsIgnoreCase(text)) {
                return status;
            }
        }
        return null;
    }

    /** Like {@link #find}, but rejects any other text as the value of a parameter. */
    static Status parse(String parameter, String text) {
        Status status = find(text);
        if (status == null) {
            throw Params.refusal(parameter, text, "one of " + ALL);
        }
        return status;
    }
}

package io.registry.server.http;

import io.registry.server.core.model.Fault;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a request with a ready response, for the few errors that follow no dialect. All others are a {@link
 * io.registry.api.error.RegistryException}. Has no stack trace.
 */
public final class RejectedRequest extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Function<Dialect, Response> response;

    public RejectedRequest(Response response) {
        this(dialect -> response);
    }

    private RejectedRequest(Function<Dialect, Response> response) {
        super("refused", null, false, false);
        this.response = response;
    }

    /** Rejects the request if one of the format checks of {@link io.registry.api.check.Names} has returned a message. */
    public static void ifMalformed(@Nullable String message, Fault rule) {
        if (message != null) {
            throw new RejectedRequest(dialect -> dialect.malformed(message).because(rule.with()));
        }
    }

    public Response response(Dialect dialect) {
        return response.apply(dialect);
    }
}

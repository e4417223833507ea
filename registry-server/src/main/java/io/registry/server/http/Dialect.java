package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The conventions of a protocol over HTTP: its errors, bodies and checks. {@link Routes#mount} assigns one to a path
 * prefix. Only {@link #error(int, ErrorCode, String)} has no default.
 *
 * <p><b>Threading</b>: any thread.
 */
@FunctionalInterface
public interface Dialect {

    /** For calls of our own: JSON bodies, and errors in the envelope of {@link ResultBody}. */
    Dialect JSON = HttpErrors::envelope;

    /** The usual type of a body that supplies parameters. */
    String FORM = "application/x-www-form-urlencoded";

    /** The other one, see {@link MultipartForm}. */
    String MULTIPART = "multipart/form-data";

    /** Renders an error. The message is safe to show. */
    Response error(int status, ErrorCode code, String message);

    /** Renders an error with the usual status of its code. */
    default Response error(ErrorCode code, String message) {
        return error(HttpErrors.status(code), code, message).because(Fault.kind(code));
    }

    /** Renders an error with the status that its kind declares. */
    default Response error(RegistryException error) {
        String message = error.getMessage();
        Response response = switch (Fault.conflictOf(error)) {
            case NONE -> error(error.code(), message);
            case ENTRIES -> ResultBody.error(409, ResultBody.Code.CONFLICT, message);
            case CLUSTER -> error(409, error.code(), message);
        };
        return response.because(Fault.of(error));
    }

    /** Returns the response while the node is not ready. */
    default Response notReady() {
        return error(ErrorCode.NOT_READY, "server is not ready, please try again later!");
    }

    /** Returns the response for a request without a route; {@code allowed} has the methods of its path. */
    default Response unknown(String method, String uri, Set<String> allowed) {
        if (allowed.isEmpty()) {
            return error(ErrorCode.NOT_FOUND, "no such path: " + UntrustedText.truncate(uri));
        }
        String methods = String.join(", ", allowed);
        return error(
                        405,
                        ErrorCode.UNSUPPORTED,
                        "method: " + UntrustedText.truncate(method) + " (expected: " + methods + ")")
                .with(Map.of("Allow", methods));
    }

    /** Returns the response for a path that cannot be routed safely. */
    default Response malformedPath(String uri, String message) {
        return ErrorPage.of(400, message, uri);
    }

    /** Returns the response for a parameter that fails one of Nacos's format checks. */
    default Response malformed(String message) {
        return Response.malformed(message);
    }

    /** Returns the response for a denied call; {@code known} tells whether the caller is authenticated. */
    default Response denied(String uri, boolean known, String why) {
        return error(ErrorCode.FORBIDDEN, why);
    }

    /** Returns the message for a required parameter that is absent. */
    default String missing(Param<?> param) {
        return "Parameter '" + param.name() + "': absent (expected: a value)";
    }

    /** Returns the media types of the bodies that are read, in lower case. */
    default List<String> bodyTypes() {
        return List.of("application/json");
    }

    /** Returns the response for a body of any other type, or null to go on without the body. */
    default @Nullable Response otherBody(String type) {
        return error(
                415,
                ErrorCode.INVALID_PARAMETER,
                "Content-Type: " + UntrustedText.truncate(type) + " (expected: " + String.join(" or ", bodyTypes())
                        + ")");
    }

    /** Learns of a request that is refused for its path, or for its body's size or type, so that no handler sees it. */
    default void refusedUnread(String method, String uri, String caller, String why) {}

    /** Runs before the route is looked at and the caller is authorized. Throws to reject the request. */
    default void checkFirst(String uri, Supplier<Params> params) {}

    /** Runs between authorization and the handler. Throws to reject the request. */
    default void checkFormats(HttpCall call) {}
}

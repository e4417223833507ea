package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.server.codec.UntrustedText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The conventions of Nacos's families of paths, down to the texts that scripts match.
 *
 * <p>{@code docs/reference/nacos.md} lists the main differences from Nacos. These are the minor ones:
 *
 * <ul>
 *   <li>If nacos-client keeps a refused registration and reconnects, its other registrations and subscriptions return,
 *       unless the refused one exceeds the size of a gRPC message. With Nacos they may never return.
 *   <li>A partial update of v3 keeps omitted fields, where Nacos resets them. A lookup of an instance without {@code
 *       clusterName} searches all clusters, not only {@code DEFAULT}. A heartbeat without a weight registers 1, not 0.
 *   <li>A switch can be set by the name under which it is read, such as {@code healthCheckEnabled} for {@code check}.
 *       The server status {@code DOWN} affects all APIs, also v2, and can always be cleared.
 *   <li>A namespace that has instances or entries is listed even if it was never created, and an update creates it.
 *   <li>Renaming {@code public} gets 400, and {@code reloadClient} for an unknown connection an error. Nacos reports
 *       success.
 *   <li>A boolean is {@code true}, {@code 1}, {@code yes}, {@code on} or their opposite, and other words are rejected.
 *       Nacos reads {@code 1} as false.
 *   <li>A {@code pageSize} above 500 gives the whole page, or 400 if that is too large. Some lists of Nacos lower it.
 *   <li>Publishing an identical entry adds no version. A change of a beta or tag notifies only the listeners whose text
 *       changes. With a beta, {@code casMd5} is compared with the beta's text; Nacos 2.5.1 ignores it.
 * </ul>
 */
public enum NacosDialect implements Dialect {
    /** {@code /v1/ns}: errors in plain text, and 501 for unknown paths. The service name is checked first. */
    NAMING_V1 {
        @Override
        public Response error(int status, ErrorCode code, String message) {
            return Response.text(
                    status, code == ErrorCode.INTERNAL ? caused(message) : HttpErrors.coded(code, message));
        }

        @Override
        public Response unknown(String method, String uri, Set<String> allowed) {
            return ErrorPage.of(501, "no such api:" + method + ":" + uri, uri);
        }

        @Override
        public String missing(Param<?> param) {
            return param.isArgument()
                    ? "Parameter '" + param.name() + "' is missing"
                    : "Param '" + param.name() + "' is required.";
        }

        @Override
        public void checkFirst(String uri, Supplier<Params> params) {
            ServiceNames.checkGrouped(params.get(), uri);
        }
    },
    /** The other {@code /v1} paths: errors in plain text. */
    V1 {
        @Override
        public Response error(int status, ErrorCode code, String message) {
            return Response.text(
                    status,
                    switch (code) {
                        case MISSING_PARAMETER, NOT_READY, OVERLOADED, OVER_LIMIT -> message;
                        default -> caused(message);
                    });
        }
    },
    /** Errors in the envelope of {@link ResultBody}. */
    V2,
    /** Like {@link #V2}, but denials and format errors have the envelope too. */
    V3 {
        @Override
        public Response unknown(String method, String uri, Set<String> allowed) {
            return allowed.isEmpty()
                    ? ErrorPage.of(404, "No endpoint " + method + " " + uri + ".", uri)
                    : super.unknown(method, uri, allowed);
        }

        @Override
        public Response denied(String uri, boolean known, String why) {
            String text = "Code: " + (known ? 403 : 401) + ", Message: " + why + ".";
            return error(403, ErrorCode.FORBIDDEN, UntrustedText.truncate(text));
        }

        @Override
        public Response malformed(String message) {
            return error(400, ErrorCode.INVALID_PARAMETER, message);
        }
    };

    private static final List<String> BODY_TYPES = List.of(FORM, MULTIPART, "application/zip");

    @Override
    public Response error(int status, ErrorCode code, String message) {
        return HttpErrors.envelope(status, code, message);
    }

    @Override
    public Response unknown(String method, String uri, Set<String> allowed) {
        return allowed.isEmpty()
                ? ErrorPage.of(404, "No message available", uri)
                : ErrorPage.of(405, "Method '" + method + "' is not supported.", uri)
                        .with(Map.of("Allow", String.join(", ", allowed)));
    }

    /** The status is always 403, which makes clients log in again. */
    @Override
    public Response denied(String uri, boolean known, String why) {
        return ErrorPage.of(403, why, uri);
    }

    @Override
    public String missing(Param<?> param) {
        String type = param.type().getSimpleName();
        return param.isArgument()
                ? "Required request parameter '" + param.name() + "' for method parameter type " + type
                        + " is not present"
                : "Required parameter '" + param.name() + "' type " + type + " is not present";
    }

    @Override
    public List<String> bodyTypes() {
        return BODY_TYPES;
    }

    @Override
    public @Nullable Response otherBody(String type) {
        return null;
    }

    @Override
    public void checkFormats(HttpCall call) {
        FormatCheck.check(call, this);
    }

    private static String caused(String message) {
        return "caused: " + message + ";";
    }
}

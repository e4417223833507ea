package io.registry.server.eureka;

import io.registry.api.error.ErrorCode;
import io.registry.server.http.Dialect;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Eureka's errors. Spring parses any body as the answer that it expected: with one on a heartbeat's 404, version 3.1
 * never registers again, and with one on a delta's 403, all versions stop updating. So the reason travels in a header.
 */
final class EurekaDialect implements Dialect {

    /** A refused registration has a body, as with Eureka. */
    static final Dialect REGISTRATION = new Dialect() {
        @Override
        public Response error(int status, ErrorCode code, String message) {
            return Response.json(status, RecordJson.bytes(new EurekaBodies.Refusal(message)));
        }

        @Override
        public List<String> bodyTypes() {
            return List.of("application/json", "application/xml", "text/xml");
        }
    };

    static final String REASON = "Registry-Error";

    /** A header must leave room for the others in Tomcat's buffer. */
    private static final int REASON_MAX = 500;

    private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");

    private static final Pattern APPLICATION = Pattern.compile("/apps/([^/]+)/?$");

    private final RefusalLog refusals;

    EurekaDialect(RefusalLog refusals) {
        this.refusals = refusals;
    }

    @Override
    public Response error(int status, ErrorCode code, String message) {
        return Response.bare(status, "").with(Map.of(REASON, printable(message)));
    }

    /** Only registrations read a body. */
    @Override
    public @Nullable Response otherBody(String type) {
        return null;
    }

    @Override
    public void refusedUnread(String method, String uri, String caller, String why) {
        Matcher application = APPLICATION.matcher(uri);
        if (method.equals("POST") && application.find()) {
            refusals.refused(Scope.application(application.group(1)), caller, why);
        }
    }

    @Override
    public Response malformedPath(String uri, String message) {
        return error(ErrorCode.INVALID_PARAMETER, message);
    }

    @Override
    public Response denied(String uri, boolean known, String why) {
        if (known) {
            return error(ErrorCode.FORBIDDEN, why);
        }
        return Response.bare(401, "")
                .with(Map.of(REASON, printable(why), "WWW-Authenticate", "Basic realm=\"registry\""));
    }

    private static String printable(String message) {
        return UNPRINTABLE
                .matcher(message.substring(0, Math.min(message.length(), REASON_MAX)))
                .replaceAll("?");
    }
}

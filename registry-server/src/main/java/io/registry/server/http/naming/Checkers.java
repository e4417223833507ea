package io.registry.server.http.naming;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.json.Utf8Json;
import io.registry.server.auth.Rule;
import io.registry.server.core.event.LogSanitizer;
import io.registry.server.core.persistent.HealthCheck;
import io.registry.server.http.Access;
import io.registry.server.http.JsonText;
import io.registry.server.http.Subject;
import io.registry.server.http.Values;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses and renders the {@code healthChecker} parameter. */
final class Checkers {
    private static final Logger LOG = LoggerFactory.getLogger(Checkers.class);

    /** Matched before authorization, so it accepts only the plain form and parses no JSON. */
    private static final Pattern DISABLED = Pattern.compile("\\{\\s*\"type\"\\s*:\\s*\"(NONE|none)\"\\s*}");

    /**
     * Setting a check always needs a login, because the server then connects to other hosts. Disabling it causes no
     * connection, and nacos-controller does that for every service before it registers an instance.
     */
    static final Access ACCESS = Access.check(Subject.SERVICE)
            .except(
                    call -> DISABLED.matcher(call.params().text("healthChecker", ""))
                            .matches(),
                    Rule.OPERATE);

    private Checkers() {}

    /**
     * Parses a checker. As in Nacos, types are case-sensitive, and an unknown one disables checks without an error.
     *
     * @throws RegistryException if the text is not a JSON object
     */
    static HealthCheck parse(String text) {
        Map<String, @Nullable Object> json = JsonText.object(text);
        if (json == null) {
            throw new RegistryException(ErrorCode.INVALID_PARAMETER, "json param invalid.");
        }
        String type = JsonText.scalar(json, "type");
        if ("TCP".equals(type)) {
            return HealthCheck.TCP;
        }
        if ("MYSQL".equals(type)) {
            return new HealthCheck(HealthCheck.Type.MYSQL, "", "", 200);
        }
        if (!"HTTP".equals(type)) {
            if (!"NONE".equalsIgnoreCase(type)) {
                LOG.warn(
                        "unknown healthChecker type is read as NONE, which disables checks: type={}"
                                + " (expected: TCP, HTTP, MYSQL or NONE, in upper case)",
                        LogSanitizer.sanitize(String.valueOf(type)));
            }
            return HealthCheck.NONE;
        }
        String code = JsonText.scalar(json, "expectedResponseCode");
        return new HealthCheck(
                HealthCheck.Type.HTTP,
                text(json, "path"),
                text(json, "headers"),
                code == null ? 200 : Values.integer("expectedResponseCode", code));
    }

    private static String text(Map<String, @Nullable Object> json, String name) {
        String value = JsonText.scalar(json, name);
        return value == null ? "" : value;
    }

    static void write(HealthCheck check, Utf8Json body) {
        body.beginObject().field("type", check.type().name());
        if (check.type() == HealthCheck.Type.HTTP) {
            body.field("path", check.path())
                    .field("headers", check.headers())
                    .field("expectedResponseCode", check.expectedCode());
        } else if (check.type() == HealthCheck.Type.MYSQL) {
            // MySQL checks never run, so their credentials are not stored.
            body.field("user", (String) null).field("pwd", (String) null).field("cmd", (String) null);
        }
        body.endObject();
    }

    /** Shows the checkers that the protocol knows, with their defaults. */
    static Utf8Json all() {
        return new Utf8Json(160)
                .beginObject()
                .name("TCP")
                .beginObject()
                .endObject()
                .name("HTTP")
                .beginObject()
                .field("path", "")
                .field("headers", "")
                .field("expectedResponseCode", 200)
                .endObject()
                .name("MYSQL")
                .beginObject()
                .field("user", (String) null)
                .field("pwd", (String) null)
                .field("cmd", (String) null)
                .endObject()
                .name("NONE")
                .beginObject()
                .endObject()
                .endObject();
    }
}

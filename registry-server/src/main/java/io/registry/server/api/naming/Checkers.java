package io.registry.server.api.naming;

import io.registry.api.error.RegistryException;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.http.Access;
import io.registry.server.http.JsonText;
import io.registry.server.http.Param;
import io.registry.server.http.Subject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses and renders the {@code healthChecker} parameter. */
final class Checkers {
    private static final Logger LOG = LoggerFactory.getLogger(Checkers.class);

    static final Param.Given<HealthCheck> PARAM = Param.text(
                    "healthChecker",
                    "A JSON object with the type TCP, HTTP or NONE, in upper case. HTTP takes path, headers (a:b|c:d)"
                            + " and expectedResponseCode.")
            .large()
            .map(Checkers::parse)
            .required();

    private static final Param<Integer> EXPECTED_CODE =
            Param.integer("expectedResponseCode", "The status of a healthy instance.");

    /** Matched before authorization, so it accepts only the plain form and parses no JSON. */
    private static final Pattern DISABLED = Pattern.compile("\\{\\s*\"type\"\\s*:\\s*\"(NONE|none)\"\\s*}");

    /**
     * Setting a check always needs a login, because the server then connects to other hosts. Disabling it causes no
     * connection, and nacos-controller does that for every service before it registers an instance.
     */
    static final Access ACCESS = Access.check(Subject.SERVICE)
            .except(
                    call -> DISABLED.matcher(call.params().text(PARAM.name(), ""))
                            .matches(),
                    Rule.OPERATE);

    private Checkers() {}

    /**
     * Parses a checker. As in Nacos, types are case-sensitive, and an unknown one disables checks without an error.
     *
     * @throws RegistryException if the text is not a JSON object
     */
    static HealthCheck parse(String text) {
        Map<String, @Nullable Object> json = JsonText.object("healthChecker", text);
        if (json == null) {
            throw Fault.BAD_PARAMETER.error("json param invalid.", "healthChecker");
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
                        UntrustedText.sanitize(String.valueOf(type)));
            }
            return HealthCheck.NONE;
        }
        String code = JsonText.scalar(json, EXPECTED_CODE.name());
        return new HealthCheck(
                HealthCheck.Type.HTTP,
                text(json, "path"),
                text(json, "headers"),
                code == null ? 200 : EXPECTED_CODE.valueOf(code));
    }

    private static String text(Map<String, @Nullable Object> json, String name) {
        String value = JsonText.scalar(json, name);
        return value == null ? "" : value;
    }

    /** Returns a checker's JSON object, whose members depend on its type. */
    static Map<String, @Nullable Object> body(HealthCheck check) {
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("type", check.type().name());
        body.putAll(settings(check));
        return body;
    }

    /** Returns the checkers that the protocol knows, with their defaults. */
    static Map<String, Map<String, @Nullable Object>> all() {
        Map<String, Map<String, @Nullable Object>> all = new LinkedHashMap<>();
        for (String type : List.of("TCP", "HTTP", "MYSQL", "NONE")) {
            all.put(type, settings(new HealthCheck(HealthCheck.Type.valueOf(type), "", "", 200)));
        }
        return all;
    }

    private static Map<String, @Nullable Object> settings(HealthCheck check) {
        Map<String, @Nullable Object> settings = new LinkedHashMap<>();
        if (check.type() == HealthCheck.Type.HTTP) {
            settings.put("path", check.path());
            settings.put("headers", check.headers());
            settings.put("expectedResponseCode", check.expectedCode());
        } else if (check.type() == HealthCheck.Type.MYSQL) {
            // MySQL checks never run, so their credentials are not stored.
            List.of("user", "pwd", "cmd").forEach(name -> settings.put(name, null));
        }
        return settings;
    }
}

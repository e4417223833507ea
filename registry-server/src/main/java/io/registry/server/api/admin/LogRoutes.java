package io.registry.server.api.admin;

import io.registry.server.audit.InstanceJournal;
import io.registry.server.http.Access;
import io.registry.server.http.Handler;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Sets log levels until the next restart. Components have their Nacos names; {@code registry} means all of them. */
final class LogRoutes {

    private static final Logger LOG = LoggerFactory.getLogger(LogRoutes.class);

    /** The loggers of each component. Other names are rejected, because a logger is never freed. */
    private static final Map<String, List<String>> PARTS = new TreeMap<>(Map.ofEntries(
            part("registry", "io.registry"),
            part("core", "io.registry.server.core"),
            part("core-auth", "io.registry.server.auth", "io.registry.server.ldap", "io.registry.server.oidc"),
            part("core-cluster", "io.registry.server.core.member", "io.registry.server.peer"),
            part("core-raft", "io.registry.server.raft"),
            part("config-server", "io.registry.server.core.config", "io.registry.server.api.config"),
            part("naming-main", "io.registry.server"),
            part("naming-push", "io.registry.server.core.push", "io.registry.server.udp"),
            part("naming-event", "io.registry.server.core.event", InstanceJournal.class.getName()),
            part("naming-distro", "io.registry.distro", "io.registry.server.storage"),
            part("remote", "io.registry.server.grpc"),
            part("http", "io.registry.server.http", "io.registry.server.api", "io.registry.server.console")));

    private static final String PART_NAMES = String.join(", ", PARTS.keySet());
    private static final String LEVEL_NAMES =
            Arrays.stream(Level.values()).map(Level::name).collect(Collectors.joining(", "));

    // Not choices, because a missing level is reported before an unknown name.
    private static final Param.Given<String> NAME = required("logName", "One of " + PART_NAMES + ".");
    private static final Param.Given<String> LEVEL = required("logLevel", "One of " + LEVEL_NAMES + ", in any case.");

    private final BiConsumer<String, Level> levels;

    /**
     * Creates the routes.
     *
     * @param levels sets the level of a logger and of those below it; any thread
     */
    LogRoutes(BiConsumer<String, Level> levels) {
        this.levels = levels;
    }

    void addTo(Routes routes) {
        routes.under(List.of("/v1/ns/operator", "/v1/ns/ops"), Access.ADMINISTER)
                .put("/log", operation(Response.OK).returnsText());
        routes.under(
                        List.of(
                                "/v2/ns/operator",
                                "/v2/ns/ops",
                                "/v3/admin/ns/ops",
                                "/v3/admin/cs/ops",
                                "/v3/admin/core/ops"),
                        Access.ADMINISTER)
                .put("/log", operation(ResultBody.OK).returns(String.class));
    }

    private Operation operation(Response done) {
        Handler handler = call -> {
            set(call.params().get(NAME), call.params().get(LEVEL));
            return done;
        };
        return Operation.of("Sets a log level on this member, until it restarts.", handler)
                .params(NAME, LEVEL);
    }

    private void set(String name, String levelName) {
        List<String> loggers = PARTS.get(name);
        if (loggers == null) {
            throw NAME.refusal(name, "one of " + PART_NAMES);
        }
        Level level = Arrays.stream(Level.values())
                .filter(known -> known.name().equalsIgnoreCase(levelName))
                .findFirst()
                .orElseThrow(() -> LEVEL.refusal(levelName, "one of " + LEVEL_NAMES));
        loggers.forEach(logger -> levels.accept(logger, level));
        LOG.info("log level set: part={} level={}", name, level);
    }

    private static Map.Entry<String, List<String>> part(String name, String... loggers) {
        return Map.entry(name, List.of(loggers));
    }

    /** All versions have the message of v3. */
    private static Param.Given<String> required(String name, String description) {
        Param<String> param = Param.text(name, description);
        return param.required(NacosDialect.V3.missing(param));
    }
}

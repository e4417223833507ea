package io.registry.server.settings;

import io.registry.api.check.Names;
import io.registry.client.server.ServerAddress;
import io.registry.server.mirror.sync.MirrorConfig;
import io.registry.server.mirror.sync.MirrorConfig.Direction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings of the mirror. */
final class MirrorSettings {

    private static final String SERVERS = "registry.mirror.servers";
    private static final String USERNAME = "registry.mirror.username";
    private static final String PASSWORD = "registry.mirror.password";
    private static final String NAMESPACES = "registry.mirror.namespaces";
    private static final String CONTEXT_PATH = "registry.mirror.context-path";
    private static final String PORT_OFFSET = "registry.mirror.grpc-port-offset";
    private static final String TRUST = "registry.mirror.trust-certificate";

    private MirrorSettings() {}

    /** Returns null unless servers are set. */
    static @Nullable MirrorConfig read(Settings settings) {
        List<ServerAddress> servers = settings.list(SERVERS, List.of()).stream()
                .map(each -> server(settings, each))
                .distinct()
                .toList();
        boolean permanent = settings.bool("registry.mirror.permanent", false);
        Direction direction =
                settings.choice("registry.mirror.direction", permanent ? Direction.IMPORT : Direction.BOTH);
        MirrorConfig config = new MirrorConfig(
                servers,
                settings.userName(USERNAME),
                settings.password(PASSWORD),
                settings.list(NAMESPACES, List.of()).stream().distinct().toList(),
                direction,
                permanent,
                settings.duration(
                        "registry.mirror.hold", Duration.ofMinutes(5), Duration.ofSeconds(1), Duration.ofDays(7)),
                settings.duration(
                        "registry.mirror.settle", Duration.ofMinutes(1), Duration.ZERO, Duration.ofMinutes(10)),
                settings.duration(
                        "registry.mirror.compare-interval",
                        Duration.ofSeconds(5),
                        Duration.ofMillis(100),
                        Duration.ofHours(1)),
                settings.text(CONTEXT_PATH, "/nacos").replaceFirst("/$", ""),
                settings.integer(PORT_OFFSET, 1000, -Settings.PORT_MAX, Settings.PORT_MAX),
                settings.optionalPath(TRUST, "a PEM file"));
        if (servers.isEmpty()) {
            return null;
        }
        check(settings, config);
        return config;
    }

    private static ServerAddress server(Settings settings, String text) {
        String rule = "host:port, maybe after http:// or https://, with commas between";
        if (text.contains("@")) {
            // A refusal would repeat the value, and with it the password.
            throw new StartupException(SERVERS + ": *** (expected: " + rule + "; the login goes into " + USERNAME
                    + " and " + PASSWORD + ")");
        }
        if (text.replaceFirst("^\\w+://", "").matches(".*/.+")) {
            throw settings.refusal(SERVERS, text, rule + "; a path goes into " + CONTEXT_PATH);
        }
        if (text.matches(".*\\s.*")) {
            throw settings.refusal(SERVERS, text, rule);
        }
        try {
            return ServerAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw settings.refusal(SERVERS, text, rule);
        }
    }

    private static void check(Settings settings, MirrorConfig config) {
        for (ServerAddress server : config.servers()) {
            if (server.scheme().equals("https") != config.usesTls()) {
                throw settings.refusal(SERVERS, server.url(), "https:// before all servers or before none");
            }
            int port = server.port() + config.grpcPortOffset();
            if (port < 1 || port > Settings.PORT_MAX) {
                throw settings.refusal(PORT_OFFSET, config.grpcPortOffset(), "a gRPC port in 1..65535 for " + server);
            }
        }
        if (config.username().isEmpty() != config.password().isEmpty()) {
            throw settings.refusal(USERNAME, config.username(), "set together with " + PASSWORD);
        }
        for (String namespace : config.namespaces()) {
            if (Names.formatNamespace(namespace) != null) {
                throw settings.refusal(NAMESPACES, namespace, "namespace ids with commas between, or nothing for all");
            }
        }
        if (!config.contextPath().matches("(/[\\w.~-]+)*")) {
            throw settings.refusal(CONTEXT_PATH, config.contextPath(), "a path such as /nacos, or /");
        }
        Path trust = config.trustCertificate();
        if (trust != null && !(config.usesTls() && Files.isReadable(trust))) {
            throw settings.refusal(TRUST, trust, "a readable PEM file, and https:// before the servers");
        }
    }
}

package io.registry.client;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.client.server.ServerAddress;
import io.registry.client.tls.TlsFiles;
import io.registry.proto.envelope.ClientMessageLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's configuration; {@link RegistryClient} documents the options. Clients in one process with equal options
 * share a connection.
 *
 * @param servers empty if an endpoint supplies them
 * @param endpoint the URL of a server list; empty if the servers are configured
 * @param username empty to skip login
 * @param contextPath the HTTP path prefix with its leading slash, or empty
 * @param cacheDirectory contains one subdirectory per namespace
 * @param tls null disables TLS, except for HTTP calls to {@code https} addresses
 */
record ClientOptions(
        List<ServerAddress> servers,
        String endpoint,
        String namespace,
        String username,
        String password,
        String contextPath,
        Transport transport,
        int grpcPortOffset,
        int maxMessageBytes,
        Duration requestTimeout,
        Duration redoInterval,
        int singleServerAttempts,
        boolean loadCacheAtStart,
        boolean pushEmptyProtection,
        boolean avoidOutliers,
        Path cacheDirectory,
        String appName,
        String clientIp,
        Labels labels,
        @Nullable TlsFiles tls) {

    private static final Duration SHORTEST = Duration.ofMillis(100);

    ClientOptions {
        servers = List.copyOf(servers);
        if (servers.isEmpty() && endpoint.isEmpty()) {
            throw invalid("serverAddr", "nothing", "host:port, several with commas between, or an endpoint");
        }
        String malformed = Names.formatNamespace(namespace);
        if (malformed != null) {
            throw new RegistryException(ErrorCode.INVALID_PARAMETER, malformed);
        }
        if (maxMessageBytes < ClientMessageLimit.MIN || maxMessageBytes > ClientMessageLimit.MAX) {
            throw invalid(
                    "maxMessageBytes",
                    Integer.toString(maxMessageBytes),
                    ClientMessageLimit.MIN + ".." + ClientMessageLimit.MAX);
        }
        if (requestTimeout.compareTo(SHORTEST) < 0) {
            throw invalid("requestTimeout", requestTimeout.toMillis() + " ms", "at least 100 ms");
        }
        if (redoInterval.compareTo(SHORTEST) < 0) {
            throw invalid("redoInterval", redoInterval.toMillis() + " ms", "at least 100 ms");
        }
        if (singleServerAttempts < 1) {
            throw invalid("namingRequestDomainRetryCount", Integer.toString(singleServerAttempts), "at least 1");
        }
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
        return "servers=" + servers + " endpoint=" + endpoint + " namespace=" + namespace + " user=" + username
                + " transport=" + transport;
    }

    static RegistryException invalid(String name, String value, String expected) {
        return new RegistryException(
                ErrorCode.INVALID_PARAMETER, name + ": " + value + " (expected: " + expected + ")");
    }
}

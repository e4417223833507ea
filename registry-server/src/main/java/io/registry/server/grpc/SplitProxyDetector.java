package io.registry.server.grpc;

import io.registry.server.net.RateLimitedLog;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about a proxy that spreads one client's HTTP/2 streams over several connections. A client is identified by its
 * connection, so its requests then fail with "Connection is unregistered." and it reconnects forever.
 *
 * <p>That error alone proves nothing: a request can overtake its own setup, and gRPC reopens a broken connection
 * without a new setup. The warning therefore needs the whole pattern: one connection is set up, a request from the same
 * address arrives on another that is not, and the first closes without ever carrying a request. The pattern repeats
 * with every reconnect, so tracking only the latest setup is enough.
 *
 * <p><b>Threading</b>: any thread.
 */
final class SplitProxyDetector {

    private static final Logger LOG = LoggerFactory.getLogger(SplitProxyDetector.class);

    private final RateLimitedLog log;
    private volatile @Nullable Connection latestSetup;

    /** The evidence about one connection. */
    static final class Evidence {
        volatile boolean sentServerCheck;
        volatile boolean sentRequest;
        private volatile boolean strayRequest;
    }

    SplitProxyDetector(LongSupplier nanos) {
        this.log = new RateLimitedLog(nanos);
    }

    void onSetup(Connection connection) {
        latestSetup = connection;
    }

    void onUnregisteredRequest(Connection connection) {
        Connection setup = latestSetup;
        if (setup == null
                || connection.state() != Connection.State.PENDING
                || !setup.remoteIp().equals(connection.remoteIp())) {
            return;
        }
        // Every client starts with one server check, so two checks mean two clients.
        if (!(connection.proxyEvidence().sentServerCheck && setup.proxyEvidence().sentServerCheck)) {
            setup.proxyEvidence().strayRequest = true;
        }
    }

    void onDisconnect(Connection connection) {
        Evidence evidence = connection.proxyEvidence();
        if (evidence.strayRequest && !evidence.sentRequest && log.tryAcquire()) {
            LOG.warn(
                    "gRPC requests arrive on another connection than their client's setup and fail with"
                            + " \"Connection is unregistered.\" A proxy probably splits HTTP/2 streams over connections."
                            + " Forward the gRPC port as plain TCP (nginx: stream, not grpc_pass; Envoy: tcp_proxy;"
                            + " HAProxy: mode tcp), or connect directly: remote={}",
                    connection.remoteIp());
        }
    }
}

package io.registry.spring;

import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells whether it is worth waiting for the registry. */
final class Connection {

    /** How long the application waits for a registry that may be away. */
    static final Duration WAIT_MAX = Duration.ofMillis(800);

    private static final Logger log = LoggerFactory.getLogger(Connection.class);

    private Connection() {}

    /** Returns the connected server; empty if there is none, and always over HTTP. */
    static String server(NamingService naming) {
        return status(naming).map(ClientStatus::server).orElse("");
    }

    /** Returns whether the client considers itself connected, over either transport. */
    static boolean isUp(NamingService naming) {
        return status(naming)
                .filter(status -> status.state() == ClientStatus.State.CONNECTED)
                .isPresent();
    }

    /** An application's own implementation may throw here, and a mock returns null. Neither must fail a start. */
    private static Optional<ClientStatus> status(NamingService naming) {
        try {
            return Optional.ofNullable(naming.status());
        } catch (RegistryException e) {
            log.debug("the client has no status, assuming that it is disconnected", e);
            return Optional.empty();
        }
    }
}

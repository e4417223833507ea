package io.registry.grpc;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies a resolver's client: either the application's, or one that closes with the resolver.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
final class NamingSource {

    private final Supplier<NamingService> clients;
    private final boolean owned;
    private @Nullable NamingService naming;

    private NamingSource(Supplier<NamingService> clients, boolean owned) {
        this.clients = clients;
        this.owned = owned;
    }

    /** Asks for the application's client at each use, because the application may replace a closed one. */
    static NamingSource of(Supplier<NamingService> application) {
        return new NamingSource(application, false);
    }

    static NamingSource own(RegistryClient builder) {
        return new NamingSource(builder::build, true);
    }

    /** Returns the client, creating an own one on first use. */
    NamingService open() {
        NamingService open = owned && naming != null ? naming : clients.get();
        naming = open;
        return open;
    }

    /** Closes an own client, or passes the application's to {@code leave}. Has no effect if none was used. */
    void release(Consumer<NamingService> leave) {
        if (naming == null) {
            return;
        }
        if (owned) {
            naming.close();
        } else {
            leave.accept(naming);
        }
    }
}

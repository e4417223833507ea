package io.registry.grpc;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import org.jspecify.annotations.Nullable;

/**
 * Supplies a resolver's client: either the application's, or one that closes with the resolver.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
final class NamingSource {

    private final @Nullable RegistryClient builder;
    private @Nullable NamingService naming;

    private NamingSource(@Nullable RegistryClient builder, @Nullable NamingService naming) {
        this.builder = builder;
        this.naming = naming;
    }

    static NamingSource of(NamingService naming) {
        return new NamingSource(null, naming);
    }

    static NamingSource own(RegistryClient builder) {
        return new NamingSource(builder, null);
    }

    /** Returns the client, creating it on first use. */
    NamingService open() {
        NamingService open = naming;
        if (open == null) {
            if (builder == null) {
                throw new IllegalStateException("closed");
            }
            open = builder.build();
            naming = open;
        }
        return open;
    }

    /** Returns the client, or null if it has not been created. */
    @Nullable
    NamingService used() {
        return naming;
    }

    /** Closes the client unless the application owns it. */
    void close() {
        NamingService open = naming;
        if (builder != null && open != null) {
            open.close();
        }
    }
}

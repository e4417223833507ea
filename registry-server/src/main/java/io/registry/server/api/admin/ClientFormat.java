package io.registry.server.api.admin;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.member.Subscription;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of clients, whose names and nulls differ between v2 and v3.
 *
 * @param <C> a client
 * @param <S> a service that a client publishes or subscribes to
 * @param <P> an instance with its publisher
 */
interface ClientFormat<C, S, P> {

    /** {@code updatedMillis} is when the client connected, or the present time if it has no connection. */
    C client(ClientCatalog.Summary client, long updatedMillis);

    S published(ServiceKey service, Instance instance);

    S subscribed(Subscription subscription);

    P publisher(@Nullable String clientId, Instance instance);

    static String type(ClientCatalog.Summary client) {
        return client.connection() == null ? "ipPort" : "connection";
    }
}

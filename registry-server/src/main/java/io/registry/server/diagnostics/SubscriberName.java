package io.registry.server.diagnostics;

import io.registry.distro.model.ClientId;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ConnectionDetails;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a problem names a subscriber.
 *
 * @param declared null if the client declares no name
 * @param address the client's id if it has disconnected
 */
record SubscriberName(@Nullable String declared, String address) {

    /** On the loop. */
    static SubscriberName of(ClientManager clients, ClientId client) {
        ConnectionDetails details = clients.details(client);
        if (details == null) {
            return new SubscriberName(null, client.value());
        }
        String name = ApplicationNames.declared(details.appName());
        return new SubscriberName(
                name == null ? null : UntrustedText.sanitize(name),
                details.address().apparent() + ":" + details.remotePort());
    }

    String inEnglish() {
        return ApplicationNames.withAddress(declared, address);
    }

    /** Returns the values of a problem with the two parts, which the console joins in the reader's language. */
    Map<String, ?> addTo(Map<String, ?> values) {
        Map<String, Object> all = new HashMap<>(values);
        if (declared != null) {
            all.put("clientName", declared);
            all.put("clientAddress", address);
        }
        return all;
    }
}

package io.registry.server.core.model.naming;

import java.util.List;

/**
 * A place whose consumers and instances are near each other.
 *
 * @param networks in CIDR notation, as the operator spelled them
 */
public record Zone(String name, List<String> networks) {

    public Zone {
        networks = List.copyOf(networks);
    }
}

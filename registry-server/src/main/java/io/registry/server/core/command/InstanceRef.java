package io.registry.server.core.command;

import org.jspecify.annotations.Nullable;

/**
 * What a caller says of an instance to name it. The address is enough; the rest has to be true where it is said.
 *
 * @param ip its address
 * @param port its port
 * @param cluster its cluster; null where that is not said
 * @param ephemeral its kind; null where that is not said
 */
public record InstanceRef(
        String ip,
        int port,
        @Nullable String cluster,
        @Nullable Boolean ephemeral) {

    @Override
    public String toString() {
        return ip + ":" + port;
    }
}

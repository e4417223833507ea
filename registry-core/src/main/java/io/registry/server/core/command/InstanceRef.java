package io.registry.server.core.command;

import org.jspecify.annotations.Nullable;

/** Identifies an instance by address. {@code cluster} and {@code ephemeral} must match if they are given. */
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

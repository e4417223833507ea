package io.registry.server.core.event;

import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The source of an instance change.
 *
 * @param client the publisher
 * @param cause the reason, for the log
 * @param node the member that wrote an ephemeral change; null for a change from the Raft log
 * @param origin the caller, if the change came from a request to this member
 */
public record Source(
        ClientId client,
        String cause,
        @Nullable NodeId node,
        @Nullable Origin origin) {}

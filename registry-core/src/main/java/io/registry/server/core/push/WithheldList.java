package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;

/**
 * A list that a subscriber does not get, because it exceeds the subscriber's message limit.
 *
 * @param bytes see {@link MessageLimit#sizeOf}
 */
public record WithheldList(ClientId client, ServiceKey service, long bytes, MessageLimit limit) {}

package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;

/**
 * A subscription whose list may be stale.
 *
 * @param sinceMillis when its pushes began to fail, in epoch milliseconds
 */
public record LaggingSubscription(ClientId client, ServiceKey service, long sinceMillis) {}

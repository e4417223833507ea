package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;

/**
 * A subscription that may have an old list.
 *
 * @param client who subscribes
 * @param service to what
 * @param sinceMillis since when pushes are refused or not answered, in milliseconds since 1970
 */
public record LaggingSubscription(ClientId client, ServiceKey service, long sinceMillis) {}

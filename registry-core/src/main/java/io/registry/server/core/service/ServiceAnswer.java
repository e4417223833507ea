package io.registry.server.core.service;

import io.registry.api.model.ServiceKey;

/**
 * The content of a response or push for one service.
 *
 * @param clusters the consumer's filter, echoed byte for byte
 * @param lastRefTime epoch milliseconds; increases with the revision
 */
public record ServiceAnswer(ServiceKey service, String clusters, ServicePayload payload, long lastRefTime) {}

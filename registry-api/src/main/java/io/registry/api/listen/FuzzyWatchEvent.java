package io.registry.api.listen;

import io.registry.api.model.ServiceKey;

/**
 * A service that matches a watched pattern appeared or disappeared.
 *
 * @param present true if it appeared
 * @param initial whether the event comes from a sync, at the start of the watch or after a reconnect
 */
public record FuzzyWatchEvent(ServiceKey service, boolean present, boolean initial) {}

package io.registry.server.core.command;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.push.FuzzyPattern;
import java.util.List;
import java.util.Set;

/** The publications, subscriptions, configuration listeners and fuzzy watches of a connection. */
public record ConnectionResources(
        Set<ServiceKey> published,
        Set<ServiceKey> subscribed,
        Set<ConfigKey> listened,
        List<FuzzyPattern> watched,
        List<FuzzyPattern> watchedConfigs) {}

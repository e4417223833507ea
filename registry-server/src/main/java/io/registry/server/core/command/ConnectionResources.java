package io.registry.server.core.command;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.push.FuzzyPattern;
import java.util.List;
import java.util.Set;

/** The publications, subscriptions and fuzzy watches of a connection. */
public record ConnectionResources(
        Set<ServiceKey> published,
        Set<ServiceKey> subscribed,
        List<FuzzyPattern> watched,
        List<FuzzyPattern> watchedConfigs) {}

package io.registry.server.core.push;

import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServiceDelta;
import java.util.List;

/** A message to a subscriber. */
public sealed interface Push {

    /** Returns the id that the acknowledgement echoes; unique on this node. */
    long id();

    /** The full current state of a service. */
    record Service(long id, ServiceAnswer answer) implements Push {}

    /**
     * The changes since the previous push for the same subscriber, service and filter.
     *
     * @param answer the added and changed instances
     */
    record Change(long id, ServiceDelta delta, ServiceAnswer answer) implements Push {}

    /**
     * One batch of the services or configuration entries that match a fuzzy watch.
     *
     * @param pattern the pattern as the client sent it
     * @param type the protocol's sync type
     * @param services their full names
     * @param total number of batches
     * @param current number of this batch, from 1
     */
    record FuzzySync(
            long id, FuzzyCatalog.Kind kind, String pattern, String type, List<String> services, int total, int current)
            implements Push {}

    /** A service or entry that matches a fuzzy watch was added or removed; {@code service} is its full name. */
    record FuzzyChange(long id, FuzzyCatalog.Kind kind, String service, boolean added) implements Push {}

    /** A configuration entry was published or removed. */
    record Config(long id, ConfigListeners.Named entry) implements Push {}
}

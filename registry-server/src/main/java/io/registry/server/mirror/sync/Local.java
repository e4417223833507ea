package io.registry.server.mirror.sync;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.ImportOperator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * This cluster, as the mirror sees it.
 *
 * <p><b>Threading</b>: calls and callbacks on the client loop.
 */
interface Local {

    /** Returns whether a service has instances here, of any kind. */
    boolean hasInstances(ServiceKey service);

    /** Returns whether this member is catching up after a pause, and may list instances that have left meanwhile. */
    boolean isBehind();

    /** Returns the copies that the other side should have. */
    List<Instance> exports(ServiceKey service);

    /**
     * Returns an export with the metadata of only one framework, if it has that of several. Their sum can exceed the other
     * side's limit. Dubbo comes first, since its consumers cannot call a provider without its metadata.
     */
    Optional<Instance> substitute(ServiceKey service, Instance copy);

    /** Replaces this member's imports in a service. The answer never comes during the call. */
    void publish(
            String source,
            ServiceKey service,
            List<Instance> copies,
            Consumer<ImportOperator.Imported> done,
            Consumer<RegistryException> failed);
}

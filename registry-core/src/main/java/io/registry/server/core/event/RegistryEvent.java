package io.registry.server.core.event;

import io.registry.api.check.Names;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.naming.Drain;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event on this node. The state change is visible before the event is published. */
public sealed interface RegistryEvent {

    /**
     * A service has a new revision.
     *
     * @param urgent whether it may take an instance out of traffic, or has the service's first instance
     */
    record ServiceChanged(ServiceKey service, long revision, boolean urgent) implements RegistryEvent {}

    /** A service gained its first instance ({@code present}) or lost its last. */
    record ServicePresence(ServiceKey service, boolean present) implements RegistryEvent {}

    /** A service without instances was deleted or has expired. */
    record ServiceRemoved(ServiceKey service) implements RegistryEvent {}

    /**
     * A client published an instance at a new address.
     *
     * @param isNew false if another client publishes the address already, or the member loads it at its start
     */
    record InstanceAdded(ServiceKey service, Instance instance, Source source, boolean isNew) implements RegistryEvent {

        public InstanceAdded(ServiceKey service, Instance instance, Source source) {
            this(service, instance, source, true);
        }
    }

    /**
     * A client no longer publishes an instance.
     *
     * @param removal why the instance is gone, which may be the cause of its client's successor; null if another client
     *     still publishes the address, or the member loads the change at its start
     */
    record InstanceRemoved(
            ServiceKey service,
            Instance instance,
            Source source,
            @Nullable String removal) implements RegistryEvent {

        public InstanceRemoved(ServiceKey service, Instance instance, Source source) {
            this(service, instance, source, source.cause());
        }
    }

    /** An instance changed, for example its weight, health or metadata. Address and cluster are the same. */
    record InstanceChanged(ServiceKey service, Instance before, Instance now, Source source) implements RegistryEvent {}

    /**
     * Mass-loss protection started to retain the lost instances of a service.
     *
     * @param lost number of retained instances
     * @param living number of published instances
     * @param addresses number of distinct addresses among the lost clients
     * @param cause cause of the last loss, for the log
     */
    record LossHeld(ServiceKey service, int lost, int living, int addresses, String cause) implements RegistryEvent {}

    /**
     * Mass-loss protection released some or all retained instances of a service.
     *
     * @param gone the removed instances; empty if all of them registered again
     * @param why the reason, for the log
     * @param origin the caller that deregistered them on this member, or null
     */
    record LossReleased(
            ServiceKey service,
            List<Instance> gone,
            String why,
            @Nullable Origin origin) implements RegistryEvent {}

    /** The operator overrides of a service changed. The service need not exist. */
    record OverridesChanged(ServiceKey service) implements RegistryEvent {}

    /**
     * An operator override no longer applies.
     *
     * @param ip empty if the override applied to the whole service
     * @param port the instance's port, or 0
     * @param cluster the instance's cluster, or empty
     * @param why the reason, for the log
     */
    record OverrideEnded(ServiceKey service, String scope, String ip, int port, String cluster, String why)
            implements RegistryEvent {}

    /** The stored drains, or those in force, changed. */
    record DrainsChanged() implements RegistryEvent {}

    /** The stored checks of ephemeral instances changed. */
    record ChecksChanged() implements RegistryEvent {}

    /** An operator started or replaced a drain through this node. It covered instances in {@code namespaces}. */
    record Drained(Drain drain, Origin origin, List<String> namespaces) implements RegistryEvent {}

    /** An operator removed a drain through this node, or it expired and {@code origin} is null. */
    record DrainEnded(Drain drain, @Nullable Origin origin) implements RegistryEvent {}

    /** A configuration entry was published or removed. */
    record ConfigChanged(ConfigChange change) implements RegistryEvent {}

    /** A command forced the listeners of these entries to refresh. It precedes that command's {@link ConfigChanged}. */
    record RefreshForced(List<ConfigChange> changes) implements RegistryEvent {}

    /**
     * This node completed an operator's request.
     *
     * @param action for example {@code PUT /v3/admin/ns/override}
     * @param service null unless the request concerned exactly one service
     * @param ip the instance's IP address, or empty
     * @param port the instance's port, or 0
     * @param detail the parameters, without secrets; may be truncated
     * @param deregistration whether the request removes that instance
     */
    record Operated(
            Origin origin,
            String action,
            @Nullable ServiceKey service,
            String ip,
            int port,
            String detail,
            boolean deregistration)
            implements RegistryEvent {

        public Operated(
                Origin origin, String action, @Nullable ServiceKey service, String ip, int port, String detail) {
            this(origin, action, service, ip, port, detail, false);
        }

        /** Drops a service name that is too long to be valid. */
        public Operated {
            service = possible(service);
        }
    }

    /**
     * This node denied a request.
     *
     * @param origin the caller; its user name need not belong to an account
     * @param action for example {@code POST /v1/ns/instance} or {@code InstanceRequest}
     * @param service null if the request named no valid service or was denied before it was parsed
     * @param reason contains no secrets
     * @param resource what the request lacked a permission for, spelled as in one; empty if it needed none
     */
    record Refused(Origin origin, String action, @Nullable ServiceKey service, String reason, String resource)
            implements RegistryEvent {

        /** The reason if a login or token has expired. Clients recognize this text. */
        public static final String EXPIRED = "token expired!";

        /** The reason for a login that another cluster has signed, or a key that is gone. */
        public static final String OTHER_KEY = "Invalid signature";

        /** The same if the algorithm is not ours either, as that of Nacos with a long key. */
        public static final String OTHER_ALGORITHM = "unsupported signature algorithm";

        private static final int RESOURCE_MAX = 500;

        public Refused(Origin origin, String action, @Nullable ServiceKey service, String reason) {
            this(origin, action, service, reason, "");
        }

        /** Drops a service name that is too long to be valid: the name is untrusted, and the event stays in memory. */
        public Refused {
            service = possible(service);
            resource = UntrustedText.sanitize(resource, RESOURCE_MAX);
        }
    }

    private static @Nullable ServiceKey possible(@Nullable ServiceKey service) {
        boolean tooLong = service != null
                && (service.namespace().length() > Names.NAMESPACE_MAX
                        || service.group().length() > Names.GROUP_MAX
                        || service.name().length() > Names.SERVICE_MAX);
        return tooLong ? null : service;
    }
}

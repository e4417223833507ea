package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.Origins;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.outage.Outages;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Manages services and their clusters for operators.
 *
 * <p><b>Threading</b>: any thread.
 *
 * <p><b>Errors</b>: a method that throws or fails with a {@link RegistryException} has changed nothing.
 */
public final class ServiceOperator {

    /** The limit on configured clusters per service; far above any real number of sites. */
    public static final int CLUSTERS_MAX = 1_000;

    private final ServiceManager services;
    private final PersistentStore store;
    private final PersistentLog log;
    private final Origins origins;
    private final NodeLimits limits;
    private final Outages outages;

    public ServiceOperator(
            ServiceManager services,
            PersistentStore store,
            PersistentLog log,
            Origins origins,
            NodeLimits limits,
            Outages outages) {
        this.services = services;
        this.store = store;
        this.log = log;
        this.origins = origins;
        this.limits = limits;
        this.outages = outages;
    }

    /** Creates a service, which is kept until it is deleted. */
    public CompletionStage<@Nullable Void> create(ServiceKey service, ServiceMetadata metadata) {
        Names.checkService(service);
        return log.whenCurrent(() -> {
            if (services.ephemeral(service) != null) {
                throw exists(service);
            }
            limits.check(services, null, true, 0);
            checkLength(metadata);
            return log.propose(new NamingCommand.CreateService(service, metadata))
                    .thenAccept(result -> {
                        if (result == CommandResult.CONFLICT) {
                            throw exists(service);
                        }
                    });
        });
    }

    private static RegistryException exists(ServiceKey service) {
        return new RegistryException(
                ErrorCode.SERVICE_EXISTS, "specified service " + service.groupedName() + " already exists!");
    }

    private static RegistryException notFound(ServiceKey service) {
        return new RegistryException(ErrorCode.SERVICE_NOT_FOUND, "service " + service.groupedName() + " not found!");
    }

    /** Replaces a service's metadata. The service stays ephemeral or persistent. */
    public CompletionStage<@Nullable Void> update(ServiceKey service, ServiceMetadata metadata) {
        return log.whenCurrent(() -> {
            Boolean ephemeral = services.ephemeral(service);
            if (ephemeral == null) {
                throw notFound(service);
            }
            checkLength(metadata);
            ServiceMetadata kept = new ServiceMetadata(
                    ephemeral, metadata.protectThreshold(), metadata.metadata(), metadata.selector());
            // A service that only its instances have created has no metadata to replace.
            boolean described = store.state().service(service).metadata() != null;
            return log.propose(
                            described
                                    ? new NamingCommand.UpdateService(service, kept)
                                    : new NamingCommand.PutService(service, kept))
                    .thenAccept(result -> {
                        if (result == CommandResult.ABSENT) {
                            throw notFound(service);
                        }
                    });
        });
    }

    private void checkLength(ServiceMetadata metadata) {
        limits.checkMetadata(metadata.metadata());
        NodeLimits.checkText("selector expression", metadata.selector().expression(), Selector.EXPRESSION_MAX);
    }

    /** Deletes a service that has no instances, which ends its outage. Each member forgets it when it applies the command. */
    public CompletionStage<@Nullable Void> delete(ServiceKey service) {
        return log.whenCurrent(() -> {
            boolean stored = store.state().services().containsKey(service);
            ServiceView view = services.view(service);
            if (view == null && !outages.current().containsKey(service)) {
                throw notFound(service);
            }
            if (view != null && view.hasInstances()) {
                throw new RegistryException(
                        ErrorCode.SERVICE_NOT_EMPTY,
                        "Service " + service.groupedName()
                                + " is not empty, can't be delete. Please unregister instance first");
            }
            return log.propose(new NamingCommand.RemoveService(service)).thenAccept(result -> {
                if (stored && result == CommandResult.ABSENT) {
                    throw notFound(service);
                }
            });
        });
    }

    /** Returns a service, or throws {@code SERVICE_NOT_FOUND}. */
    public ServiceView detail(ServiceKey service) {
        ServiceView view = services.view(service);
        if (view == null) {
            throw new RegistryException(
                    ErrorCode.SERVICE_NOT_FOUND,
                    "service not found, namespace: " + service.namespace() + ", serviceName: " + service.groupedName());
        }
        return view;
    }

    /** Configures a cluster of an existing service. */
    public CompletionStage<@Nullable Void> updateCluster(ServiceKey service, String cluster, ClusterConfig config) {
        Names.checkCluster(cluster);
        Names.checkPort(config.checkPort());
        return log.whenCurrent(() -> putCluster(service, cluster, config));
    }

    private CompletionStage<@Nullable Void> putCluster(ServiceKey service, String cluster, ClusterConfig config) {
        ServiceView view = services.view(service);
        if (view == null) {
            throw new RegistryException(ErrorCode.SERVICE_NOT_FOUND, "service not found:" + service.groupedName());
        }
        limits.checkMetadata(config.metadata());
        NodeLimits.checkText("healthChecker path", config.check().path(), HealthCheck.PATH_MAX);
        NodeLimits.checkText("healthChecker headers", config.check().headers(), HealthCheck.HEADERS_MAX);
        Map<String, ClusterConfig> described = store.state().service(service).clusters();
        if (described.size() >= CLUSTERS_MAX && !described.containsKey(cluster)) {
            throw Fault.TOO_MANY.error(
                    "described clusters of " + service.groupedName() + ": " + described.size()
                            + " (expected: fewer than " + CLUSTERS_MAX + " to add one)",
                    CLUSTERS_MAX);
        }
        return log.propose(new NamingCommand.PutCluster(service, view.ephemeral(), cluster, config))
                .thenAccept(result -> {});
    }

    /** Sets the health of a persistent instance whose cluster has no health check. */
    public CompletionStage<@Nullable Void> setHealth(
            Origin origin, ServiceKey service, String ip, int port, String cluster, boolean healthy) {
        return log.whenCurrent(() -> putHealth(origin, service, ip, port, cluster, healthy));
    }

    private CompletionStage<@Nullable Void> putHealth(
            Origin origin, ServiceKey service, String ip, int port, String cluster, boolean healthy) {
        ServiceView view = services.viewOrAbsent(service);
        if (view.cluster(cluster).check().type() != HealthCheck.Type.NONE) {
            throw new RegistryException(
                    ErrorCode.HEALTH_CHECK_WORKING,
                    "health check is still working, service: " + service.groupedName() + ", cluster: " + cluster);
        }
        Instance instance = view.instance(ip, port, cluster);
        if (instance == null) {
            throw new RegistryException(ErrorCode.INSTANCE_NOT_FOUND, "no matched ip found!");
        }
        PersistentCommand command = new NamingCommand.SetHealth(service, ip, port, healthy);
        return origins.proposing(origin, service, instance.address(), () -> log.propose(command))
                .thenAccept(result -> {
                    // An ephemeral instance is never stored: its health follows its client.
                    if (result == CommandResult.ABSENT && !instance.ephemeral()) {
                        throw new RegistryException(ErrorCode.INSTANCE_NOT_FOUND, "no matched ip found!");
                    }
                });
    }
}

package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.cluster.PeerCommand;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.Origins;
import io.registry.server.core.persistent.InstanceOverride;
import io.registry.server.core.persistent.InstancePatch;
import io.registry.server.core.persistent.OverrideTarget;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Instances as callers over HTTP see them: an ephemeral one becomes a beating client, a persistent one a command in the
 * log; what an operator sets is kept apart from both.
 *
 * <p><b>Threading</b>: from any thread. <b>Errors</b>: a method throws, or its stage fails with, a {@link
 * RegistryException}, and nothing has changed then.
 */
public final class InstanceOperator {

    private final HeartbeatOperator beats;
    private final ResponsibleRouter router;
    private final ServiceManager services;
    private final PersistentLog log;
    private final DistroClock clock;
    private final Origins origins;
    private final InstanceAcceptance acceptance;
    private final NodeLimits limits;
    private final OverrideOperator overrides;

    InstanceOperator(
            HeartbeatOperator beats,
            ResponsibleRouter router,
            ServiceManager services,
            PersistentLog log,
            DistroClock clock,
            Origins origins,
            InstanceAcceptance acceptance,
            NodeLimits limits,
            OverrideOperator overrides) {
        this.beats = beats;
        this.router = router;
        this.services = services;
        this.log = log;
        this.clock = clock;
        this.origins = origins;
        this.acceptance = acceptance;
        this.limits = limits;
        this.overrides = overrides;
    }

    /** Registers an instance, or replaces what was registered of the same address; its kind is its own. */
    public CompletionStage<@Nullable Void> register(Origin origin, ServiceKey service, Instance instance) {
        if (instance.ephemeral()) {
            return done(router.run(beats.accept(new PeerCommand.Register(origin, service, instance))));
        }
        Boolean ephemeral = services.ephemeral(service);
        if (ephemeral != null && ephemeral) {
            throw new RegistryException(
                    ErrorCode.KIND_MISMATCH,
                    "Current service " + service.groupedName()
                            + " is ephemeral service, can't register persistent instance.");
        }
        boolean known =
                services.viewOrAbsent(service).instance(instance.ip(), instance.port(), instance.cluster()) != null;
        limits.check(services, ephemeral == null, known ? 0 : 1);
        PersistentCommand command = new PersistentCommand.PutInstance(service, acceptance.accept(instance, service));
        return origins.proposing(origin, service, instance.address(), () -> log.propose(command));
    }

    /**
     * Deregisters an address, in whatever cluster; no effect where none is registered.
     *
     * @throws RegistryException {@code INVALID_PARAMETER} where it is there, and of another kind than the caller says
     */
    public CompletionStage<@Nullable Void> deregister(Origin origin, ServiceKey service, InstanceRef instance) {
        Boolean ephemeral = services.ephemeral(service);
        if (services.viewOrAbsent(service).instance(instance.ip(), instance.port()) != null) {
            checkKind(service, ephemeral, instance);
        }
        // What is not seen here may be known elsewhere already, or hidden behind the other kind: what the caller says
        // counts.
        boolean meantEphemeral = instance.ephemeral() == null ? !isPersistent(service) : instance.ephemeral();
        if (meantEphemeral) {
            return done(router.run(new PeerCommand.Deregister(origin, service, instance.ip(), instance.port())));
        }
        if (Boolean.TRUE.equals(ephemeral)) {
            return CompletableFuture.completedFuture(null);
        }
        PersistentCommand command = new PersistentCommand.RemoveInstance(service, instance.ip(), instance.port());
        return origins.proposing(origin, service, instance.toString(), () -> log.propose(command));
    }

    /** Returns whether the instances of a service are persistent; not, where it is not known. */
    public boolean isPersistent(ServiceKey service) {
        return Boolean.FALSE.equals(services.ephemeral(service));
    }

    private static void checkKind(ServiceKey service, @Nullable Boolean ephemeral, InstanceRef instance) {
        if (ephemeral != null && instance.ephemeral() != null && !ephemeral.equals(instance.ephemeral())) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "Parameter 'ephemeral': " + instance.ephemeral() + ", and the instances of " + service.groupedName()
                            + " are " + (ephemeral ? "ephemeral" : "persistent") + " (expected: " + ephemeral
                            + ", or nothing)");
        }
    }

    /**
     * Takes in a beat.
     *
     * @param full what the beat says of the instance, or null for a light beat
     */
    public CompletionStage<HeartbeatResult> beat(
            Origin origin, ServiceKey service, String ip, int port, @Nullable Instance full) {
        return router.run(beats.accept(new PeerCommand.Beat(origin, service, ip, port, full)))
                .thenApply(reply -> new HeartbeatResult(reply.code(), reply.intervalMillis(), reply.light()));
    }

    /**
     * Sets what operators may set about an instance, all of it, for its present incarnation. What would be so without that is
     * not set: people send back what they were shown, and mean the rest.
     *
     * @throws RegistryException {@code SERVICE_NOT_FOUND} or {@code INSTANCE_NOT_FOUND} where it is not there, {@code
     *     INVALID_PARAMETER} where it is of another kind than the caller says
     */
    public CompletionStage<@Nullable Void> update(
            ServiceKey service, InstanceRef instance, double weight, boolean enabled, Map<String, String> metadata) {
        ServiceView view = services.view(service);
        if (view == null) {
            throw new RegistryException(
                    ErrorCode.SERVICE_NOT_FOUND,
                    "service not found, namespace: " + service.namespace() + ", service: Service{namespace='"
                            + service.namespace() + "', group='" + service.group() + "', name='" + service.name()
                            + "', ephemeral=true, revision=0}");
        }
        checkKind(service, view.ephemeral(), instance);
        InstanceKey key = found(view, instance).key();
        Instance without = Objects.requireNonNull(view.underIncarnation(key));
        Map<String, String> other = new LinkedHashMap<>(metadata);
        other.entrySet().removeAll(without.metadata().entrySet());
        InstanceOverride override = new InstanceOverride(
                weight == without.weight() ? null : weight,
                enabled == without.enabled() ? null : enabled,
                other,
                clock.wallMillis(),
                InstanceOverride.NEVER);
        OverrideTarget target = OverrideTarget.incarnation(key);
        if (override.isEmpty()) {
            return done(overrides.remove(service, target));
        }
        overrides.checkRoom(service, target);
        return overrides.put(service, target, override);
    }

    /** Sets some of what operators may set about an instance, which must be there, for its present incarnation. */
    public CompletionStage<@Nullable Void> patch(ServiceKey service, InstanceRef instance, InstancePatch patch) {
        OverrideTarget target =
                OverrideTarget.incarnation(detail(service, instance).key());
        overrides.checkRoom(service, target);
        return overrides.patch(service, target, patch);
    }

    /**
     * Adds metadata to, or removes keys from, what is set about the present incarnations of instances.
     *
     * @param wanted the instances; those that are not there are passed over; empty for all of the service
     * @return the instances concerned, as consumers saw them before
     * @throws RegistryException where one of them would have more metadata set than a registration may have
     */
    public CompletionStage<List<Instance>> mergeMetadata(
            ServiceKey service, List<InstanceKey> wanted, Map<String, String> metadata, boolean remove) {
        ServiceView view = services.viewOrAbsent(service);
        Set<InstanceKey> chosen = new HashSet<>(wanted);
        List<Instance> concerned = new ArrayList<>();
        for (Instance instance : view.instances()) {
            if (chosen.isEmpty() || chosen.contains(instance.key())) {
                concerned.add(instance);
            }
        }
        if (concerned.isEmpty()) {
            return CompletableFuture.completedFuture(concerned);
        }
        List<InstanceKey> keys = concerned.stream().map(Instance::key).toList();
        return overrides.merge(service, keys, metadata, remove).thenApply(change -> concerned);
    }

    /**
     * Returns an instance as consumers see it.
     *
     * @throws RegistryException {@code INSTANCE_NOT_FOUND} where it is not there
     */
    public Instance detail(ServiceKey service, InstanceRef instance) {
        return found(services.viewOrAbsent(service), instance);
    }

    private static Instance found(ServiceView view, InstanceRef wanted) {
        String cluster = wanted.cluster();
        if (!view.hasInstances()) {
            throw new RegistryException(
                    ErrorCode.INSTANCE_NOT_FOUND,
                    "no ips found for cluster " + (cluster == null ? Instance.DEFAULT_CLUSTER : cluster)
                            + " in service " + view.key().groupedName() + " (POST registers one)");
        }
        Instance instance = cluster == null
                ? view.instance(wanted.ip(), wanted.port())
                : view.instance(wanted.ip(), wanted.port(), cluster);
        if (instance == null) {
            throw new RegistryException(ErrorCode.INSTANCE_NOT_FOUND, "no matched ip found!");
        }
        return instance;
    }

    private static <T> CompletionStage<@Nullable Void> done(CompletionStage<T> stage) {
        return stage.thenApply(ignored -> null);
    }
}

package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.Origins;
import io.registry.server.core.member.PeerCommand;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import io.registry.server.net.ip.Spellings;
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
 * Executes HTTP requests about instances. An ephemeral instance becomes a heartbeat client, a persistent one a Raft
 * command. Operator overrides are stored separately from both.
 *
 * <p><b>Threading</b>: any thread.
 *
 * <p><b>Errors</b>: a method that throws or fails with a {@link RegistryException} has changed nothing.
 */
public final class InstanceOperator {

    /** Nacos's message for metadata that name an unknown generator of ids. */
    public static final String UNKNOWN_GENERATOR = "The InstanceIdGenerator type is not found ";

    private final HeartbeatOperator heartbeats;
    private final ResponsibleRouter router;
    private final ServiceManager services;
    private final PersistentLog log;
    private final DistroClock clock;
    private final Origins origins;
    private final InstanceAcceptance acceptance;
    private final NodeLimits limits;
    private final HeapAdmission heap;
    private final OverrideOperator overrides;

    public InstanceOperator(
            HeartbeatOperator heartbeats,
            ResponsibleRouter router,
            ServiceManager services,
            PersistentLog log,
            DistroClock clock,
            Origins origins,
            InstanceAcceptance acceptance,
            NodeLimits limits,
            OverrideOperator overrides) {
        this.heartbeats = heartbeats;
        this.router = router;
        this.services = services;
        this.log = log;
        this.clock = clock;
        this.origins = origins;
        this.acceptance = acceptance;
        this.limits = limits;
        this.heap = new HeapAdmission(services, limits.instanceBytes());
        this.overrides = overrides;
    }

    /** Registers an instance, replacing the one at the same address. One of Eureka's replaces only itself. */
    public CompletionStage<@Nullable Void> register(Origin origin, ServiceKey service, Instance written) {
        Instance instance = services.asMeant(service, written);
        if (instance.ephemeral()) {
            return done(router.run(heartbeats.registration(origin, service, instance)));
        }
        // The ephemeral service may just have been deleted through another member.
        return Boolean.TRUE.equals(services.ephemeral(service))
                ? log.whenCurrent(() -> registerPersistent(origin, service, instance))
                : registerPersistent(origin, service, instance);
    }

    private CompletionStage<@Nullable Void> registerPersistent(Origin origin, ServiceKey service, Instance instance) {
        Boolean ephemeral = services.ephemeral(service);
        if (ephemeral != null && ephemeral) {
            throw new RegistryException(
                    ErrorCode.KIND_MISMATCH,
                    "Current service " + service.groupedName()
                            + " is ephemeral service, can't register persistent instance.");
        }
        boolean known = isRegistered(service, instance.ip(), instance.port());
        limits.check(services, HolderId.ofHost(instance.ip()), ephemeral == null, known ? 0 : 1);
        Instance accepted = acceptance.accept(instance, service);
        heap.admitPersistent(
                ephemeral == null,
                services.persistent(service, accepted.address()),
                InstanceBytes.of(accepted, service));
        PersistentCommand command = new NamingCommand.PutInstance(service, accepted);
        return done(origins.proposing(origin, service, instance.address(), () -> log.propose(command)));
    }

    /**
     * Deregisters an address in any cluster, if it is registered.
     *
     * @throws RegistryException {@code INVALID_PARAMETER} if the instance exists and {@code ephemeral} does not match
     */
    public CompletionStage<@Nullable Void> deregister(Origin origin, ServiceKey service, InstanceRef instance) {
        if (instance.ephemeral() != null
                || services.ephemeral(service) != null
                || !log.staleness().isCurrent()) {
            return deregisterByKind(origin, service, instance);
        }
        // Another member may just have created a persistent service. Without a leader the default kind applies, because
        // ephemeral writes never depend on Raft.
        return log.catchUp()
                .exceptionally(noLeader -> null)
                .thenCompose(current -> deregisterByKind(origin, service, instance));
    }

    private CompletionStage<@Nullable Void> deregisterByKind(Origin origin, ServiceKey service, InstanceRef instance) {
        Boolean ephemeral = services.ephemeral(service);
        checkRemovable(service, instance);
        if (kindsDiffer(ephemeral, instance) && isRegistered(service, instance.ip(), instance.port())) {
            checkKind(service, ephemeral, instance);
        }
        // Prefer the caller's flag: the instance may not be replicated yet, or be hidden by the other kind.
        boolean meantEphemeral = instance.ephemeral() == null ? !isPersistent(service) : instance.ephemeral();
        if (meantEphemeral) {
            return deregisterAddress(origin, service, instance.ip(), instance.port());
        }
        PersistentCommand command = new NamingCommand.RemoveInstance(service, instance.ip(), instance.port());
        return done(origins.proposing(origin, service, instance.toString(), () -> log.propose(command)));
    }

    private CompletionStage<@Nullable Void> deregisterAddress(Origin origin, ServiceKey service, String ip, int port) {
        List<Instance> further = services.viewOrAbsent(service).furtherEurekaInstances(ip, port);
        CompletionStage<@Nullable Void> all = done(router.run(new PeerCommand.Deregister(origin, service, ip, port)));
        for (Instance each : further) {
            all = all.thenCompose(ignored -> cancel(origin, service, each));
        }
        return all;
    }

    /** Deregisters one of Eureka's instances, and leaves the others at its address. */
    public CompletionStage<@Nullable Void> cancel(Origin origin, ServiceKey service, Instance instance) {
        return done(
                router.run(new PeerCommand.Deregister(origin, service, instance.ip(), instance.port(), instance.id())));
    }

    /** Renews the lease of one of Eureka's instances. */
    public CompletionStage<HeartbeatResult> renew(Origin origin, ServiceKey service, Instance instance) {
        return router.run(
                new PeerCommand.Heartbeat(origin, service, instance.ip(), instance.port(), null, instance.id()));
    }

    /** Returns false for an unknown service. */
    public boolean isPersistent(ServiceKey service) {
        return Boolean.FALSE.equals(services.ephemeral(service));
    }

    /** In an ephemeral service this builds the whole list, once per revision. */
    private boolean isRegistered(ServiceKey service, String ip, int port) {
        return services.viewOrAbsent(service).instance(ip, port) != null;
    }

    /** A deregistration stores its names in a tombstone or the log. Invalid ones pass only if they are stored already. */
    private void checkRemovable(ServiceKey service, InstanceRef instance) {
        try {
            Names.checkService(service);
            Names.checkReference(instance.ip(), instance.port());
        } catch (RegistryException e) {
            if (!isRegistered(service, instance.ip(), instance.port())) {
                throw e;
            }
        }
    }

    private static boolean kindsDiffer(@Nullable Boolean ephemeral, InstanceRef instance) {
        return ephemeral != null && instance.ephemeral() != null && !ephemeral.equals(instance.ephemeral());
    }

    private static void checkKind(ServiceKey service, @Nullable Boolean ephemeral, InstanceRef instance) {
        if (ephemeral != null && kindsDiffer(ephemeral, instance)) {
            throw Fault.BAD_PARAMETER.error(
                    "Parameter 'ephemeral': " + instance.ephemeral() + ", and the instances of " + service.groupedName()
                            + " are " + (ephemeral ? "ephemeral" : "persistent") + " (expected: " + ephemeral
                            + ", or nothing)",
                    "ephemeral");
        }
    }

    /** Processes a heartbeat. {@code full} is the instance that it carries; null for a light heartbeat. */
    public CompletionStage<HeartbeatResult> beat(
            Origin origin, ServiceKey service, String ip, int port, @Nullable Instance full) {
        if (full != null) {
            checkBeat(ip, port, full);
        }
        return router.run(new PeerCommand.Heartbeat(origin, service, ip, port, full));
    }

    /** The other rules apply only if the heartbeat registers, so that it can renew an instance that predates them. */
    private static void checkBeat(String ip, int port, Instance full) {
        if (!full.ip().equals(ip) || full.port() != port) {
            throw Fault.BAD_PARAMETER.error("beat: " + full.address() + " (expected: " + ip + ":" + port + ")", "beat");
        }
        InstanceAcceptance.checkSettings(full.weight(), full.cluster(), full.metadata());
    }

    /**
     * Replaces the override of an instance's current registration. Values that apply anyway are not stored, because
     * callers send back the whole instance to change one field.
     *
     * @throws RegistryException {@code SERVICE_NOT_FOUND}, {@code INSTANCE_NOT_FOUND}, or {@code INVALID_PARAMETER} if
     *     {@code ephemeral} does not match
     */
    public CompletionStage<@Nullable Void> update(
            ServiceKey service, InstanceRef instance, double weight, boolean enabled, Map<String, String> metadata) {
        InstanceAcceptance.checkSettings(
                weight, Objects.requireNonNullElse(instance.cluster(), Instance.DEFAULT_CLUSTER), metadata);
        return log.whenCurrent(() -> replaceOverride(service, instance, weight, enabled, metadata));
    }

    private CompletionStage<@Nullable Void> replaceOverride(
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
        double meant = view.meantWeight(key, weight);
        InstanceOverride override = new InstanceOverride(
                meant == without.weight() ? null : meant,
                enabled == without.enabled() ? null : enabled,
                other,
                clock.wallMillis(),
                InstanceOverride.NEVER);
        OverrideTarget target = OverrideTarget.incarnation(key);
        if (override.isEmpty()) {
            return done(overrides.drop(service, List.of(target)));
        }
        overrides.checkRoom(service, target);
        return overrides.put(service, target, override);
    }

    /** Changes part of the override of an instance's current registration. The instance must exist. */
    public CompletionStage<@Nullable Void> patch(ServiceKey service, InstanceRef instance, InstancePatch patch) {
        InstanceAcceptance.checkPatch(patch);
        return log.whenCurrent(() -> {
            InstanceKey key = detail(service, instance).key();
            OverrideTarget target = OverrideTarget.incarnation(key);
            overrides.checkRoom(service, target);
            Double weight = patch.weight();
            // A weight that comes alone is what the caller wants to change.
            if (weight == null || (patch.enabled() == null && patch.metadata() == null)) {
                return overrides.patch(service, target, patch);
            }
            double meant = services.viewOrAbsent(service).meantWeight(key, weight);
            return overrides.patch(service, target, new InstancePatch(meant, patch.enabled(), patch.metadata()));
        });
    }

    /**
     * Adds or removes metadata in the overrides of instances' current registrations.
     *
     * @param wanted empty for all instances; unknown ones are skipped
     * @return the affected instances before the change
     * @throws RegistryException if an override would exceed the metadata limit
     */
    public CompletionStage<List<Instance>> mergeMetadata(
            ServiceKey service, List<InstanceKey> wanted, Map<String, String> metadata, boolean remove) {
        Names.checkTexts(metadata);
        return log.whenCurrent(() -> mergeIntoOverrides(service, wanted, metadata, remove));
    }

    private CompletionStage<List<Instance>> mergeIntoOverrides(
            ServiceKey service, List<InstanceKey> wanted, Map<String, String> metadata, boolean remove) {
        ServiceView view = services.viewOrAbsent(service);
        Set<InstanceKey> chosen = new HashSet<>();
        wanted.forEach(each -> chosen.add(inAnySpelling(each)));
        List<Instance> concerned = new ArrayList<>();
        for (Instance instance : view.instances()) {
            if (chosen.isEmpty() || chosen.contains(inAnySpelling(instance.key()))) {
                concerned.add(instance);
            }
        }
        if (concerned.isEmpty()) {
            return CompletableFuture.completedFuture(concerned);
        }
        List<InstanceKey> keys = concerned.stream().map(Instance::key).toList();
        return overrides.merge(service, keys, metadata, remove).thenApply(change -> concerned);
    }

    private static InstanceKey inAnySpelling(InstanceKey key) {
        return new InstanceKey(Spellings.key(key.ip()), key.port(), key.cluster());
    }

    /** Returns an instance with overrides applied, or throws {@code INSTANCE_NOT_FOUND}. */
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
        Instance instance = view.named(wanted.ip(), wanted.port(), cluster);
        if (instance == null) {
            throw new RegistryException(ErrorCode.INSTANCE_NOT_FOUND, "no matched ip found!");
        }
        return instance;
    }

    private static <T> CompletionStage<@Nullable Void> done(CompletionStage<T> stage) {
        return stage.thenApply(ignored -> null);
    }
}

package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.net.ip.Spellings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Manages operator overrides of instances, each with a scope and an optional expiry.
 *
 * <p><b>Threading</b>: any thread.
 *
 * <p><b>Errors</b>: a method that throws or fails with a {@link RegistryException} has changed nothing.
 */
public final class OverrideOperator {

    /** The maximum lifetime. A longer override should have no expiry. */
    public static final Duration TERM_MAX = Duration.ofDays(3650);

    /** The limit per service. Scripts may set one override per instance. */
    public static final int OVERRIDES_MAX = 100_000;

    private final ServiceManager services;
    private final PersistentStore store;
    private final PersistentLog log;
    private final DistroClock clock;
    private final NodeLimits limits;

    /** The metadata characters in uncommitted proposals, per target. */
    private final Map<Place, Long> reserved = new ConcurrentHashMap<>();

    private record Place(ServiceKey service, OverrideTarget target) {}

    public OverrideOperator(
            ServiceManager services, PersistentStore store, PersistentLog log, DistroClock clock, NodeLimits limits) {
        this.services = services;
        this.store = store;
        this.log = log;
        this.clock = clock;
        this.limits = limits;
    }

    /** An override and its target. */
    public record Entry(ServiceKey service, OverrideTarget target, InstanceOverride override) {}

    /** Returns the clock that expiry is measured against, in epoch milliseconds. */
    public long nowMillis() {
        return clock.wallMillis();
    }

    /**
     * Replaces a target's override. An address or service need not exist yet.
     *
     * @param set must have at least one value
     * @param expiresAtMillis epoch milliseconds, or {@link InstanceOverride#NEVER}
     * @throws RegistryException {@code INSTANCE_NOT_FOUND} if the scope is {@code incarnation} and the instance is not
     *     registered
     */
    public CompletionStage<@Nullable Void> set(
            ServiceKey service, OverrideTarget target, InstancePatch set, long expiresAtMillis) {
        return set(service, target, set, expiresAtMillis, expiresAtMillis);
    }

    /** The same, with another expiry for {@code enabled}, which needs a finalized upgrade. */
    public CompletionStage<@Nullable Void> set(
            ServiceKey service,
            OverrideTarget target,
            InstancePatch set,
            long expiresAtMillis,
            long enabledExpiresAtMillis) {
        Names.checkService(service);
        Names.checkReference(target.ip(), target.port());
        InstanceAcceptance.checkPatch(set);
        if (set.weight() == null && set.enabled() == null && set.metadata() == null) {
            throw Fault.NOTHING_SET.error("nothing is set (expected: weight, enabled or metadata)");
        }
        long now = clock.wallMillis();
        checkExpiry(expiresAtMillis, now);
        checkExpiry(enabledExpiresAtMillis, now);
        Map<String, String> metadata = set.metadata() == null ? Map.of() : set.metadata();
        InstanceOverride override = new InstanceOverride(
                set.weight(), set.enabled(), metadata, now, expiresAtMillis, enabledExpiresAtMillis);
        return log.whenCurrent(() -> {
            if (override.hasTwoExpiries()) {
                FeatureLevel.require(store.state(), FeatureLevel.VERSION_2_1, "an override with two expiries");
            }
            OverrideTarget registered = asRegistered(service, target);
            if (registered == null && target.scope() == OverrideTarget.Scope.INCARNATION) {
                throw new RegistryException(
                        ErrorCode.INSTANCE_NOT_FOUND,
                        "instance " + target + " of " + service.groupedName()
                                + " is not there (expected: one that is, or scope=address)");
            }
            List<OverrideTarget> replaced = new ArrayList<>(stored(service, target));
            // If an address is registered twice, the spelling says which incarnation is meant.
            OverrideTarget spelled = registered != null ? registered : replaced.isEmpty() ? target : replaced.get(0);
            replaced.remove(spelled);
            checkRoom(service, spelled);
            CompletionStage<@Nullable Void> put = put(service, spelled, override);
            return replaced.isEmpty()
                    ? put
                    : put.thenCompose(done -> drop(service, replaced)).thenAccept(dropped -> {});
        });
    }

    private static void checkExpiry(long millis, long now) {
        if (millis != InstanceOverride.NEVER && (millis <= now || millis > now + TERM_MAX.toMillis())) {
            throw Fault.badParameter(
                    "end", millis, "after now, " + now + ", and within " + TERM_MAX.toDays() + " days");
        }
    }

    /** Returns a target in the spelling of the instance that it names, or null if it names none. */
    private @Nullable OverrideTarget asRegistered(ServiceKey service, OverrideTarget target) {
        if (target.scope() == OverrideTarget.Scope.SERVICE) {
            return null;
        }
        String cluster = target.scope() == OverrideTarget.Scope.INCARNATION ? target.cluster() : null;
        Instance instance = services.viewOrAbsent(service).named(target.ip(), target.port(), cluster);
        return instance == null
                ? null
                : new OverrideTarget(target.scope(), instance.ip(), target.port(), target.cluster());
    }

    /** Returns the stored targets that one names. If an address is registered twice, each incarnation keeps its own. */
    private List<OverrideTarget> stored(ServiceKey service, OverrideTarget target) {
        OverrideTarget incarnation =
                target.scope() == OverrideTarget.Scope.INCARNATION ? asRegistered(service, target) : null;
        Predicate<String> named = Spellings.of(target.ip());
        return store.state().service(service).overrides().keySet().stream()
                .filter(each -> each.scope() == target.scope()
                        && each.port() == target.port()
                        && each.cluster().equals(target.cluster())
                        && named.test(each.ip()))
                .filter(each ->
                        incarnation == null || each.equals(incarnation) || !each.equals(asRegistered(service, each)))
                .toList();
    }

    CompletionStage<@Nullable Void> put(ServiceKey service, OverrideTarget target, InstanceOverride override) {
        limits.checkMetadata(override.metadata());
        return propose(
                new NamingCommand.PutOverride(service, target, override),
                List.of(new Place(service, target)),
                override.metadata(),
                () -> {});
    }

    CompletionStage<@Nullable Void> patch(ServiceKey service, OverrideTarget target, InstancePatch patch) {
        Map<String, String> metadata = patch.metadata() == null ? Map.of() : patch.metadata();
        limits.checkMetadata(metadata);
        return propose(
                new NamingCommand.PatchOverride(service, target, patch, clock.wallMillis()),
                List.of(new Place(service, target)),
                metadata,
                () -> {});
    }

    /**
     * Adds or removes metadata in the overrides of instances' current registrations.
     *
     * @throws RegistryException if an override would exceed the metadata limit; {@code OVER_LIMIT} if it would do so
     *     only together with uncommitted proposals
     */
    CompletionStage<@Nullable Void> merge(
            ServiceKey service, List<InstanceKey> instances, Map<String, String> metadata, boolean remove) {
        long now = clock.wallMillis();
        PersistentCommand change = new NamingCommand.MergeMetadata(service, instances, metadata, remove, now);
        if (remove) {
            return log.propose(change).thenAccept(result -> {});
        }
        List<Place> places = instances.stream()
                .map(instance -> new Place(service, OverrideTarget.incarnation(instance)))
                .toList();
        return propose(change, places, metadata, () -> checkMerge(places, metadata, now));
    }

    /**
     * Proposes a change that adds metadata.
     *
     * @param check runs after the metadata is reserved, so that one of two concurrent changes sees the other
     */
    private CompletionStage<@Nullable Void> propose(
            PersistentCommand change, List<Place> places, Map<String, String> metadata, Runnable check) {
        long length = Names.metadataLength(metadata);
        reserve(places, length);
        try {
            check.run();
            return log.propose(change)
                    .whenComplete((done, failure) -> reserve(places, -length))
                    .thenAccept(result -> {});
        } catch (RuntimeException e) {
            reserve(places, -length);
            throw e;
        }
    }

    private void reserve(List<Place> places, long length) {
        if (length != 0) {
            places.forEach(place ->
                    reserved.merge(place, length, (before, more) -> before + more == 0 ? null : before + more));
        }
    }

    /** Removes a target's override; returns whether one was stored, as an expired one is for a moment. */
    public CompletionStage<Boolean> remove(ServiceKey service, OverrideTarget target) {
        return log.whenCurrent(() -> {
            List<OverrideTarget> stored = stored(service, target);
            return stored.isEmpty() ? CompletableFuture.completedFuture(false) : drop(service, stored);
        });
    }

    CompletionStage<Boolean> drop(ServiceKey service, List<OverrideTarget> targets) {
        return log.propose(new NamingCommand.DropOverrides(service, targets))
                .thenApply(result -> result == CommandResult.DONE);
    }

    /** Returns the unexpired override that a call for this target would replace. */
    public Optional<InstanceOverride> of(ServiceKey service, OverrideTarget target) {
        Map<OverrideTarget, InstanceOverride> live = live(service).overrides();
        return stored(service, target).stream()
                .map(live::get)
                .filter(Objects::nonNull)
                .findFirst();
    }

    /** Returns a service's unexpired overrides, in order. */
    public List<Entry> of(ServiceKey service) {
        List<Entry> entries = new ArrayList<>();
        live(service).overrides().forEach((target, override) -> entries.add(new Entry(service, target, override)));
        return entries;
    }

    /** Returns a namespace's unexpired overrides, in order. */
    public List<Entry> of(String namespace) {
        List<Entry> entries = new ArrayList<>();
        for (ServiceKey service : store.state().services().keySet()) {
            if (service.namespace().equals(namespace)) {
                entries.addAll(of(service));
            }
        }
        return entries;
    }

    private PersistentState.Service live(ServiceKey service) {
        return store.state().service(service).at(clock.wallMillis());
    }

    /** Enforces the metadata limit before proposing, because a committed Raft entry must always apply. */
    private void checkMerge(List<Place> places, Map<String, String> metadata, long now) {
        PersistentState state = store.state();
        long own = Names.metadataLength(metadata);
        for (Place place : places) {
            InstanceOverride stored = state.service(place.service()).override(place.target(), now);
            long length =
                    Names.metadataLength(stored.merged(metadata, false, now).metadata());
            if (length > limits.metadata()) {
                throw Fault.TOO_LONG.error(
                        "metadata set for " + place.target() + ", with these: " + length
                                + " characters (expected: at most " + limits.metadata() + ")",
                        "metadata",
                        limits.metadata());
            }
            long others = reserved.getOrDefault(place, own) - own;
            if (length + others > limits.metadata()) {
                throw Fault.BUSY.error(
                        "metadata set for " + place.target() + ", with these: " + length + " characters, and " + others
                                + " more are uncommitted (expected: at most " + limits.metadata()
                                + " together, try again later)");
            }
        }
    }

    /** Enforces the limits on stored services and on overrides per service. */
    void checkRoom(ServiceKey service, OverrideTarget target) {
        PersistentState state = store.state();
        PersistentState.Service stored = state.services().get(service);
        // An operator can still disable an instance after one application has filled the limit.
        if (stored == null
                && state.services().size() >= limits.services()
                && state.services().size() >= services.holdings().services().ceiling()) {
            throw Fault.TOO_MANY.error(
                    "services with persistent state: " + state.services().size() + " (expected: fewer than "
                            + limits.services() + " to add one)",
                    limits.services());
        }
        if (stored != null
                && stored.overrides().size() >= OVERRIDES_MAX
                && !stored.overrides().containsKey(target)) {
            throw Fault.TOO_MANY.error(
                    "overrides of " + service.groupedName() + ": " + OVERRIDES_MAX + " (expected: fewer)",
                    OVERRIDES_MAX);
        }
    }
}

package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.VerifyingKey;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.Deletions;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayIndex;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Losses;
import io.registry.server.core.model.naming.CheckRules;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * All persistent state as an immutable value, which readers may retain.
 *
 * @param namespaces by id; {@code public} exists implicitly
 * @param switches only those that were set
 * @param drains by id; may include expired ones
 * @param importMarks by item
 */
public record PersistentState(
        TreePMap<ServiceKey, Service> services,
        TreePMap<String, Namespace> namespaces,
        TreePMap<String, String> switches,
        Accounts accounts,
        TreePMap<ConfigKey, ConfigEntry> configuration,
        TreePMap<String, Drain> drains,
        ConfigHistory history,
        TreePMap<String, ImportMark> importMarks,
        GrayIndex gray,
        Traffic traffic,
        Deletions deletions,
        CheckRules checks,
        Losses losses) {

    public static final PersistentState EMPTY = new PersistentState(
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            Accounts.NONE,
            TreePMap.empty(),
            TreePMap.empty(),
            ConfigHistory.EMPTY,
            TreePMap.empty(),
            GrayIndex.EMPTY,
            Traffic.NONE,
            Deletions.NONE,
            CheckRules.NONE,
            Losses.INITIAL);

    /**
     * The persistent state of one service.
     *
     * @param metadata null unless an operator has set it
     * @param instances persistent instances by {@code ip:port}
     * @param clusters by name
     */
    public record Service(
            @Nullable ServiceMetadata metadata,
            TreePMap<String, Instance> instances,
            TreePMap<String, ClusterConfig> clusters,
            TreePMap<OverrideTarget, InstanceOverride> overrides) {

        public static final Service EMPTY = new Service(null, TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

        public boolean isEmpty() {
            return metadata == null && instances.isEmpty() && clusters.isEmpty() && overrides.isEmpty();
        }

        public Service withInstances(TreePMap<String, Instance> newInstances) {
            return new Service(metadata, newInstances, clusters, overrides);
        }

        public Service withOverrides(TreePMap<OverrideTarget, InstanceOverride> newOverrides) {
            return new Service(metadata, instances, clusters, newOverrides);
        }

        /** Returns what has not expired of an override, or {@link InstanceOverride#NONE}. */
        public InstanceOverride override(OverrideTarget target, long wallMillis) {
            InstanceOverride override = overrides.get(target);
            return override == null ? InstanceOverride.NONE : override.at(wallMillis);
        }

        /** Removes what has expired of the overrides. */
        public Service at(long wallMillis) {
            TreePMap<OverrideTarget, InstanceOverride> left = overrides;
            for (Map.Entry<OverrideTarget, InstanceOverride> each : overrides.entrySet()) {
                if (each.getValue().isExpired(wallMillis)) {
                    left = left.minus(each.getKey());
                } else if (each.getValue().hasExpiredPart(wallMillis)) {
                    left = left.plus(each.getKey(), each.getValue().at(wallMillis));
                }
            }
            return withOverrides(left);
        }

        /**
         * Applies the service, address and instance overrides in that order, so the narrowest scope wins.
         *
         * @param address the target of the instance's address, as it is spelled here; null for none
         */
        public Instance withOverrides(Instance registered, @Nullable OverrideTarget address) {
            return overrides.isEmpty()
                    ? registered
                    : applyOverride(
                            OverrideTarget.incarnation(registered.key()), underIncarnation(registered, address));
        }

        /** Applies only the service and address overrides. */
        public Instance underIncarnation(Instance registered, @Nullable OverrideTarget address) {
            Instance shown = applyOverride(OverrideTarget.WHOLE_SERVICE, registered);
            return address == null ? shown : applyOverride(address, shown);
        }

        private Instance applyOverride(OverrideTarget target, Instance under) {
            InstanceOverride override = overrides.get(target);
            return override == null ? under : override.applyTo(under);
        }
    }

    /** A mutable copy of a state. */
    static final class Builder {
        TreePMap<ServiceKey, Service> services;
        TreePMap<String, Namespace> namespaces;
        TreePMap<String, String> switches;
        Accounts accounts;
        TreePMap<ConfigKey, ConfigEntry> configuration;
        TreePMap<String, Drain> drains;
        ConfigHistory history;
        TreePMap<String, ImportMark> importMarks;
        GrayIndex gray;
        Traffic traffic;
        Deletions deletions;
        CheckRules checks;
        Losses losses;

        Builder(PersistentState state) {
            services = state.services;
            namespaces = state.namespaces;
            switches = state.switches;
            accounts = state.accounts;
            configuration = state.configuration;
            drains = state.drains;
            history = state.history;
            importMarks = state.importMarks;
            gray = state.gray;
            traffic = state.traffic;
            deletions = state.deletions;
            checks = state.checks;
            losses = state.losses;
        }

        PersistentState build() {
            return new PersistentState(
                    services,
                    namespaces,
                    switches,
                    accounts,
                    configuration,
                    drains,
                    history,
                    importMarks,
                    gray,
                    traffic,
                    deletions,
                    checks,
                    losses);
        }
    }

    /** Returns all kinds of records. Their order is part of the snapshot format, so only append. */
    static List<RecordKind<?, ?>> kinds() {
        return List.of(
                NamingStorage.SERVICES,
                AdminStorage.NAMESPACES,
                AdminStorage.SWITCHES,
                AccountStorage.USERS,
                AccountStorage.ROLES,
                AccountStorage.TOKENS,
                AccountStorage.PERMISSIONS,
                AccountStorage.KEYS,
                ConfigStorage.ENTRIES,
                ConfigStorage.GRAY_RELEASES,
                ConfigStorage.GRAY_ENDS,
                TrafficStorage.DRAINS,
                ConfigStorage.VERSIONS,
                ConfigStorage.HISTORY_MARKS,
                AdminStorage.IMPORT_MARKS,
                TrafficStorage.ZONES,
                TrafficStorage.RULES,
                AccountStorage.REVOKED_JWTS,
                AccountStorage.VERIFYING_KEYS,
                ConfigStorage.TOMBSTONES,
                CheckStorage.RULES,
                LossStorage.RECOVERY,
                LossStorage.MARKS);
    }

    /** Returns all records, in the order of a snapshot. */
    public Stream<StoredRecord<?, ?>> records() {
        return kinds().stream().flatMap(kind -> kind.records(this));
    }

    /** Measures the estimated heap size without the history. This visits every record. */
    long bytes() {
        return records().mapToLong(StoredRecord::bytes).sum();
    }

    /** Measures the estimated heap size of one service. */
    public long bytesOf(ServiceKey key) {
        return ServiceBytes.service(key, service(key));
    }

    /** Returns an edited copy. */
    PersistentState with(Consumer<Builder> edit) {
        Builder copy = new Builder(this);
        edit.accept(copy);
        return copy.build();
    }

    /**
     * Returns what a backup holds: all but the signing keys, the {@link ClusterSwitches}, the marks of the history, the
     * tombstones and the losses, which belong to one cluster.
     */
    public PersistentState portable() {
        return with(copy -> {
            copy.accounts = accounts.withoutKeys();
            copy.switches = switches.minusAll(ClusterSwitches.ALL);
            copy.history = history.portable();
            copy.gray = gray.portable();
            copy.deletions = Deletions.NONE;
            copy.losses = Losses.INITIAL;
        });
    }

    /** Returns a copy that has these keys too, for a backup. */
    public PersistentState withVerifyingKeys(Map<String, VerifyingKey> keys) {
        return with(copy -> copy.accounts =
                accounts.withVerifyingKeys(accounts.verifyingKeys().plusAll(keys)));
    }

    /** Returns whether nothing is stored but {@link ClusterSwitches}. A cluster that has served has at least a signing key. */
    public boolean isBlank() {
        return with(copy -> copy.switches = switches.minusAll(ClusterSwitches.ALL))
                        .bytes()
                == 0;
    }

    public ConfigTexts texts(ConfigKey key) {
        return new ConfigTexts(
                key, configuration.get(key), gray.of(key), losses.marks().get(key));
    }

    /**
     * Returns whether the cluster {@linkplain Losses recovers}, and cannot explain why a listener has another content than it
     * would get. An absent entry is explained by its history, or by a gray release. An existing one is explained unless it has
     * come from a backup: its history cannot tell an outdated listener from one that got a rollback after that backup.
     */
    public boolean isUnexplained(ConfigKey key, String md5) {
        if (!losses.recovering() || losses.settled().contains(key)) {
            return false;
        }
        if (configuration.containsKey(key)) {
            return losses.restoredMillis() != 0;
        }
        return !gray.of(key).hasText(md5)
                && !deletions.explain(key, md5)
                && history.versions(key).stream()
                        .noneMatch(version -> version.entry().md5().equals(md5));
    }

    /** Returns whether a gray release that covers a client was started, changed or stopped after the latest restore. */
    public boolean isReleasedAnewFor(ConfigKey key, GrayClient client) {
        long restored = losses.restoredMillis();
        if (restored == 0) {
            return false;
        }
        if (history.newest(key) == null) {
            // Nothing says whom a stopped release has covered.
            return gray.of(key).changedMillis() >= restored;
        }
        Stream<GrayRule> present = gray.of(key).all().stream()
                .filter(release -> release.entry().changedMillis() >= restored)
                .map(GrayRelease::rule);
        Stream<GrayRule> former = history.versions(key).stream()
                .filter(version -> version.atMillis() >= restored)
                .flatMap(version -> Stream.ofNullable(version.gray()));
        return Stream.concat(present, former).anyMatch(rule -> rule.matches(key, client));
    }

    /** Returns whether an absent entry may be a lost one, for a client that knows only its name. */
    public boolean mayBeLost(ConfigKey key) {
        return losses.marks().containsKey(key) || isUnexplained(key, "") && history.newest(key) == null;
    }

    /** Whether commands apply as they do from 2.0.0 on. The logs of earlier releases lack those rules. */
    boolean isVersion2() {
        return FeatureLevel.of(this) >= FeatureLevel.VERSION_2_0;
    }

    /** Counts what the limit on entries counts: those, and their gray releases. */
    public int textCount() {
        return configuration.size() + gray.size();
    }

    /** Returns {@link Service#EMPTY} for an unknown service. */
    public Service service(ServiceKey key) {
        Service service = services.get(key);
        return service == null ? Service.EMPTY : service;
    }
}

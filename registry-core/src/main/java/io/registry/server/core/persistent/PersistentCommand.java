package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.OrderedMaps;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayReleases;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A change of persistent state, stored as one Raft log entry. Commands are deterministic and idempotent: they use no
 * clock, randomness or data outside the state.
 *
 * <p>To add a command, declare its record here and its message in {@code persistent.proto}, and map them in
 * {@link CommandCodec}. Tests then require a golden sample. Older members halt at an unknown command, so a new one needs
 * a new {@link FeatureLevel}.
 */
public sealed interface PersistentCommand {

    /** Edits the state and returns the change for listeners. Has no other effect, because dry runs also call it. */
    PersistentChange applyTo(StateEditor editor);

    /**
     * Returns whether {@link BoundedLog} skips its dry run: for the few small commands that operators need even when
     * the state is full, and for frequent commands that cannot grow it.
     */
    default boolean ignoresSizeLimit() {
        return false;
    }

    /** Returns the {@link FeatureLevel} that members need to apply this command. */
    default int featureLevel() {
        return FeatureLevel.BASE;
    }

    /** Registers or replaces a persistent instance. */
    record PutInstance(ServiceKey service, Instance instance) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setInstance(service, instance.address(), instance);
        }
    }

    /** Removes a persistent instance if it exists. */
    record RemoveInstance(ServiceKey service, String ip, int port) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            String address = ip + ":" + port;
            return editor.state().service(service).instances().containsKey(address)
                    ? editor.setInstance(service, address, null)
                    : editor.absent();
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /** Sets the health of a persistent instance if it exists. */
    record SetHealth(ServiceKey service, String ip, int port, boolean healthy) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Instance instance = editor.state().service(service).instances().get(ip + ":" + port);
            return instance == null
                    ? editor.absent()
                    : editor.setInstance(service, instance.address(), instance.withHealthy(healthy));
        }
    }

    /** Creates a service or replaces its metadata. */
    record PutService(ServiceKey service, ServiceMetadata metadata) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setMetadata(service, metadata);
        }
    }

    /** Creates a service, unless it has metadata or persistent instances. */
    record CreateService(ServiceKey service, ServiceMetadata metadata) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            PersistentState.Service before = editor.state().service(service);
            return before.metadata() == null && before.instances().isEmpty()
                    ? editor.setMetadata(service, metadata)
                    : editor.conflict();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.CONDITIONS;
        }
    }

    /** Replaces a service's metadata if it has some. */
    record UpdateService(ServiceKey service, ServiceMetadata metadata) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().service(service).metadata() == null
                    ? editor.absent()
                    : editor.setMetadata(service, metadata);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.CONDITIONS;
        }
    }

    /**
     * Removes a service's metadata, cluster settings, overrides and traffic rule, but not its instances. Listeners receive the change
     * even if nothing was stored, because members also know services that once had ephemeral instances.
     */
    record RemoveService(ServiceKey service) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            PersistentState.Service before = editor.state().service(service);
            before.clusters().keySet().forEach(name -> editor.setCluster(service, name, null));
            before.overrides().keySet().forEach(target -> editor.setOverride(service, target, null));
            editor.setTrafficRule(service, null);
            if (before.isEmpty()) {
                editor.absent();
            }
            return editor.setMetadata(service, null);
        }
    }

    /** Replaces a cluster's settings. {@code ephemeral} applies only if the service has no metadata yet. */
    record PutCluster(ServiceKey service, boolean ephemeral, String cluster, ClusterConfig config)
            implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            if (editor.state().service(service).metadata() == null) {
                editor.setMetadata(service, ServiceMetadata.plain(ephemeral));
            }
            return editor.setCluster(service, cluster, config);
        }
    }

    /** Creates or replaces an override. */
    record PutOverride(ServiceKey service, OverrideTarget target, InstanceOverride override)
            implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setOverride(service, target, override);
        }
    }

    /** Updates part of an override. One that had expired at {@code atMillis} counts as absent. */
    record PatchOverride(ServiceKey service, OverrideTarget target, InstancePatch patch, long atMillis)
            implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            InstanceOverride before = editor.state().service(service).override(target, atMillis);
            return editor.setOverride(service, target, patch.applyTo(before, atMillis));
        }
    }

    /**
     * Adds or removes metadata in per-instance overrides. One that had expired at {@code atMillis} counts as absent.
     */
    record MergeMetadata(
            ServiceKey service,
            List<InstanceKey> instances,
            Map<String, String> metadata,
            boolean remove,
            long atMillis)
            implements PersistentCommand {
        public MergeMetadata {
            instances = List.copyOf(instances);
            metadata = OrderedMaps.copyOf(metadata);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            for (InstanceKey instance : instances) {
                OverrideTarget target = OverrideTarget.incarnation(instance);
                InstanceOverride before = editor.state().service(service).override(target, atMillis);
                editor.setOverride(service, target, before.merged(metadata, remove, atMillis));
            }
            return instances.isEmpty() ? PersistentChange.ELSEWHERE : editor.serviceChange(service);
        }
    }

    /** Removes overrides unconditionally. */
    record DropOverrides(ServiceKey service, List<OverrideTarget> targets) implements PersistentCommand {
        public DropOverrides {
            targets = List.copyOf(targets);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            if (targets.stream().noneMatch(editor.state().service(service).overrides()::containsKey)) {
                return editor.absent();
            }
            targets.forEach(target -> editor.setOverride(service, target, null));
            return editor.serviceChange(service);
        }
    }

    /** Removes ended overrides unless they have been set again, so any member may propose this at any later time. */
    record EndOverrides(ServiceKey service, List<Ended> ended) implements PersistentCommand {
        public EndOverrides {
            ended = List.copyOf(ended);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            for (Ended each : ended) {
                InstanceOverride override =
                        editor.state().service(service).overrides().get(each.target());
                if (override != null && override.setAtMillis() == each.setAtMillis()) {
                    editor.setOverride(service, each.target(), null);
                }
            }
            return editor.serviceChange(service);
        }
    }

    /** Identifies one version of an override. */
    record Ended(OverrideTarget target, long setAtMillis) {}

    /** Creates or renames a namespace. */
    record PutNamespace(Namespace namespace) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setNamespace(namespace.id(), namespace);
        }
    }

    /** Creates a namespace unless it exists. */
    record CreateNamespace(Namespace namespace) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().namespaces().containsKey(namespace.id())
                    ? editor.conflict()
                    : editor.setNamespace(namespace.id(), namespace);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.CONDITIONS;
        }
    }

    /** Renames a namespace if it exists. */
    record UpdateNamespace(Namespace namespace) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().namespaces().containsKey(namespace.id())
                    ? editor.setNamespace(namespace.id(), namespace)
                    : editor.absent();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.CONDITIONS;
        }
    }

    /** Removes a namespace if it exists, with the traffic rules in it. */
    record RemoveNamespace(String id) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            if (!editor.state().namespaces().containsKey(id)) {
                return editor.absent();
            }
            editor.state().traffic().rulesOf(id).keySet().forEach(scope -> editor.setTrafficRule(scope, null));
            return editor.setNamespace(id, null);
        }
    }

    /** Sets a switch to an already validated value. */
    record SetSwitch(String entry, String value) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setSwitch(entry, value);
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /** Creates the first administrator and signing key, unless a key exists. */
    record FoundAccess(String administrator, String passwordHash, SigningKey key) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().keys().isEmpty()
                    ? editor.updateAccounts(accounts -> accounts.founded(administrator, passwordHash, key))
                    : editor.conflict();
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }

        @Override
        public String toString() {
            return "FoundAccess[" + administrator + ", ***]";
        }
    }

    /**
     * Creates a user or changes its password, keeping its roles. Of two concurrent conditional changes, the first wins.
     *
     * @param replaces the expected hash; empty if the user must not exist; null for an unconditional write
     */
    record PutUser(
            String name, String passwordHash, @Nullable String replaces) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            String present = editor.state().accounts().passwordHash(name);
            if (replaces != null && !replaces.equals(present)) {
                return present.isEmpty() ? editor.absent() : editor.conflict();
            }
            return editor.updateUser(name, accounts -> accounts.withPassword(name, passwordHash));
        }

        @Override
        public String toString() {
            return "PutUser[" + name + ", ***]";
        }
    }

    /** Removes a user with its tokens, and the roles that end with it. */
    record RemoveUser(String name) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().user(name) == null
                    ? editor.absent()
                    : editor.updateAccounts(accounts -> accounts.without(name));
        }
    }

    /** Gives a role to a user if the user exists and does not have it. */
    record BindRole(String role, String user) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Account account = editor.state().accounts().user(user);
            if (account == null) {
                return editor.absent();
            }
            return account.roles().contains(role)
                    ? editor.conflict()
                    : editor.updateUser(user, accounts -> accounts.withRole(role, user));
        }
    }

    /** Removes a role from a user, and the role's permissions if it ends with that. */
    record UnbindRole(String role, String user) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Account account = editor.state().accounts().user(user);
            return account == null || !account.roles().contains(role)
                    ? editor.absent()
                    : editor.updateAccounts(accounts -> accounts.withoutRole(role, user));
        }
    }

    /** Gives a permission to a role if the role exists. */
    record Grant(Permission permission) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().hasRole(permission.role())
                    ? editor.updatePermission(permission, accounts -> accounts.with(permission))
                    : editor.absent();
        }
    }

    /** Removes a permission if it exists. */
    record Revoke(Permission permission) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().permissions().contains(permission)
                    ? editor.updatePermission(permission, accounts -> accounts.without(permission))
                    : editor.absent();
        }
    }

    /** Like {@link RemoveUser}, unless that is the last local administrator. */
    record DeleteUser(String name) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().isLastLocalAdministrator(name)
                    ? editor.conflict()
                    : new RemoveUser(name).applyTo(editor);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.ACCOUNTS;
        }
    }

    /** Takes {@link Account#ADMIN_ROLE} from a user, unless that is the last local administrator. */
    record DemoteUser(String name) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().isLastLocalAdministrator(name)
                    ? editor.conflict()
                    : new UnbindRole(Account.ADMIN_ROLE, name).applyTo(editor);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.ACCOUNTS;
        }
    }

    /**
     * Creates an external user or replaces its group roles, and defines those. It conflicts if the name or the id belongs to
     * somebody else; an imported user takes the first id that it is given.
     *
     * @param passwordHash for a new user, see {@link Account}
     */
    record PutExternalUser(String name, String passwordHash, Account.External external) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Accounts accounts = editor.state().accounts();
            Account before = accounts.user(name);
            Account owner = external.id().isEmpty() ? null : accounts.external(external.source(), external.id());
            if (owner != null ? !owner.name().equals(name) : before != null && !before.isUnclaimed(external.source())) {
                return editor.conflict();
            }
            external.groupRoles().forEach(editor::defineRole);
            Account after = before == null
                    ? new Account(name, passwordHash, List.of(), external)
                    : new Account(name, before.passwordHash(), before.roles(), external);
            return editor.updateUser(name, all -> all.withUser(after));
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.ACCOUNTS;
        }
    }

    /** Creates a role if necessary, and lets it outlive its users. */
    record DefineRole(String role) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.defineRole(role);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.ACCOUNTS;
        }
    }

    /** Removes a role with its permissions, and takes it from all users. */
    record DeleteRole(String role) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().hasRole(role)
                    ? editor.updateAccounts(accounts -> accounts.withoutRole(role))
                    : editor.absent();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.ACCOUNTS;
        }
    }

    /** Adds an API token if its user exists, unless its id or name is taken. */
    record CreateToken(ApiToken token) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Accounts accounts = editor.state().accounts();
            if (accounts.user(token.user()) == null) {
                return editor.absent();
            }
            return accounts.tokens().containsKey(token.id()) || accounts.token(token.user(), token.name()) != null
                    ? editor.conflict()
                    : editor.setToken(token.id(), token);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.ACCOUNTS;
        }
    }

    /** Removes an API token if it exists. */
    record RevokeToken(String id) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().tokens().containsKey(id) ? editor.setToken(id, null) : editor.absent();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.ACCOUNTS;
        }
    }

    /** Advances the last use of those tokens that still exist. */
    record RecordTokenUse(List<ApiToken.Use> uses) implements PersistentCommand {
        public RecordTokenUse {
            uses = List.copyOf(uses);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            for (ApiToken.Use use : uses) {
                ApiToken token = editor.state().accounts().tokens().get(use.id());
                if (token != null) {
                    editor.setToken(token.id(), token.usedAt(use.atMillis()));
                }
            }
            return PersistentChange.ELSEWHERE;
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.ACCOUNTS;
        }
    }

    /** Adds a new signing key. Tokens of older keys stay valid until the given time, in epoch milliseconds. */
    record RotateKeys(SigningKey key, long othersUntilMillis) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.updateAccounts(accounts -> accounts.rotated(key, othersUntilMillis));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /**
     * Creates or replaces a configuration entry without a version: in a restore, or while a member is too old for
     * {@link PublishConfig}.
     *
     * @param replaces the expected MD5 of an existing entry; null for an unconditional write. A missing entry is always
     *     created
     */
    record PutConfig(
            ConfigKey key, ConfigEntry entry, @Nullable String replaces) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigEntry before = editor.state().configuration().get(key);
            if (before != null && replaces != null && !before.md5().equals(replaces)) {
                return editor.conflict();
            }
            return editor.setConfig(key, before == null ? entry : entry.replacing(before));
        }

        @Override
        public int featureLevel() {
            return entry.isPlain() ? FeatureLevel.CONFIGURATION : FeatureLevel.HISTORY;
        }
    }

    /** Removes a configuration entry without a version, while a member is too old for {@link DeleteConfig}. */
    record RemoveConfig(ConfigKey key) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().configuration().containsKey(key) ? editor.setConfig(key, null) : editor.absent();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.CONFIGURATION;
        }
    }

    /**
     * Creates or edits a configuration entry, and records a version. An edit that changes nothing records none.
     *
     * @param replaces as in {@link PutConfig}; it must hold even if the edit changes nothing
     */
    record PublishConfig(
            ConfigKey key, ConfigEdit edit, @Nullable String replaces, WriteContext stamp)
            implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigEntry before = editor.state().configuration().get(key);
            // A client that edits the gray text which it has read must not make that everybody's.
            if (replaces != null
                    && (before == null
                            ? editor.state().gray().of(key).hasText(replaces)
                            : !before.md5().equals(replaces))) {
                return editor.conflict();
            }
            return editor.changeConfig(key, edit.applyTo(before, stamp), stamp);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.neededBy(stamp);
        }
    }

    /** Sets the description and the tags of an existing entry, and records a version. Null keeps what is stored. */
    record DescribeConfig(
            ConfigKey key,
            @Nullable String description,
            @Nullable List<String> tags,
            WriteContext stamp) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigEntry before = editor.state().configuration().get(key);
            if (before == null) {
                return editor.absent();
            }
            ConfigEdit edit = new ConfigEdit(
                    before.text(), before.md5(), null, before.encryptedDataKey(), null, "", description, tags);
            return editor.changeConfig(key, edit.applyTo(before, stamp), stamp);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.VERSION_1_1;
        }
    }

    /** Removes a configuration entry and its gray releases, and records their versions. */
    record DeleteConfig(ConfigKey key, WriteContext stamp) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().texts(key).isAbsent() ? editor.absent() : editor.changeConfig(key, null, stamp);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.neededBy(stamp);
        }
    }

    /** Like {@link DeleteConfig}, unless the entry's text has another MD5. */
    record DeleteConfigIf(ConfigKey key, String expectedMd5, WriteContext stamp) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigEntry before = editor.state().configuration().get(key);
            return before == null || before.md5().equals(expectedMd5)
                    ? new DeleteConfig(key, stamp).applyTo(editor)
                    : editor.conflict();
        }

        @Override
        public int featureLevel() {
            return Math.max(FeatureLevel.CONDITIONAL_REMOVAL, FeatureLevel.neededBy(stamp));
        }
    }

    /**
     * Stores the entry of one of its versions again, and records a version.
     *
     * @param expectedMd5 that of the present text, or empty for an absent entry; null for an unconditional write
     */
    record RollBackConfig(
            ConfigKey key, long versionId, @Nullable String expectedMd5, WriteContext stamp)
            implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigVersion version = editor.state().history().version(versionId);
            if (version == null || !version.key().equals(key) || version.gray() != null) {
                return editor.absent();
            }
            ConfigEntry before = editor.state().configuration().get(key);
            if (expectedMd5 != null && !expectedMd5.equals(before == null ? "" : before.md5())) {
                return editor.conflict();
            }
            return editor.changeConfig(key, version.entry(), stamp);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.neededBy(stamp);
        }
    }

    /** Takes all steps of a {@link Rewind}, if that still has this token, and records a version for each. */
    record RewindNamespace(String namespace, long toMillis, String token, WriteContext stamp)
            implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Rewind plan = Rewind.plan(editor.state(), namespace, toMillis, stamp.atMillis(), stamp.rules());
            if (!plan.token().equals(token)) {
                return editor.conflict();
            }
            List<ConfigChange> changes = new ArrayList<>();
            for (Rewind.Step step : plan.steps()) {
                changes.addAll(
                        editor.changeConfig(step.key(), step.target(), stamp).configs());
            }
            return PersistentChange.of(changes);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.neededBy(stamp);
        }
    }

    /** Drops versions from before a time, except the last few of each entry, and those that exceed a size. */
    record TrimHistory(long beforeMillis, long bytesMax, HistoryRules rules) implements PersistentCommand {

        /** A trim as members below {@link FeatureLevel#HISTORY_SHARES} make it. */
        public TrimHistory(long beforeMillis, long bytesMax) {
            this(beforeMillis, bytesMax, HistoryRules.LEVEL_3);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            PersistentState state = editor.state();
            return editor.setHistory(state.history()
                    .trimmed(
                            beforeMillis, bytesMax, rules, state.configuration().size()));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.neededBy(rules);
        }
    }

    /** Drops all versions of an entry. It has an effect even without any, since the log may still hold their texts. */
    record PurgeHistory(ConfigKey key, long writeId) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            editor.setHistory(editor.state().history().without(key));
            return editor.setSwitch(ClusterSwitches.LAST_PURGE, Long.toHexString(writeId));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.MESSAGES_AND_PURGES;
        }
    }

    /** Adds a version from a backup, unless its id is taken. What happened after that backup is unknown. */
    record RestoreVersion(ConfigVersion version) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigHistory history = editor.state().history();
            if (history.version(version.id()) != null) {
                return editor.conflict();
            }
            ConfigVersion shared = version.sharing(
                    version.key(), editor.state().configuration().get(version.key()));
            return editor.setHistory(history.with(history.marks().interrupted()).plus(shared));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }

        @Override
        public int featureLevel() {
            return version.gray() != null
                    ? FeatureLevel.GRAY_RELEASES
                    : version.message().isEmpty() ? FeatureLevel.HISTORY : FeatureLevel.MESSAGES_AND_PURGES;
        }
    }

    /**
     * Starts or changes a gray release, and records a version. One too many is a conflict.
     *
     * @param rule null to keep that of the release, which must then exist; likewise {@code edit}
     * @param replaces the expected MD5 of the release's text, if it has one; null for an unconditional write
     */
    record PublishGray(
            ConfigKey key,
            String name,
            @Nullable GrayRule rule,
            @Nullable ConfigEdit edit,
            @Nullable String replaces,
            WriteContext stamp)
            implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            GrayReleases releases = editor.state().gray().of(key);
            GrayRelease before = releases.named(name);
            if (before == null) {
                if (rule == null || edit == null) {
                    return editor.absent();
                }
                return releases.isFullFor(name)
                        ? editor.conflict()
                        : editor.changeGray(key, name, new GrayRelease(rule, edit.applyTo(null, stamp)), stamp);
            }
            if (replaces != null && !replaces.equals(before.entry().md5())) {
                return editor.conflict();
            }
            ConfigEntry content = edit == null ? before.entry() : edit.applyTo(before.entry(), stamp);
            return editor.changeGray(key, name, new GrayRelease(rule == null ? before.rule() : rule, content), stamp);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.GRAY_RELEASES;
        }
    }

    /**
     * Ends a gray release, and records a version.
     *
     * @param grayMd5 that of the release's text; null for an unconditional write
     */
    record StopGray(ConfigKey key, String name, @Nullable String grayMd5, WriteContext stamp)
            implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            GrayRelease release = editor.state().gray().of(key).named(name);
            if (release == null) {
                return editor.absent();
            }
            return grayMd5 == null || grayMd5.equals(release.entry().md5())
                    ? editor.changeGray(key, name, null, stamp)
                    : editor.conflict();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.GRAY_RELEASES;
        }
    }

    /**
     * Makes the text of a gray release the plain one and ends the release, in one step. Records a version of each.
     *
     * @param plainMd5 as in {@link RollBackConfig}
     */
    record PromoteGray(
            ConfigKey key,
            String name,
            String grayMd5,
            @Nullable String plainMd5,
            WriteContext stamp) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigTexts texts = editor.state().texts(key);
            GrayRelease release = texts.gray().named(name);
            if (release == null) {
                return editor.absent();
            }
            ConfigEntry plain = texts.plain();
            if (!grayMd5.equals(release.entry().md5())
                    || plainMd5 != null && !plainMd5.equals(plain == null ? "" : plain.md5())) {
                return editor.conflict();
            }
            editor.changeGray(key, name, null, stamp);
            return editor.changeConfig(key, release.promoted(plain), stamp);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.GRAY_RELEASES;
        }
    }

    /** Adds a gray release from a backup, without a version. */
    record RestoreGray(ConfigKey key, GrayRelease release) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setGray(key, editor.state().gray().of(key).with(release));
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.GRAY_RELEASES;
        }
    }

    /** Creates or replaces a drain. */
    record PutDrain(Drain drain) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setDrain(drain.id(), drain);
        }

        @Override
        public int featureLevel() {
            return drain.isOfArea() ? FeatureLevel.TRAFFIC : FeatureLevel.CONFIGURATION;
        }
    }

    /** Removes a drain if it exists. */
    record RemoveDrain(String id) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().drains().containsKey(id) ? editor.setDrain(id, null) : editor.absent();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.CONFIGURATION;
        }
    }

    /** Removes the drains that had expired at {@code atMillis}. One that has been extended meanwhile stays. */
    record ExpireDrains(long atMillis) implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            for (Drain drain : editor.state().drains().values()) {
                if (drain.isExpired(atMillis)) {
                    editor.setDrain(drain.id(), null);
                }
            }
            return PersistentChange.ELSEWHERE;
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.CONFIGURATION;
        }
    }

    /** Creates or replaces import marks, and removes those whose fingerprint is empty. */
    record SetImportMarks(List<ImportMark> marks) implements PersistentCommand {
        public SetImportMarks {
            marks = List.copyOf(marks);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            marks.forEach(
                    mark -> editor.setImportMark(mark.item(), mark.fingerprint().isEmpty() ? null : mark));
            return PersistentChange.ELSEWHERE;
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.IMPORT_MARKS;
        }
    }

    /** Removes all import marks. */
    record ClearImportMarks() implements PersistentCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            editor.state().importMarks().keySet().forEach(item -> editor.setImportMark(item, null));
            return PersistentChange.ELSEWHERE;
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.IMPORT_MARKS;
        }
    }

    /** Creates or replaces a zone. */
    record PutZone(Zone zone) implements PersistentCommand {

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setZone(zone.name(), zone);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.TRAFFIC;
        }
    }

    /** Removes a zone if it exists. */
    record RemoveZone(String name) implements PersistentCommand {

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().traffic().zones().containsKey(name) ? editor.setZone(name, null) : editor.absent();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.TRAFFIC;
        }
    }

    /** Creates or replaces the traffic rule of a service, or of {@code Traffic.defaultOf} a namespace. */
    record PutTrafficRule(ServiceKey scope, TrafficRule rule) implements PersistentCommand {

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setTrafficRule(scope, rule);
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.TRAFFIC;
        }
    }

    /** Removes a traffic rule if it exists. */
    record RemoveTrafficRule(ServiceKey scope) implements PersistentCommand {

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().traffic().rules().containsKey(scope)
                    ? editor.setTrafficRule(scope, null)
                    : editor.absent();
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.TRAFFIC;
        }
    }
}

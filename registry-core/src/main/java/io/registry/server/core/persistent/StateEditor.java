package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigBytes;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.Deletions;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayReleases;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Losses;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.ConsPStack;
import org.pcollections.PStack;
import org.pcollections.TreePMap;

/**
 * The edits that commands are made of. Each edit replaces the working state and accounts for the size of the part that
 * it replaced, so commands need no size accounting and never measure the whole state.
 *
 * <p>Passing null to a {@code set} method removes the value.
 *
 * <p><b>Threading</b>: used for one command on one thread.
 */
final class StateEditor {
    private final boolean dryRun;
    private final PersistentState initial;
    private PStack<OverrideTarget> editedOverrides = ConsPStack.empty();
    private PersistentState state;
    private long growth;
    private CommandResult result = CommandResult.DONE;
    private @Nullable ChangeSetMark changeSet;

    /** A dry run records no versions, because they do not count as growth. */
    StateEditor(PersistentState state, boolean dryRun) {
        this.dryRun = dryRun;
        this.initial = state;
        this.state = state;
    }

    PersistentState state() {
        return state;
    }

    /** Returns the bytes that the edits have added, apart from the history; negative if the state has shrunk. */
    long growth() {
        return growth;
    }

    /** Every edit makes a new state, so no content needs to be compared. */
    @SuppressWarnings("ReferenceEquality")
    boolean hasEdited() {
        return state != initial;
    }

    CommandResult result() {
        return result;
    }

    /** Ends a command whose target does not exist. */
    PersistentChange absent() {
        result = CommandResult.ABSENT;
        return PersistentChange.ELSEWHERE;
    }

    /** Ends a command whose condition does not hold. */
    PersistentChange conflict() {
        result = CommandResult.CONFLICT;
        return PersistentChange.ELSEWHERE;
    }

    /** Sets a record of a kind that is {@linkplain RecordKind#inMap in a map}. */
    <K, V> PersistentChange set(RecordKind<K, V> kind, K key, @Nullable V value) {
        TreePMap<K, V> after = replace(mapOf(kind), key, value, kind::bytes);
        state = state.with(copy -> kind.map().setter().accept(copy, after));
        return PersistentChange.ELSEWHERE;
    }

    /** Like {@link #set}, but an equal value is no edit, so that {@link BoundedLog} can keep the command out of the log. */
    <K, V> PersistentChange setIfChanged(RecordKind<K, V> kind, K key, @Nullable V value) {
        return Objects.equals(value, mapOf(kind).get(key)) ? PersistentChange.ELSEWHERE : set(kind, key, value);
    }

    /** Removes a record, or ends the command as {@link #absent}. */
    <K, V> PersistentChange remove(RecordKind<K, V> kind, K key) {
        return mapOf(kind).containsKey(key) ? set(kind, key, null) : absent();
    }

    private <K, V> TreePMap<K, V> mapOf(RecordKind<K, V> kind) {
        return kind.map().getter().apply(state);
    }

    /** Returns a change of the service's settings, and of the overrides edited so far. */
    PersistentChange serviceChange(ServiceKey key) {
        return new PersistentChange(
                key,
                state.services().get(key),
                null,
                editedOverrides,
                false,
                List.of(),
                List.of(),
                PersistentChange.Cause.OTHER);
    }

    PersistentChange setInstance(ServiceKey key, String address, @Nullable Instance instance) {
        PersistentState.Service service = state.service(key);
        PersistentState.Service after = service.withInstances(
                replace(service.instances(), address, instance, (unused, value) -> ServiceBytes.instance(value)));
        putService(key, after);
        return new PersistentChange(key, after.isEmpty() ? null : after, address);
    }

    PersistentChange setMetadata(ServiceKey key, @Nullable ServiceMetadata metadata) {
        PersistentState.Service service = state.service(key);
        growth += ServiceBytes.metadata(metadata) - ServiceBytes.metadata(service.metadata());
        putService(
                key,
                new PersistentState.Service(metadata, service.instances(), service.clusters(), service.overrides()));
        return metadata == null ? serviceChange(key).because(PersistentChange.Cause.DELETION) : serviceChange(key);
    }

    PersistentChange setCluster(ServiceKey key, String name, @Nullable ClusterConfig config) {
        PersistentState.Service service = state.service(key);
        var clusters = replace(service.clusters(), name, config, ServiceBytes::cluster);
        putService(
                key,
                new PersistentState.Service(service.metadata(), service.instances(), clusters, service.overrides()));
        return serviceChange(key);
    }

    PersistentChange setOverride(ServiceKey key, OverrideTarget target, @Nullable InstanceOverride override) {
        PersistentState.Service service = state.service(key);
        editedOverrides = editedOverrides.plus(target);
        putService(key, service.withOverrides(replace(service.overrides(), target, override, ServiceBytes::override)));
        return serviceChange(key);
    }

    /**
     * Sets an entry without a version, which leaves the history incomplete. That repairs a lost entry, unless it may come from
     * another cluster's backup and lacks what a listener has.
     */
    PersistentChange setConfig(ConfigKey key, @Nullable ConfigEntry entry) {
        Losses.Mark mark = state.losses().marks().get(key);
        if (mark != null
                && entry != null
                && (state.losses().restoredMillis() == 0 || mark.md5s().stream().allMatch(entry.md5()::equals))) {
            setLosses(state.losses().with(key, null));
        }
        setHistory(state.history().with(state.history().marks().interrupted()));
        return putConfig(key, entry);
    }

    /**
     * Gives an entry the content of another, and records a version. Does nothing if it has that content. A removal also ends
     * its gray releases, and even a write without an effect repairs a lost entry.
     */
    PersistentChange changeConfig(ConfigKey key, @Nullable ConfigEntry content, WriteContext context) {
        if (content == null) {
            state.gray().of(key).all().forEach(release -> changeGray(key, release.name(), null, context));
        }
        if (content == null
                && (state.configuration().containsKey(key) || !state.deletions().contains(key, ""))) {
            addTombstone(key, "");
        }
        if (state.losses().marks().containsKey(key)) {
            setLosses(state.losses().with(key, null));
        }
        // Without a restore, no listener can mark an existing entry.
        if (content == null || state.losses().restoredMillis() != 0) {
            settle(key);
        }
        return alterConfig(key, content, context);
    }

    /** The part of {@link #changeConfig} that repairs no loss, for a write that says nothing about the content. */
    PersistentChange alterConfig(ConfigKey key, @Nullable ConfigEntry content, WriteContext context) {
        if (!alters(key, content)) {
            return configChange(key);
        }
        ConfigEntry before = state.configuration().get(key);
        // The clock of the member that made the change before may be ahead.
        ConfigVersion newest = state.history().newest(key);
        boolean ownTime = context.rules() != HistoryRules.LEVEL_3;
        long at = Math.max(
                context.atMillis(),
                before != null
                        ? before.changedMillis()
                        : newest != null
                                ? ownTime ? newest.changedMillis() : newest.atMillis()
                                : state.history().marks().forgotten().getOrDefault(key.namespace(), 0L));
        ConfigEntry after = content == null ? null : content.written(before, at, context.writeId());
        if (after != null && state.isVersion2()) {
            for (GrayRelease release : state.gray().of(key).all()) {
                if (release.entry().createdMillis() > at) {
                    setGray(key, state.gray().of(key).with(release.begunAt(at)));
                }
            }
        }
        PersistentChange change = putConfig(key, after);
        if (!dryRun) {
            ConfigEntry kept = Objects.requireNonNull(before == null ? after : before);
            setHistory(state.history()
                    .recorded(
                            newest == null ? key : newest.key(),
                            kind(before, after),
                            kept,
                            null,
                            changeSet,
                            ownTime ? context.atMillis() : at,
                            context,
                            state.configuration().size()));
        }
        return change;
    }

    /** Like {@link #changeConfig} for each entry, in the order of the map. Their versions form one change set. */
    PersistentChange changeConfigs(Map<ConfigKey, @Nullable ConfigEntry> contents, WriteContext context) {
        if (state.isVersion2()) {
            long altered = contents.keySet().stream()
                    .filter(key -> alters(key, contents.get(key)))
                    .count();
            changeSet = new ChangeSetMark(ChangeSetMark.idOf(context.writeId()), (int) altered);
        }
        List<ConfigChange> changes = new ArrayList<>();
        contents.forEach((key, content) ->
                changes.addAll(changeConfig(key, content, context).configs()));
        return forceRefresh(PersistentChange.of(changes), contents.keySet(), context);
    }

    /** Adds to a change those of its entries whose refresh the command forces, whether or not it has altered them. */
    PersistentChange forceRefresh(PersistentChange change, Collection<ConfigKey> keys, WriteContext context) {
        return change.refreshing(keys.stream()
                .filter(key -> context.refresh().covers(state.configuration().get(key)))
                .map(key -> new ConfigChange(initial.texts(key), state.texts(key)))
                .toList());
    }

    private boolean alters(ConfigKey key, @Nullable ConfigEntry content) {
        ConfigEntry before = state.configuration().get(key);
        return content == null ? before != null : before == null || !content.hasContentOf(before);
    }

    /** A member of 2.0.0 needs them until the upgrade is finalized. This goes in 2.2.0. */
    private void addTombstone(ConfigKey key, String md5) {
        if (FeatureLevel.of(state) == FeatureLevel.VERSION_2_0) {
            state = state.with(copy -> copy.deletions = copy.deletions.plus(key, md5));
        }
    }

    private void settle(ConfigKey key) {
        Losses losses = state.losses();
        if (losses.recovering()
                && FeatureLevel.of(state) >= FeatureLevel.VERSION_2_1
                && !losses.settled().contains(key)) {
            setLosses(losses.settling(key));
        }
    }

    void setLosses(Losses losses) {
        state = state.with(copy -> copy.losses = losses);
    }

    PersistentChange endRecovery() {
        state = state.with(copy -> copy.deletions = Deletions.NONE);
        setLosses(state.losses().recovered());
        return PersistentChange.ELSEWHERE;
    }

    private PersistentChange putConfig(ConfigKey key, @Nullable ConfigEntry entry) {
        set(ConfigStorage.ENTRIES, key, entry);
        return setGray(key, state.gray().of(key));
    }

    private static ConfigVersion.Change kind(@Nullable Object before, @Nullable Object after) {
        return before == null
                ? ConfigVersion.Change.CREATED
                : after == null ? ConfigVersion.Change.DELETED : ConfigVersion.Change.UPDATED;
    }

    /** Gives a gray release the rule and content of another, and records a version. Does nothing if it has both. */
    PersistentChange changeGray(ConfigKey key, String name, @Nullable GrayRelease content, WriteContext context) {
        ConfigTexts texts = state.texts(key);
        GrayRelease before = texts.gray().named(name);
        if (content == null
                ? before == null
                : before != null
                        && content.rule().equals(before.rule())
                        && content.entry().hasContentOf(before.entry())) {
            return configChange(key);
        }
        // Without a base text, the clients that leave the release have none, and that is no loss.
        if (before != null
                && texts.plain() == null
                && (content == null || !content.rule().equals(before.rule()))) {
            addTombstone(key, before.entry().md5());
            if (content == null && texts.loss() == null) {
                settle(key);
            }
        }
        // Later than all that a client may hold, whatever the clocks say.
        long at = Math.max(
                context.atMillis(),
                1
                        + Math.max(
                                texts.gray().changedMillis(),
                                texts.plain() == null ? 0 : texts.plain().changedMillis()));
        ConfigEntry earlier = before == null ? null : before.entry();
        GrayRelease after = content == null
                ? null
                : new GrayRelease(content.rule(), content.entry().written(earlier, at, context.writeId()));
        setGray(
                key,
                after == null
                        ? texts.gray().without(name).changedAt(at)
                        : texts.gray().with(after));
        if (!dryRun) {
            GrayRelease kept = Objects.requireNonNull(before == null ? after : before);
            setHistory(state.history()
                    .recorded(
                            key,
                            kind(before, after),
                            kept.entry(),
                            kept.rule(),
                            changeSet,
                            context.atMillis(),
                            context,
                            state.configuration().size()));
        }
        return configChange(key);
    }

    /** Sets the gray releases of an entry without a version. The time of ended ones is kept only while clients need it. */
    PersistentChange setGray(ConfigKey key, GrayReleases releases) {
        ConfigEntry plain = state.configuration().get(key);
        GrayReleases before = state.gray().of(key);
        GrayReleases after = releases.isEmpty() && (plain == null || plain.changedMillis() > releases.changedMillis())
                ? GrayReleases.NONE
                : releases;
        if (!after.equals(before)) {
            before.all().forEach(release -> growth -= ConfigBytes.grayRelease(key, release));
            after.all().forEach(release -> growth += ConfigBytes.grayRelease(key, release));
            state = state.with(copy -> copy.gray = copy.gray.with(key, after));
        }
        return configChange(key);
    }

    /** Returns all that the command has done to an entry so far, so that listeners see no step in between. */
    private PersistentChange configChange(ConfigKey key) {
        return hasEdited()
                ? PersistentChange.of(new ConfigChange(initial.texts(key), state.texts(key)))
                : PersistentChange.ELSEWHERE;
    }

    PersistentChange setHistory(ConfigHistory history) {
        state = state.with(copy -> copy.history = history);
        return PersistentChange.ELSEWHERE;
    }

    /** Measures all accounts. Commands that a restore proposes in bulk use the cheaper edits below. */
    PersistentChange updateAccounts(UnaryOperator<Accounts> update) {
        return update(
                update,
                accounts -> PersistentState.EMPTY
                        .with(only -> only.accounts = accounts)
                        .bytes());
    }

    /** The update may change only the named user. */
    PersistentChange updateUser(String name, UnaryOperator<Accounts> update) {
        return update(update, accounts -> AccountStorage.bytes(accounts.user(name)));
    }

    /** The update may only add or remove this permission. */
    PersistentChange updatePermission(Permission permission, UnaryOperator<Accounts> update) {
        return update(
                update,
                accounts -> accounts.permissions().contains(permission)
                        ? AccountStorage.PERMISSIONS.bytes(permission.role(), permission)
                        : 0);
    }

    PersistentChange defineRole(String role) {
        return update(
                accounts -> accounts.withDefinedRole(role),
                accounts -> accounts.definedRoles().contains(role) ? AccountStorage.ROLES.bytes(role, role) : 0);
    }

    private PersistentChange update(UnaryOperator<Accounts> update, ToLongFunction<Accounts> size) {
        Accounts after = update.apply(state.accounts());
        growth += size.applyAsLong(after) - size.applyAsLong(state.accounts());
        state = state.with(copy -> copy.accounts = after);
        return PersistentChange.ELSEWHERE;
    }

    /** Removes an empty service. Accounts only for the key; the caller accounts for the content. */
    private void putService(ServiceKey key, PersistentState.Service service) {
        var before = state.services();
        var after = service.isEmpty() ? before.minus(key) : before.plus(key, service);
        growth += (long) (after.size() - before.size()) * ServiceBytes.key(key);
        state = state.with(copy -> copy.services = after);
    }

    private <K, V> TreePMap<K, V> replace(TreePMap<K, V> map, K key, @Nullable V value, ToLongBiFunction<K, V> size) {
        V before = map.get(key);
        if (before != null) {
            growth -= size.applyAsLong(key, before);
        }
        if (value == null) {
            return map.minus(key);
        }
        growth += size.applyAsLong(key, value);
        return map.plus(key, value);
    }
}

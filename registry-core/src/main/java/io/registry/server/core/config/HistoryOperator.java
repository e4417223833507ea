package io.registry.server.core.config;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.ConfigStep;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Rewind;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions of configuration entries, and takes changes back. A read that finds nothing throws
 * {@code NO_LEADER} if this member has not caught up.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
public final class HistoryOperator {

    /** How often a rewind without a token plans anew because another write came between. */
    private static final int REWIND_ATTEMPTS = 3;

    private final PersistentStore store;
    private final PersistentLog log;
    private final LongSupplier wallMillis;
    private final LongSupplier ids;
    private final BooleanSupplier complete;
    private final ConfigLimits limits;
    private final Encryption encryption;

    HistoryOperator(
            PersistentStore store,
            PersistentLog log,
            LongSupplier wallMillis,
            LongSupplier ids,
            BooleanSupplier complete,
            ConfigLimits limits,
            Encryption encryption) {
        this.store = store;
        this.log = log;
        this.wallMillis = wallMillis;
        this.ids = ids;
        this.complete = complete;
        this.limits = limits;
        this.encryption = encryption;
    }

    /** Returns the versions of an entry, the newest first. Here and below, a rollback has one version. */
    public List<ConfigVersion> versions(ConfigKey key) {
        boolean caughtUp = complete.getAsBoolean();
        List<ConfigVersion> versions = changes(store.state(), key);
        Completeness.check(caughtUp || !versions.isEmpty(), "the history of " + key);
        return versions;
    }

    /** Returns the latest version of an entry's plain text that this member has, or null. */
    public @Nullable ConfigVersion newest(ConfigKey key) {
        return store.state().history().newest(key);
    }

    public @Nullable ConfigVersion version(long id) {
        boolean caughtUp = complete.getAsBoolean();
        ConfigVersion version = change(store.state(), id);
        Completeness.check(caughtUp || version != null, "version " + id);
        return version;
    }

    /** Returns the version that restores each entry of a namespace that is absent now, the newest deletion first. */
    public List<ConfigVersion> deleted(String namespace) {
        boolean caughtUp = complete.getAsBoolean();
        PersistentState state = store.state();
        List<ConfigVersion> deleted = state.history().keys(ConfigNames.namespace(namespace)).stream()
                .filter(key -> !state.configuration().containsKey(key))
                .flatMap(key -> changes(state, key).stream()
                        .filter(version -> version.gray() == null)
                        .limit(1))
                .filter(version -> version.change() == ConfigVersion.Change.DELETED)
                .sorted(Comparator.comparingLong(ConfigVersion::id).reversed())
                .toList();
        Completeness.check(caughtUp || !deleted.isEmpty(), "deleted entries");
        return deleted;
    }

    private static List<ConfigVersion> changes(PersistentState state, ConfigKey key) {
        return state.history().changes(key, state.configuration().get(key));
    }

    /** Returns the change to which the write with this id belongs. */
    private static @Nullable ConfigVersion change(PersistentState state, long id) {
        ConfigVersion write = state.history().version(id);
        return write == null
                ? null
                : changes(state, write.key()).stream()
                        .filter(each -> each.id() <= id && each.grayName().equals(write.grayName()))
                        .findFirst()
                        .orElse(null);
    }

    /** Returns the following version of the same text, which holds what this change has left; null if there is none. */
    public @Nullable ConfigVersion next(ConfigVersion version) {
        return changes(store.state(), version.key()).stream()
                .filter(other -> other.id() > version.id() && other.grayName().equals(version.grayName()))
                .reduce((newer, older) -> older)
                .orElse(null);
    }

    /** Returns the versions of base texts that are left of a change set. Throws {@code NOT_FOUND} if there is none. */
    public List<ConfigVersion> changeSet(String namespace, String id) {
        String name = ConfigNames.namespace(namespace);
        Completeness.check(complete.getAsBoolean(), "a change set");
        PersistentState state = store.state();
        List<ConfigVersion> changes = state.history().ofChangeSet(id).stream()
                .filter(write -> write.gray() == null && write.key().namespace().equals(name))
                .flatMap(write -> Stream.ofNullable(change(state, write.id())))
                .toList();
        List<ConfigVersion> own = changes.stream()
                .filter(change ->
                        change.changeSet() != null && change.changeSet().id().equals(id))
                .toList();
        ChangeSetMark first = changes.isEmpty() ? null : changes.get(0).changeSet();
        if (own.isEmpty() && first == null) {
            throw Fault.NO_VERSION.error(
                    "id: " + id + " (expected: that of a change set in the history of the namespace " + name + ")");
        }
        // In a history of 2.0.0, the second write of a rollback stands for the first.
        return own.isEmpty() && first != null ? changeSet(name, first.id()) : own;
    }

    /** Returns the version to which an entry can go back. Throws {@code NOT_FOUND} if the entry has no such version. */
    public ConfigVersion restorable(ConfigKey key, long versionId) {
        ConfigNames.key(key.namespace(), key.group(), key.dataId());
        ConfigVersion version = version(versionId);
        if (version == null || !version.key().equals(key)) {
            throw absent(key, versionId);
        }
        if (version.gray() != null) {
            throw Fault.badParameter(
                    "version",
                    versionId + " of the gray release " + version.grayName(),
                    "one of the base text; only a promotion gives a gray text to everybody");
        }
        return version;
    }

    private static RegistryException absent(ConfigKey key, long versionId) {
        return Fault.NO_VERSION.error("version: " + versionId + " (expected: one in the history of " + key + ")");
    }

    /** Returns the step that replaces an entry with a version. Without one, that deletes it. */
    ConfigStep step(
            PersistentState state, ConfigKey key, @Nullable ConfigEntry present, @Nullable ConfigVersion version) {
        ConfigEdit edit = version == null ? null : edit(state, version);
        return ConfigStep.of(key, present, edit, ids.getAsLong(), version == null || edit != null ? 0 : version.id());
    }

    /** Returns what a command must carry to restore a version; null if its id is enough. */
    private @Nullable ConfigEdit edit(PersistentState state, ConfigVersion version) {
        ConfigKey key = version.key();
        ConfigEntry entry = version.entry();
        if (encryption.lacks(key, entry)) {
            ConfigEntry present = state.configuration().get(key);
            return new Drafts(store, limits.textBytes())
                    .edit(encryption.encrypt(key, encryption.copy(key, entry, key), present), "");
        }
        ConfigVersion stored = state.history().version(version.id());
        return stored != null && stored.entry().equals(entry) ? null : ConfigEdit.of(entry);
    }

    /**
     * Drops all versions of an entry, and makes every member erase their texts from its files. The present text stays.
     *
     * @return how many versions the entry had just before; fails with {@code ILLEGAL_STATE} while it has gray releases
     */
    public CompletionStage<Integer> purge(ConfigKey key) {
        return log.whenCurrent(() -> {
            List<String> releases = store.state().gray().of(key).all().stream()
                    .map(GrayRelease::name)
                    .toList();
            if (!releases.isEmpty()) {
                throw Fault.RELEASES_IN_THE_WAY.error(
                        "gray releases of " + key + ": " + String.join(", ", releases)
                                + " (expected: none, since their texts would outlast the purge; stop or promote them first)",
                        String.join(", ", releases));
            }
            int versions = changes(store.state(), key).size();
            return log.propose(new ConfigCommand.PurgeHistory(key, ids.getAsLong()))
                    .thenApply(done -> versions);
        });
    }

    /** Returns what {@link #rewind} would do now. Scans the namespace. */
    public Rewind preview(String namespace, long atMillis) {
        ConfigNames.namespace(namespace);
        Completeness.check(complete.getAsBoolean(), "the history of a namespace");
        return Rewind.plan(store.state(), namespace, atMillis, wallMillis.getAsLong(), HistoryRules.CURRENT);
    }

    /** Counts the gray releases that a rewind leaves in force. */
    public long grayReleasesAfter(Rewind plan) {
        Set<ConfigKey> deleted = plan.steps().stream()
                .filter(step -> step.action() == Rewind.Action.DELETE)
                .map(Rewind.Step::key)
                .collect(Collectors.toSet());
        return store.state().gray().within(plan.namespace()).stream()
                .filter(each -> !deleted.contains(each.getKey()))
                .count();
    }

    /**
     * Takes a namespace back to a point in time, in one command.
     *
     * @param token that of a preview, to do only what that showed; null for any plan
     * @return the plan that was carried out; fails with {@code ILLEGAL_STATE} if the plan has another token, or is
     *     incomplete without {@code evenIfIncomplete}
     */
    public CompletionStage<Rewound> rewind(
            Origin origin,
            String namespace,
            long atMillis,
            @Nullable String token,
            boolean evenIfIncomplete,
            ForcedRefresh refresh) {
        ConfigNames.namespace(namespace);
        return rewind(() -> context(origin, "", WriteAction.REWIND).forcing(refresh), REWIND_ATTEMPTS, context -> {
            PersistentState state = store.state();
            Rewind plan = Rewind.plan(state, namespace, atMillis, context.atMillis(), context.rules());
            if (token != null && !token.equals(plan.token())) {
                throw Fault.NAMESPACE_CHANGED.error("token: " + UntrustedText.sanitize(token)
                        + " (expected: that of a new preview, since the namespace has changed)");
            }
            if (!plan.isComplete() && !evenIfIncomplete) {
                throw Fault.HISTORY_INCOMPLETE.error("history of namespace " + plan.namespace() + ": incomplete at "
                        + atMillis + " (expected: a later time, or evenIfIncomplete=true)");
            }
            limits.checkRoom(state.textCount(), count(plan, Rewind.Action.RESTORE) - count(plan, Rewind.Action.DELETE));
            return plan;
        });
    }

    /** {@code changeSetId} is null if nothing has changed. */
    public record Rewound(Rewind plan, @Nullable String changeSetId) {}

    private CompletionStage<Rewound> rewind(
            Supplier<WriteContext> contexts, int attempts, Function<WriteContext, Rewind> planner) {
        return log.whenCurrent(() -> {
            WriteContext context = contexts.get();
            Rewind plan = planner.apply(context);
            if (plan.steps().isEmpty()) {
                return CompletableFuture.completedFuture(new Rewound(plan, null));
            }
            String id = ChangeSetMark.idOf(context.writeId());
            return log.propose(command(plan, context)).thenCompose(result -> {
                if (result == CommandResult.DONE) {
                    return CompletableFuture.completedFuture(new Rewound(plan, id));
                }
                if (attempts == 1) {
                    throw Fault.NAMESPACE_CHANGED.error("namespace " + plan.namespace()
                            + ": changed by other writes (expected: a pause in them; nothing was taken back)");
                }
                return rewind(contexts, attempts - 1, planner);
            });
        });
    }

    /** Members store the bytes of the versions, so a rewind that has to encrypt a text goes as a change set. */
    private ConfigCommand command(Rewind plan, WriteContext context) {
        if (plan.steps().stream()
                .noneMatch(step -> step.version() != null
                        && encryption.lacks(step.key(), step.version().entry()))) {
            return new ConfigCommand.RewindNamespace(plan.namespace(), plan.atMillis(), plan.token(), context);
        }
        PersistentState state = store.state();
        List<ConfigStep> steps = plan.steps().stream()
                .map(step -> step(state, step.key(), step.current(), step.version()))
                .toList();
        return new ConfigCommand.ChangeConfigs(steps, context);
    }

    private static int count(Rewind plan, Rewind.Action action) {
        return (int)
                plan.steps().stream().filter(step -> step.action() == action).count();
    }

    /**
     * On the leader, drops versions until none is too old and all fit. Proposes nothing if that holds already. The leader's
     * clock may be wrong, so it only decides whether to ask for the time of a majority.
     */
    CompletionStage<@Nullable Void> trim(Supplier<CompletionStage<Long>> majorityMillis) {
        return mustTrim(expiredBefore(wallMillis.getAsLong()))
                ? majorityMillis.get().thenCompose(now -> trimBefore(expiredBefore(now)))
                : CompletableFuture.<@Nullable Void>completedFuture(null);
    }

    private CompletionStage<@Nullable Void> trimBefore(long millis) {
        if (!mustTrim(millis)) {
            return CompletableFuture.<@Nullable Void>completedFuture(null);
        }
        return log.propose(
                        new ConfigCommand.TrimHistory(millis, limits.history().bytes(), HistoryRules.CURRENT))
                .thenCompose(result -> trimBefore(millis));
    }

    private long expiredBefore(long nowMillis) {
        return Math.max(0, nowMillis - limits.history().age().toMillis());
    }

    private boolean mustTrim(long beforeMillis) {
        return log.leads()
                && store.state()
                        .history()
                        .exceeds(beforeMillis, limits.history().bytes());
    }

    WriteContext context(Origin origin) {
        return context(origin, "");
    }

    /** A member of 2.0.0 cannot read an action, so a write has none until the upgrade is finalized. */
    WriteContext context(Origin origin, String message, WriteAction action) {
        boolean finalized = FeatureLevel.of(store.state()) >= FeatureLevel.VERSION_2_1;
        return context(origin, message).doing(finalized ? action : WriteAction.NONE);
    }

    WriteContext context(Origin origin, String message) {
        return new WriteContext(
                Objects.requireNonNullElse(origin.user(), ""),
                origin.apparentAddress(),
                wallMillis.getAsLong(),
                ids.getAsLong(),
                limits.history().versions(),
                Math.min(limits.history().bytes(), log.historyBytesMax()),
                HistoryRules.CURRENT,
                Drafts.message(message));
    }
}

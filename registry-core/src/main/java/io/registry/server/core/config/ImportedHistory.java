package io.registry.server.core.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Stores the versions that an entry had in another registry, and then the entry, with the commands of a restore.
 * Listeners see only the last text, and a repetition adds only what is missing.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
final class ImportedHistory {

    /** How often a version gets another id because a concurrent change took its own. */
    private static final int ID_ATTEMPTS = 20;

    record Version(ConfigVersion.Change change, ConfigEdit content, String user, String address, long atMillis) {}

    private final PersistentStore store;
    private final PersistentLog log;

    /** Keeps concurrent imports on this member from choosing the same id. */
    private final AtomicLong lastId = new AtomicLong();

    ImportedHistory(PersistentStore store, PersistentLog log) {
        this.store = store;
        this.log = log;
    }

    /**
     * Creates an entry; the result is a conflict if it exists.
     *
     * @param versions the oldest first; those that are no later than the newest one here are left out
     */
    CompletionStage<CommandResult> create(
            ConfigKey key, ConfigEdit edit, List<Version> versions, WriteContext context) {
        return log.whenCurrent(() -> {
            if (store.state().configuration().containsKey(key)) {
                return CompletableFuture.completedFuture(CommandResult.CONFLICT);
            }
            ConfigVersion known = store.state().history().newest(key);
            CompletionStage<@Nullable Void> stored = CompletableFuture.<@Nullable Void>completedFuture(null);
            for (Version version :
                    versions.subList(Math.max(0, versions.size() - context.versionsMax()), versions.size())) {
                if (known == null || version.atMillis() > known.atMillis()) {
                    stored = stored.thenCompose(done -> add(key, version, context, ID_ATTEMPTS));
                }
            }
            return stored.thenCompose(done -> trim(context))
                    .thenCompose(done -> log.propose(creation(key, edit, context)));
        });
    }

    private CompletionStage<@Nullable Void> add(ConfigKey key, Version version, WriteContext context, int attempts) {
        ConfigHistory history = store.state().history();
        ConfigVersion before = history.newest(key);
        // The other clock may be wrong, but the times of an entry never fall and never lie ahead.
        long at = Math.max(before == null ? 0 : before.atMillis(), Math.min(version.atMillis(), context.atMillis()));
        ConfigEntry entry = version.content().applyTo(null, context.at(at));
        boolean continues = version.change() != ConfigVersion.Change.CREATED;
        long id = lastId.accumulateAndGet(history.lastId(), (own, committed) -> Math.max(own, committed) + 1);
        return log.propose(new ConfigCommand.RestoreVersion(new ConfigVersion(
                        id,
                        key,
                        version.change(),
                        continues && before != null && lives(before) ? entry.writtenBy(before) : entry,
                        version.user(),
                        version.address(),
                        at,
                        "")))
                .thenCompose(result -> {
                    if (result == CommandResult.DONE) {
                        return CompletableFuture.<@Nullable Void>completedFuture(null);
                    }
                    if (attempts == 1) {
                        throw new RegistryException(
                                ErrorCode.OVERLOADED, "too many entries change at the same time, try again later");
                    }
                    return add(key, version, context, attempts - 1);
                });
    }

    private static boolean lives(ConfigVersion newest) {
        return newest.change() != ConfigVersion.Change.DELETED;
    }

    /** A restored version is stored whatever the bounds. */
    private CompletionStage<CommandResult> trim(WriteContext context) {
        return store.state().history().exceeds(0, context.bytesMax())
                ? log.propose(new ConfigCommand.TrimHistory(0, context.bytesMax(), context.rules()))
                : CompletableFuture.completedFuture(CommandResult.DONE);
    }

    /** The text is that of the newest version's change. Without such a version it gets one, like any publication. */
    private PersistentCommand creation(ConfigKey key, ConfigEdit edit, WriteContext context) {
        ConfigVersion newest = store.state().history().newest(key);
        return newest != null && lives(newest)
                ? new ConfigCommand.PutConfig(key, edit.applyTo(null, context).writtenBy(newest), Precondition.ABSENT)
                : new ConfigCommand.PublishConfig(key, edit, Precondition.ABSENT, context);
    }
}

package io.registry.server.storage;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup into an empty cluster by proposing ordinary commands, which Raft replicates. An interrupted restore
 * can be repeated with the same file: existing state is allowed only if the backup contains it. The
 * administrator's password is restored last, so that a repetition needs the same one as the first attempt.
 *
 * <p><b>Threading</b>: {@link #begin} and the blocking {@link #run} on one thread at a time; {@link #progress} from any
 * thread.
 */
public final class Restore {

    /** The number of concurrent proposals, so that several share one disk sync. */
    private static final int WINDOW = 64;

    /** The characters of configuration in those proposals, so that each commits well within its timeout. */
    private static final int WINDOW_CHARACTERS = 2 << 20;

    /** Longer than the Raft log's own proposal timeout. */
    private static final Duration AWAIT_MAX = Duration.ofSeconds(10);

    private final PersistentLog log;
    private final PersistentStore store;
    private final long historyBytesMax;
    private volatile Progress progress = new Progress(0, 0);

    /**
     * The progress of the latest restore, in commands.
     *
     * @param total 0 before the first restore and while the file is being uploaded
     */
    public record Progress(long done, long total) {}

    /** Of a history above {@code historyBytesMax}, versions give way as they do for a write. */
    public Restore(PersistentLog log, PersistentStore store, long historyBytesMax) {
        this.historyBytesMax = historyBytesMax;
        this.log = log;
        this.store = store;
    }

    public Progress progress() {
        return progress;
    }

    /** Resets the progress for a new restore. */
    public void begin() {
        progress = new Progress(0, 0);
    }

    /**
     * Returns when the whole backup is committed and found in the state.
     *
     * @throws RegistryException {@code ILLEGAL_STATE}, before any change, if the cluster has state that the backup
     *     lacks; otherwise the Raft log's error, with the progress so far
     * @throws IOException if the file cannot be read
     */
    public void run(BackupFile file) throws IOException {
        Steps steps = new Steps(file.counts().changes());
        PersistentState present = steps.currentState().portable();
        Comparison comparison = new Comparison(present);
        file.read(comparison);
        if (!comparison.fits()) {
            throw new RegistryException(
                    ErrorCode.ILLEGAL_STATE,
                    "persistent state: " + present.services().size() + " services, "
                            + present.namespaces().size() + " namespaces, "
                            + present.switches().size()
                            + " switches, "
                            + present.configuration().size()
                            + " configuration entries, "
                            + (present.gray().size() == 0 ? "" : present.gray().size() + " gray releases, ")
                            + (present.drains().isEmpty()
                                    ? ""
                                    : present.drains().size() + " drains, ")
                            + (present.traffic().size() == 0
                                    ? ""
                                    : present.traffic().size() + " zones and traffic rules, ")
                            + (present.importMarks().isEmpty()
                                    ? ""
                                    : present.importMarks().size() + " import marks, ")
                            + "not all of them from this backup (expected: none, as in a new"
                            + " cluster, or what an"
                            + " unfinished restore of the same file has left)");
        }
        progress = new Progress(0, steps.total);
        if (file.counts().versions() > 0 && present.history().size() > 0) {
            // Frees the ids that the versions of the backup have.
            steps.trimHistory(0);
        }
        // Proposals in flight may commit in any order, so a command waits for the stage that creates its target.
        List<PersistentCommand> ofUsers = new ArrayList<>();
        List<PersistentCommand> permissions = new ArrayList<>();
        List<PersistentCommand> administrator = new ArrayList<>();
        file.read(record -> record.commands().forEachOrdered(command -> {
            if (command instanceof AccountCommand.BindRole || command instanceof AccountCommand.CreateToken) {
                ofUsers.add(command);
            } else if (command instanceof AccountCommand.Grant) {
                permissions.add(command);
            } else if (command instanceof AccountCommand.PutUser user
                    && user.name().equals(Account.ADMINISTRATOR)
                    && present.accounts().user(Account.ADMINISTRATOR) != null) {
                administrator.add(command);
            } else {
                steps.propose(command);
                // Some slack, so that one command drops many versions.
                if (store.state().history().bytes() > historyBytesMax + historyBytesMax / 8) {
                    steps.trimHistory(historyBytesMax);
                }
            }
        }));
        steps.finish();
        steps.stage(ofUsers);
        steps.stage(permissions);
        MissingRecords missing = new MissingRecords(steps.currentState());
        file.read(missing);
        if (!missing.isEmpty()) {
            throw steps.unfinished(ErrorCode.ILLEGAL_STATE, missing.describe() + "; something else writes here");
        }
        PersistentCommand retirement = comparison.retirement();
        if (retirement != null) {
            // Before its password, which those may know who must not administer.
            var unused = steps.await(log.propose(retirement));
        }
        steps.stage(administrator);
    }

    private final class Steps {

        private record Pending(CompletionStage<CommandResult> result, int characters) {}

        private final Queue<Pending> pending = new ArrayDeque<>();
        private final long total;
        private long characters;
        private long done;

        Steps(long total) {
            this.total = total;
        }

        PersistentState currentState() {
            return await(log.catchUp().thenApply(current -> store.state()));
        }

        void trimHistory(long bytesMax) {
            finish();
            var unused = await(log.propose(new ConfigCommand.TrimHistory(0, bytesMax, log.historyRules())));
        }

        void propose(PersistentCommand change) {
            int length = change instanceof ConfigCommand.PutConfig put
                    ? put.entry().content().length()
                    : change instanceof ConfigCommand.RestoreVersion restore
                            ? restore.version().entry().content().length()
                            : change instanceof ConfigCommand.RestoreGray gray
                                    ? gray.release().entry().content().length()
                                    : 0;
            while (pending.size() == WINDOW || !pending.isEmpty() && characters + length > WINDOW_CHARACTERS) {
                awaitOldest();
            }
            try {
                pending.add(new Pending(log.propose(change), length));
                characters += length;
            } catch (RegistryException e) {
                throw unfinished(e.code(), e.getMessage());
            }
        }

        void stage(List<PersistentCommand> changes) {
            changes.forEach(this::propose);
            finish();
        }

        void finish() {
            while (!pending.isEmpty()) {
                awaitOldest();
            }
        }

        private void awaitOldest() {
            Pending oldest = pending.remove();
            // A conflict is a role or token of an earlier attempt, or a version that the last check reports.
            if (await(oldest.result()) == CommandResult.ABSENT) {
                throw unfinished(ErrorCode.ILLEGAL_STATE, "a user or role was removed meanwhile");
            }
            characters -= oldest.characters();
            done++;
            progress = new Progress(done, total);
        }

        private <T> T await(CompletionStage<T> step) {
            try {
                return step.toCompletableFuture().get(AWAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RegistryException refusal) {
                    throw unfinished(refusal.code(), refusal.getMessage());
                }
                throw new IllegalStateException("restore failed after " + done + " of " + total, e.getCause());
            } catch (TimeoutException e) {
                throw unfinished(ErrorCode.OVERLOADED, "no answer within " + AWAIT_MAX.toSeconds() + " s");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw unfinished(ErrorCode.NOT_READY, "server is stopping");
            }
        }

        private RegistryException unfinished(ErrorCode code, @Nullable String why) {
            return new RegistryException(
                    code,
                    "restore unfinished, " + done + " of " + total + " changes made: " + why
                            + " (repeat it with the same file)");
        }
    }

    /** Checks that the current state is a subset of the backup. */
    private static final class Comparison implements Consumer<StoredRecord<?, ?>> {

        private final PersistentState present;
        private long covered;
        private @Nullable Account firstAdministrator;
        private boolean hasAdministrator;

        Comparison(PersistentState present) {
            this.present = present;
        }

        boolean fits() {
            return covered
                    == present.records()
                            .filter(record -> record.isPortable() && !isOverwritten(record))
                            .count();
        }

        /** Returns what deletes or demotes the new cluster's administrator, if others have replaced it in the backup. */
        @Nullable
        PersistentCommand retirement() {
            if (!hasAdministrator || present.accounts().user(Account.ADMINISTRATOR) == null) {
                return null;
            }
            if (firstAdministrator == null) {
                return new AccountCommand.DeleteUser(Account.ADMINISTRATOR);
            }
            return firstAdministrator.isAdministrator() ? null : new AccountCommand.DemoteUser(Account.ADMINISTRATOR);
        }

        /** A backup overwrites the history, and the administrator that every new cluster has. */
        private static boolean isOverwritten(StoredRecord<?, ?> record) {
            return record.value() instanceof ConfigVersion
                    || record.value() instanceof Account user && user.name().equals(Account.ADMINISTRATOR);
        }

        @Override
        public void accept(StoredRecord<?, ?> record) {
            if (record.value() instanceof Account user) {
                hasAdministrator |= user.isAdministrator();
                if (user.name().equals(Account.ADMINISTRATOR)) {
                    firstAdministrator = user;
                }
            }
            if (!isOverwritten(record) && record.covers(present)) {
                covered++;
            }
        }
    }
}

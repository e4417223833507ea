package io.registry.server.storage;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.LossCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a backup by proposing ordinary commands, which Raft replicates. Existing state is allowed only if the backup
 * contains it, and in a cluster that is in use only after a confirmation. An interrupted restore can be repeated with the
 * same file. The administrator's password is restored last, so that a repetition needs the same one as the first attempt.
 *
 * <p>Repeating an unfinished restore needs no confirmation for an hour, or for as long as the cluster awaits it. Nor
 * does repeating the latest one, if nothing has changed since it finished.
 *
 * <p><b>Threading</b>: {@link #begin} and the blocking {@link #run} on one thread at a time; {@link #progress} from any
 * thread.
 */
public final class Restore {

    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

    /** In a refusal that asks for a confirmation. The cause follows, and after a colon the effects, parted by semicolons. */
    public static final String UNCONFIRMED = "(expected: true). ";

    /** After this time, a cluster that serves has gone on without the rest of an unfinished restore. */
    private static final Duration REPEATED_WITHIN = Duration.ofHours(1);

    /** The number of concurrent proposals, so that several share one disk sync. */
    private static final int WINDOW = 64;

    /** The characters of configuration in those proposals, so that each commits well within its timeout. */
    private static final int WINDOW_CHARACTERS = 2 << 20;

    /** Longer than the Raft log's own proposal timeout. */
    private static final Duration AWAIT_MAX = Duration.ofSeconds(10);

    private final PersistentLog log;
    private final PersistentStore store;
    private final long historyBytesMax;
    private final Duration loginLife;
    private final Predicate<String> isMember;
    private final LongSupplier wallMillis;
    private volatile Progress progress = new Progress(0, 0);

    /**
     * The progress of the latest restore, in commands.
     *
     * @param total 0 before the first restore and while the file is being uploaded
     */
    public record Progress(long done, long total) {}

    /**
     * Creates the restore.
     *
     * @param historyBytesMax above it, versions are evicted as they are for a write
     * @param loginLife how long a login is accepted
     * @param isMember says whether a node id belongs to this cluster
     */
    public Restore(
            PersistentLog log,
            PersistentStore store,
            long historyBytesMax,
            Duration loginLife,
            Predicate<String> isMember,
            LongSupplier wallMillis) {
        this.loginLife = loginLife;
        this.isMember = isMember;
        this.wallMillis = wallMillis;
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
     * @param awaited whether this member awaits a restore
     * @throws RegistryException {@code ILLEGAL_STATE}, before any change, if the cluster has state that the backup
     *     lacks, or if the restore needs a confirmation; otherwise the Raft log's error, with the progress so far
     * @throws IOException if the file cannot be read
     */
    public void run(BackupFile file, boolean awaited, boolean confirmed) throws IOException {
        Steps steps = new Steps(file.counts().changes());
        PersistentState state = steps.currentState();
        PersistentState present = state.portable();
        RestoreComparison comparison = RestoreComparison.of(file, present);
        // Otherwise the restore would stop half way, at the first record that the previous release cannot read.
        FeatureLevel.require(state, comparison.featureLevel(), "the backup");
        refuseObstacles(present, comparison.obstacles());
        if (!confirmed && awaited && file.counts().isEmpty()) {
            throw unconfirmed("The backup is empty", List.of("end the wait, and tell the clients that nothing exists"));
        }
        if (!confirmed && isInUse(file, state, comparison)) {
            throw unconfirmed("The cluster is in use", comparison.effects());
        }
        // A cluster in use has its own logins, and may have ended those of the backup because their key had leaked.
        boolean foreign = !isOwn(file, comparison);
        if (!RestoreComparison.hasData(state) && foreign) {
            acceptLogins(file, steps);
        }
        // Applications may have edits that the backup lacks. A cluster's own backup is meant to reach them.
        boolean recovers = foreign && log.featureLevel() >= FeatureLevel.VERSION_2_1;
        if (recovers) {
            steps.commit(new LossCommand.BeginRecovery(wallMillis.getAsLong()));
        }
        steps.commit(new RestoreMark(file.checksum(), awaited, false, wallMillis.getAsLong()).commit());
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
        if (recovers) {
            steps.commit(new LossCommand.BeginRecovery(wallMillis.getAsLong()));
        }
        PersistentCommand retirement = comparison.retirement();
        if (retirement != null) {
            // Before its password, which those may know who must not administer.
            steps.commit(retirement);
        }
        steps.stage(administrator);
        steps.commit(new RestoreMark(file.checksum(), awaited, true, wallMillis.getAsLong()).commit());
    }

    /** The logins that were issued before now end within their life, and so does the trust in the keys that signed them. */
    private void acceptLogins(BackupFile file, Steps steps) throws IOException {
        long now = wallMillis.getAsLong();
        file.readKeys(key -> {
            if (key.isValidAt(now)) {
                steps.commit(new AccountCommand.AcceptKey(key.until(now + loginLife.toMillis())));
            }
        });
    }

    /**
     * Call every few seconds while this member serves. If it does so although an awaited restore is unfinished, the operator
     * has given that up. The cluster then gets data of its own, and must not wait again when the setting returns.
     */
    public void forgetIfAbandoned() {
        RestoreMark mark = RestoreMark.of(store.state());
        if (!mark.holdsBackClients() || !log.staleness().isCurrent()) {
            return;
        }
        PersistentCommand forget = new RestoreMark(mark.checksum(), false, false, mark.millis()).commit();
        var unused = log.catchUp()
                .thenCompose(current -> mark.equals(RestoreMark.of(store.state()))
                        ? log.propose(forget)
                        : CompletableFuture.completedFuture(CommandResult.CONFLICT))
                .exceptionally(failure -> {
                    LOG.warn("an abandoned restore is still marked as awaited, retrying: cause={}", failure.toString());
                    return CommandResult.CONFLICT;
                });
    }

    private static RegistryException unconfirmed(String cause, List<String> effects) {
        return Fault.NOT_RESTORED.error("confirmed: false " + UNCONFIRMED + cause + ", and the restore would: "
                + (effects.isEmpty() ? "change nothing" : String.join("; ", effects)));
    }

    private static void refuseObstacles(PersistentState present, FirstNames obstacles) {
        if (obstacles.count() == 0) {
            return;
        }
        throw Fault.NOT_RESTORED.error("persistent state: " + present.services().size() + " services, "
                + present.namespaces().size() + " namespaces, "
                + present.switches().size() + " switches, "
                + present.configuration().size() + " configuration entries, "
                + ifAny(present.gray().size(), "gray releases")
                + ifAny(present.drains().size(), "drains")
                + ifAny(present.traffic().size(), "zones and traffic rules")
                + ifAny(present.checks().byScope().size(), "health checks")
                + ifAny(present.importMarks().size(), "import marks")
                + "not all of them from this backup (expected: none, as in a new cluster, or only what the"
                + " backup has too). In the way: " + obstacles);
    }

    private static String ifAny(int count, String what) {
        return count == 0 ? "" : count + " " + what + ", ";
    }

    private boolean isInUse(BackupFile file, PersistentState state, RestoreComparison comparison) {
        boolean changes = !comparison.effects().isEmpty();
        RestoreMark last = RestoreMark.of(state);
        // A caller who has missed the answer to a finished restore repeats it too.
        boolean repeatable = last.finished()
                ? !changes
                : last.awaited() || wallMillis.getAsLong() - last.millis() < REPEATED_WITHIN.toMillis();
        if (repeatable && last.checksum().equals(file.checksum())) {
            return false;
        }
        // A cluster that has only ephemeral instances looks new, but its own backup can still revive a token or a
        // drain.
        return RestoreComparison.hasData(state) || isOwn(file, comparison) && changes;
    }

    private boolean isOwn(BackupFile file, RestoreComparison comparison) {
        return isMember.test(file.source().node()) || comparison.sharesAdministrator();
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
            commit(new ConfigCommand.TrimHistory(0, bytesMax, HistoryRules.CURRENT));
        }

        /** Commits a command that is not one of the backup's, after all that were proposed before. */
        void commit(PersistentCommand command) {
            finish();
            var unused = await(submit(command));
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
            pending.add(new Pending(submit(change), length));
            characters += length;
        }

        private CompletionStage<CommandResult> submit(PersistentCommand command) {
            try {
                return log.propose(command);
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
            return Fault.NOT_RESTORED.as(
                    code,
                    "restore unfinished, " + done + " of " + total + " changes made: " + why
                            + " (repeat it with the same file)");
        }
    }
}

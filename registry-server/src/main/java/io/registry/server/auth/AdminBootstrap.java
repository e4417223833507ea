package io.registry.server.auth;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the cluster's administrator and first signing key. If several members try, one succeeds, and only that member
 * prints the password or its file. A setting can reset the password: a person who can start the node can read its data
 * anyway.
 *
 * <p>A proposal that failed or timed out may still commit. All attempts of a member therefore propose the same hash,
 * and the member recognizes its own password by that hash.
 *
 * <p><b>Threading</b>: one thread at a time; blocks.
 */
public final class AdminBootstrap {

    private static final Logger LOG = LoggerFactory.getLogger(AdminBootstrap.class);

    /** Longer than the Raft log takes to reject a proposal. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private final PersistentStore store;
    private final PersistentLog log;
    private final Passwords passwords;
    private final Secrets secrets;
    private final String given;
    private boolean resetAsked;
    private final LongSupplier wallMillis;
    private final Consumer<String> output;
    private final @Nullable Path file;

    /** Created on first use. */
    private @Nullable Candidate candidate;

    private boolean shown;

    private record Candidate(String password, String hash) {}

    /**
     * Creates the bootstrap step.
     *
     * @param given the administrator's password; empty to generate one
     * @param resetAsked whether to replace the password of an existing administrator
     * @param output prints a line for the operator
     * @param file receives the password if the output is logged; null to print the password
     */
    public AdminBootstrap(
            PersistentStore store,
            PersistentLog log,
            Passwords passwords,
            Secrets secrets,
            String given,
            boolean resetAsked,
            LongSupplier wallMillis,
            Consumer<String> output,
            @Nullable Path file) {
        this.store = store;
        this.log = log;
        this.passwords = passwords;
        this.secrets = secrets;
        this.given = given;
        this.resetAsked = resetAsked;
        this.wallMillis = wallMillis;
        this.output = output;
        this.file = file;
    }

    /** Makes one attempt, and returns whether it succeeded. */
    public boolean complete() {
        try {
            if (store.state().accounts().keys().isEmpty()) {
                propose(new AccountCommand.FoundAccess(
                        Account.ADMINISTRATOR, candidate().hash(), secrets.signingKey(wallMillis.getAsLong())));
            } else if (resetAsked) {
                reset();
            }
            resetAsked = false;
            showOnce();
            return true;
        } catch (RegistryException | ExecutionException | TimeoutException | IOException e) {
            LOG.warn(
                    "administrator not set up yet, retrying: cause={}",
                    e.getCause() == null ? e.toString() : e.getCause().getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Keeps a password that already matches, and so its tokens: the setting may stay on for many starts. */
    private void reset() throws ExecutionException, TimeoutException, InterruptedException {
        Account before = store.state().accounts().user(Account.ADMINISTRATOR);
        if (before != null && before.isAdministrator() && isRight(before.passwordHash())) {
            return;
        }
        propose(new AccountCommand.PutUser(
                Account.ADMINISTRATOR, candidate().hash(), before == null ? "" : before.passwordHash()));
        if (!isStored(candidate())) {
            throw new RegistryException(ErrorCode.ILLEGAL_STATE, "another change of the password came first");
        }
        propose(new AccountCommand.BindRole(Account.ADMIN_ROLE, Account.ADMINISTRATOR));
        LOG.warn(
                "password of {} was reset by a setting; its logins have ended, but not its API tokens",
                Account.ADMINISTRATOR);
    }

    private boolean isRight(String hash) {
        Candidate ours = candidate;
        return ours != null && ours.hash().equals(hash) || !given.isEmpty() && passwords.matches(given, hash);
    }

    private Candidate candidate() {
        Candidate ours = candidate;
        if (ours == null) {
            String password = given.isEmpty() ? secrets.password() : given;
            ours = new Candidate(password, passwords.hash(password));
            candidate = ours;
        }
        return ours;
    }

    private void showOnce() throws IOException {
        Candidate ours = candidate;
        if (ours == null || shown || !isStored(ours)) {
            return;
        }
        if (given.isEmpty()) {
            String login = "administrator: log in as " + Account.ADMINISTRATOR;
            if (file == null) {
                output.accept(login + " with password " + ours.password()
                        + " (shown once; change it with PUT /nacos/v3/auth/user)");
            } else {
                AtomicFile.write(file, (ours.password() + "\n").getBytes(StandardCharsets.UTF_8));
                output.accept(login + " with the password in " + file
                        + " (delete the file when you have it; change it with PUT /nacos/v3/auth/user)");
            }
        }
        shown = true;
    }

    private boolean isStored(Candidate ours) {
        return store.state().accounts().passwordHash(Account.ADMINISTRATOR).equals(ours.hash());
    }

    private void propose(PersistentCommand command) throws ExecutionException, TimeoutException, InterruptedException {
        log.propose(command).toCompletableFuture().get(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
}

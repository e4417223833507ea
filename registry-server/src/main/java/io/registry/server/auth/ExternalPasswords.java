package io.registry.server.auth;

import io.registry.api.error.RegistryException;
import io.registry.server.auth.LoginLimits.Caller;
import io.registry.server.auth.LoginLimits.Charge;
import io.registry.server.auth.PasswordMemory.Verdict;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.persistent.PersistentStore;
import java.text.Normalizer;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Checks passwords at a {@link LoginSource}, unless its {@link PasswordMemory} has the answer. It has limits of its own,
 * so that neither a source's users nor its outage affect those of local users.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
final class ExternalPasswords {

    private static final Pattern IGNORED_IN_NAMES = Pattern.compile("[\\p{Z}\\p{C}\\p{M}]");

    /** {@code digest} identifies name and password. */
    record Request(String user, String password, String digest, String network, Credentials call) {
        @Override
        public String toString() {
            return "Request[" + user + ", ***]";
        }
    }

    private final PersistentStore store;
    private final ExternalLogins external;
    private final Consumer<Request> onRefusal;
    private final LongSupplier nanos;
    private final LoginLimits limits;
    private final SharedChecks<Verdict> checks =
            new SharedChecks<>(32, "too many logins are waiting for the directory, please try again later!");

    /** {@code onRefusal} runs when the source refuses a password for the first time. */
    ExternalPasswords(PersistentStore store, ExternalLogins external, Consumer<Request> onRefusal, LongSupplier nanos) {
        this.store = store;
        this.external = external;
        this.onRefusal = onRefusal;
        this.nanos = nanos;
        this.limits = new LoginLimits(nanos);
    }

    /**
     * Checks a password. The user may be named as the source does, or as the registry does.
     *
     * @param fresh whether to ask the source even if it has just accepted the password
     */
    Verdict check(LoginSource source, Request request, boolean fresh) {
        String login = login(source, request.user());
        Caller caller = new Caller(request.network(), fold(login));
        PasswordMemory memory = Objects.requireNonNull(source.passwords());
        Verdict before = memory.verdict(request.digest());
        Account accepted = before == null ? null : before.account();
        if (accepted != null) {
            limits.check(caller);
        }
        boolean reusable =
                accepted == null || (!fresh && exists(accepted) && memory.isStillRight(accepted, request.password()));
        // A client that sends its password with each call fares no worse in an outage than one that has logged in.
        Verdict standby = accepted != null && reusable && request.call().ofClient() ? before : null;
        Verdict verdict;
        try {
            verdict = before != null && reusable && (memory.isRecent(before) || (standby != null && isInGrace(standby)))
                    ? before
                    : checks.run(request.digest(), () -> ask(source, login, request, caller, accepted != null));
        } catch (RegistryException e) {
            if (standby == null || !canStandBy(standby)) {
                throw e;
            }
            verdict = standby;
        }
        if (verdict.account() != null) {
            limits.succeeded(caller);
        } else if (before == null) {
            onRefusal.accept(request);
        }
        return verdict;
    }

    private static String login(LoginSource source, String user) {
        String prefix = source.name() + "/";
        return user.substring(user.startsWith(prefix) ? prefix.length() : 0);
    }

    /**
     * Returns whether a check will probably ask the source, and is better late than refused. Nothing queues for a source
     * that has failed, and neither does a known client, whose last verdict stands by.
     */
    boolean shouldQueue(LoginSource source, Caller named, boolean ofClient, boolean fresh) {
        Caller caller = new Caller(named.network(), fold(login(source, named.name())));
        PasswordMemory memory = Objects.requireNonNull(source.passwords());
        Verdict last = memory.lastAccepted(caller.name());
        boolean asks = fresh || last == null || !limits.isKnown(caller) || !(ofClient || memory.isRecent(last));
        return asks && source.status().problem() == null;
    }

    private boolean isInGrace(Verdict verdict) {
        Account account = verdict.account();
        return account != null && external.isInGrace(Principal.of(account, verdict.loginEndMillis()));
    }

    private boolean canStandBy(Verdict verdict) {
        return external.nowMillis() < verdict.loginEndMillis() || isInGrace(verdict);
    }

    private boolean exists(Account account) {
        Account now = store.state().accounts().user(account.name());
        return now != null && now.passwordHash().equals(account.passwordHash());
    }

    /** A directory takes many spellings for one name; they must share its limits. */
    static String fold(String login) {
        return IGNORED_IN_NAMES
                .matcher(Normalizer.normalize(login, Normalizer.Form.NFKD))
                .replaceAll("")
                .toUpperCase(Locale.ROOT);
    }

    /** A password that was right before is no guess, so the failures of others do not keep it from the source. */
    private Verdict ask(LoginSource source, String login, Request request, Caller caller, boolean wasRight) {
        PasswordMemory memory = Objects.requireNonNull(source.passwords());
        Charge attempt = wasRight ? Charge.NONE : limits.takeAttempt(caller);
        Charge comparison = wasRight ? Charge.NONE : limits.takeComparison(caller);
        Verdict verdict;
        try {
            Account account = external.signIn(
                    source,
                    source.checkPassword(login, request.password()),
                    request.call().origin());
            attempt.refund();
            comparison.refund();
            verdict = new Verdict(
                    account,
                    "",
                    nanos.getAsLong(),
                    external.nowMillis() + external.sessionLife().toMillis());
        } catch (LoginSource.RefusedException e) {
            verdict = new Verdict(null, String.valueOf(e.getMessage()), nanos.getAsLong(), 0);
        } catch (RegistryException e) {
            comparison.refund();
            // An outage costs no attempt, unless it reveals that this is not the remembered password.
            Verdict last = memory.lastAccepted(caller.name());
            if (last == null || (!memory.isRecent(last) && !canStandBy(last))) {
                attempt.refund();
            }
            throw e;
        }
        memory.remember(request.digest(), caller.name(), verdict);
        return verdict;
    }
}

package io.registry.server.auth;

import io.registry.api.error.RegistryException;
import io.registry.server.auth.LoginLimits.Caller;
import io.registry.server.auth.LoginLimits.Charge;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.persistent.PersistentStore;
import java.text.Normalizer;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks passwords at a {@link LoginSource}, and remembers the verdicts briefly. It has limits of its own, so that
 * neither a source's users nor its outage affect those of local users.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
final class ExternalPasswords {

    private static final Duration ACCEPTED_FOR = Duration.ofMinutes(1);

    /** Longer than the limits take to return an attempt, so a process that repeats a wrong password locks nobody out. */
    private static final Duration REFUSED_FOR = Duration.ofSeconds(10);

    private static final Pattern IGNORED_IN_NAMES = Pattern.compile("[\\p{Z}\\p{C}\\p{M}]");

    /** Has the account if the password is right, and else the reason. A login made with it would end at {@code loginEndMillis}. */
    record Verdict(@Nullable Account account, String reason, long endNanos, long loginEndMillis) {}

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
    private final VerifiedCache<String, Verdict> verdicts = new VerifiedCache<>(8_192);
    private final VerifiedCache<String, Verdict> lastAccepted = new VerifiedCache<>(8_192);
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
        String prefix = source.name() + "/";
        String login = request.user().substring(request.user().startsWith(prefix) ? prefix.length() : 0);
        Caller caller = new Caller(request.network(), fold(login));
        Verdict before = verdicts.get(request.digest());
        Account accepted = before == null ? null : before.account();
        if (accepted != null) {
            limits.check(caller);
        }
        boolean reusable = accepted == null || (!fresh && exists(accepted));
        // A client that sends its password with each call fares no worse in an outage than one that has logged in.
        Verdict standby = accepted != null && reusable && request.call().ofClient() ? before : null;
        Verdict verdict;
        try {
            verdict = before != null
                            && reusable
                            && (nanos.getAsLong() - before.endNanos() < 0 || (standby != null && isInGrace(standby)))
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
                    nanos.getAsLong() + ACCEPTED_FOR.toNanos(),
                    external.nowMillis() + external.sessionLife().toMillis());
            lastAccepted.put(caller.name(), verdict);
        } catch (LoginSource.RefusedException e) {
            verdict = new Verdict(null, String.valueOf(e.getMessage()), nanos.getAsLong() + REFUSED_FOR.toNanos(), 0);
        } catch (RegistryException e) {
            comparison.refund();
            // An outage costs no attempt, unless it reveals that this is not the remembered password.
            Verdict last = lastAccepted.get(caller.name());
            if (last == null || (nanos.getAsLong() - last.endNanos() >= 0 && !canStandBy(last))) {
                attempt.refund();
            }
            throw e;
        }
        verdicts.put(request.digest(), verdict);
        return verdict;
    }
}

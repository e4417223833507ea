package io.registry.server.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.LoginLimits.Caller;
import io.registry.server.auth.LoginLimits.Charge;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.persistent.PersistentStore;
import java.util.HexFormat;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates callers by token or password. A wrong password and an unknown user get the same error at the same cost.
 * A password that no local user has goes to the {@link LoginSource} that takes passwords, if there is one.
 *
 * <p>A verified password needs no comparison, but it is subject to the {@link LoginLimits}: otherwise a blocked caller
 * could go on guessing, and tell the right password by its response.
 *
 * <p>Repeating one wrong password, as a misconfigured process does, costs a single attempt.
 *
 * <p><b>Threading</b>: see {@link Authenticator}.
 */
public final class Logins implements Authenticator {

    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);

    /** Nacos's error for an unknown caller. */
    public static final String UNKNOWN = "user not found!";

    /** The error for missing credentials. */
    public static final String NO_LOGIN = UNKNOWN + " This needs a login (expected: a token of POST"
            + " /nacos/v3/auth/user/login, or a user name and a password, as curl -u sends them)";

    /** The error for a wrong user name or password. It does not reveal which. Clients match its beginning. */
    public static final String WRONG_LOGIN = UNKNOWN + " Wrong user name or password"
            + " (expected: a user that the administrator has made; a client needs none where no login is asked for)";

    private static final int CACHED_MAX = 16_384;
    private static final int NAME_MAX = 256;
    private static final int SALT_BYTES = 16;

    /** A comparison is repeated if the user was loaded, created or changed while it ran. */
    private static final int ROUNDS_MAX = 3;

    /** A well-formed hash of no password, so that checking an unknown user costs the usual time. */
    private static final String DUMMY_HASH = "$2a$10$" + ".".repeat(53);

    private final PersistentStore store;
    private final Passwords passwords;
    private final Tokens tokens;
    private final String salt;

    private final LoginLimits limits;
    private final ExternalLogins external;
    private final ExternalPasswords externalPasswords;

    /** Maps the salted digest of a name and password to the stored hash that they matched. */
    private final Cache<String, String> verified =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    /** Maps the same digest to the stored hash that they did not match. */
    private final Cache<String, String> rejected =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    /** Maps a network and digest that have used an attempt to the stored hash of that time. */
    private final Cache<String, String> charged =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    /** The pairs of network and user whose failure has been logged. */
    private final Cache<String, Boolean> loggedFailures =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    private final SharedChecks<Boolean> checks =
            new SharedChecks<>(64, "too many logins are in progress, please try again later!");

    public Logins(
            PersistentStore store,
            Passwords passwords,
            Tokens tokens,
            ExternalLogins external,
            Secrets secrets,
            LongSupplier nanos) {
        this.store = store;
        this.passwords = passwords;
        this.tokens = tokens;
        this.salt = HexFormat.of().formatHex(secrets.bytes(SALT_BYTES));
        this.limits = new LoginLimits(nanos);
        this.external = external;
        this.externalPasswords = new ExternalPasswords(store, external, this::spendComparison, nanos);
    }

    /**
     * Fails with {@code NOT_READY} until the first administrator is stored. Every caller would look unknown before that,
     * which clients take as final.
     */
    public void requireAccounts() {
        if (store.state().accounts().keys().isEmpty()) {
            throw new RegistryException(
                    ErrorCode.NOT_READY,
                    "the administrator is not set up yet, please try again later! The server's log has the cause.");
        }
    }

    @Override
    public Identity identify(Credentials credentials) {
        String token = credentials.token();
        if (token != null) {
            return external.check(token, tokens, credentials);
        }
        String user = credentials.user();
        String password = credentials.password();
        if (user == null || password == null) {
            return Identity.unknown(NO_LOGIN);
        }
        Identity byToken = tokens.checkAsPassword(user, password);
        if (byToken != null) {
            return byToken;
        }
        Account account = account(user, password, credentials, false);
        return account == null ? Identity.unknown(WRONG_LOGIN) : Identity.of(Principal.user(account.name()));
    }

    /**
     * Returns the user with this name and password, or null. A source is asked anew, so the roles are current.
     *
     * @throws RegistryException {@code OVER_LIMIT} after too many failures, {@code OVERLOADED} if too many checks are
     *     in progress, {@code NOT_READY} if the source cannot be asked
     */
    public @Nullable Account account(String user, String password, String address) {
        return account(user, password, new Credentials(null, user, password, address), true);
    }

    @Override
    public Delay delayOf(Credentials credentials) {
        return delayOf(credentials, false);
    }

    /**
     * Only the form of the password plays a part, or a right one could be told by its passing the queue.
     *
     * @param fresh whether it is for {@link #account}
     */
    public Delay delayOf(Credentials call, boolean fresh) {
        String user = call.user();
        String password = call.password();
        if (user == null || password == null || ApiTokens.hasForm(password)) {
            return Delay.NONE;
        }
        Caller caller = new Caller(CallerNetworks.of(call.address()), truncate(user));
        LoginSource source = user.length() > NAME_MAX ? null : external.passwordSource();
        if (source == null || present(user) != null) {
            return limits.isKnown(caller) ? Delay.NONE : Delay.COMPARISON;
        }
        return externalPasswords.shouldQueue(source, caller, call.ofClient(), fresh) ? Delay.SOURCE : Delay.NONE;
    }

    private @Nullable Account account(String user, String password, Credentials call, boolean fresh) {
        String address = call.address();
        Caller caller = new Caller(CallerNetworks.of(address), truncate(user));
        String digest = HexFormat.of().formatHex(Digests.sha256(salt, user, password));
        LoginSource source = user.length() > NAME_MAX ? null : external.passwordSource();
        Account account = source == null || present(user) != null ? find(user, password, caller, digest) : null;
        String reason = "";
        if (account == null && source != null) {
            ExternalPasswords.Request request =
                    new ExternalPasswords.Request(user, password, digest, caller.network(), call);
            PasswordMemory.Verdict verdict = externalPasswords.check(source, request, fresh);
            account = verdict.account();
            reason = " " + source.name() + "=" + verdict.reason();
        }
        if (account == null) {
            logFailure(user, address, caller, reason);
        }
        return account;
    }

    /** Makes a refusal by the source take as long as if the name were also a local user's. */
    private void spendComparison(ExternalPasswords.Request request) {
        if (present(request.user()) == null) {
            checks.run(request.digest(), () -> passwords.matches(request.password(), DUMMY_HASH));
        }
    }

    /** Logs once per user and network, because a misconfigured application retries forever. */
    private void logFailure(String user, String address, Caller caller, String reason) {
        if (loggedFailures.getIfPresent(caller.both()) == null) {
            loggedFailures.put(caller.both(), true);
            LOG.warn(
                    "login refused, wrong user name or password: user={} address={}{}",
                    UntrustedText.sanitize(ApiTokens.masked(user)),
                    address,
                    reason);
        }
    }

    private static String truncate(String user) {
        return user.length() > NAME_MAX ? user.substring(0, NAME_MAX) : user;
    }

    private @Nullable Account find(String user, String password, Caller caller, String digest) {
        for (int round = 0; round < ROUNDS_MAX && isUndecided(user, digest); round++) {
            // Another thread may have just finished the same check.
            checks.run(digest, () -> verified(user, digest) != null || compare(user, password, caller, digest));
        }
        Account account = verified(user, digest);
        if (account != null) {
            limits.check(caller);
            limits.succeeded(caller);
        }
        return account;
    }

    /** Returns whether the digest has yet to be compared with the user's current password. */
    private boolean isUndecided(String user, String digest) {
        return verified(user, digest) == null && !hash(present(user)).equals(rejected.getIfPresent(digest));
    }

    private static String hash(@Nullable Account account) {
        return account == null ? DUMMY_HASH : account.passwordHash();
    }

    private @Nullable Account present(String user) {
        Account account =
                user.length() > NAME_MAX ? null : store.state().accounts().user(user);
        return account == null || account.external() != null ? null : account;
    }

    /** Returns the account if the digest was verified against its current password. */
    private @Nullable Account verified(String user, String digest) {
        Account now = present(user);
        return now != null && now.passwordHash().equals(verified.getIfPresent(digest)) ? now : null;
    }

    /**
     * Checks a password and caches the result. A refused comparison costs no attempt, unless the user has a verified
     * password: then the caller has learned that this one is not it.
     */
    private boolean compare(String user, String password, Caller caller, String digest) {
        Account account = present(user);
        String hash = hash(account);
        String guess = caller.network() + " " + digest;
        boolean paid = hash.equals(charged.getIfPresent(guess));
        Charge attempt = paid ? Charge.NONE : limits.takeAttempt(caller);
        charged.put(guess, hash);

        Charge comparison = limits.takeComparison(caller);
        boolean wrong = false;
        try {
            wrong = !passwords.matches(password, hash) || account == null;
        } catch (RegistryException refused) {
            if (!paid && !verified.asMap().containsValue(hash)) {
                charged.invalidate(guess);
                attempt.refund();
            }
            throw refused;
        } finally {
            if (!wrong) {
                comparison.refund();
            }
        }
        if (wrong) {
            rejected.put(digest, hash);
        } else {
            attempt.refund();
            limits.succeeded(caller);
            verified.put(digest, hash);
        }
        return !wrong;
    }
}

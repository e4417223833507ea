package io.registry.server.auth;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.persistent.Account;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates callers by token or password. A wrong password and an unknown user get the same error at the same cost.
 * Failed logins are rate-limited by network and by user name.
 *
 * <p>A verified password needs no comparison, but it is subject to the limits: otherwise a blocked caller could go on
 * guessing, and tell the right password by its response.
 *
 * <p>Two rules keep the failures of others from locking a user out. A user has a separate, generous limit for each
 * network they have logged in from. Repeating one wrong password, as a misconfigured process does, costs a single
 * attempt.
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

    /** The error for a wrong user name or password. It does not reveal which. */
    public static final String WRONG_LOGIN = UNKNOWN + " No user of this registry has this name and password"
            + " (expected: one that its administrator has made; a client needs none where no login is asked for)";

    private static final int CACHED_MAX = 8_192;
    private static final int NAME_MAX = 256;
    private static final int SALT_BYTES = 16;

    /** Limits the callers that wait for another caller's check; each holds an HTTP thread. */
    private static final int WAITING_MAX = 64;

    /** A comparison is repeated if the user was loaded, created or changed while it ran. */
    private static final int ROUNDS_MAX = 3;

    /** A well-formed hash of no password, so that checking an unknown user costs the usual time. */
    private static final String DUMMY_HASH = "$2a$10$" + ".".repeat(53);

    private final PersistentStore store;
    private final Passwords passwords;
    private final Tokens tokens;
    private final String salt;

    /** The tightest limit. An attacker on one network reaches it before exhausting the user's limit. */
    private final LoginRateLimiter byBoth;

    private final LoginRateLimiter byAddress;
    private final LoginRateLimiter byName;

    /** Replaces the other limits for a user on a network they have logged in from. */
    private final LoginRateLimiter byKnown;

    /** Limits the comparisons on such a network. Beyond it, only a verified password is accepted. */
    private final LoginRateLimiter comparisons;

    /** Maps the salted digest of a name and password to the stored hash that they matched. */
    private final VerifiedCache<String, String> verified = new VerifiedCache<>(CACHED_MAX);

    /** Maps the same digest to the stored hash that they did not match. */
    private final VerifiedCache<String, String> rejected = new VerifiedCache<>(CACHED_MAX);

    /** Maps a network and digest that have used an attempt to the stored hash of that time. */
    private final VerifiedCache<String, String> charged = new VerifiedCache<>(CACHED_MAX);

    /** The pairs of network and user with a successful login. */
    private final VerifiedCache<String, Boolean> known = new VerifiedCache<>(CACHED_MAX);

    /** The pairs of network and user whose failure has been logged. */
    private final VerifiedCache<String, Boolean> loggedFailures = new VerifiedCache<>(CACHED_MAX);

    /** Running password checks, by digest. */
    private final ConcurrentMap<String, CompletableFuture<@Nullable Void>> inProgress = new ConcurrentHashMap<>();

    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    public Logins(PersistentStore store, Passwords passwords, Tokens tokens, Secrets secrets, LongSupplier nanos) {
        this.store = store;
        this.passwords = passwords;
        this.tokens = tokens;
        this.salt = HexFormat.of().formatHex(secrets.bytes(SALT_BYTES));
        this.byBoth = new LoginRateLimiter(10_000, 10, Duration.ofSeconds(6), nanos);
        this.byAddress = new LoginRateLimiter(10_000, 50, Duration.ofSeconds(1), nanos);
        this.byName = new LoginRateLimiter(10_000, 100, Duration.ofSeconds(1), nanos);
        this.byKnown = new LoginRateLimiter(10_000, 1_000, Duration.ofSeconds(1), nanos);
        this.comparisons = new LoginRateLimiter(10_000, 10, Duration.ofSeconds(6), nanos);
    }

    @Override
    public Identity identify(Credentials credentials) {
        String token = credentials.token();
        if (token != null) {
            return tokens.check(token);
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
        Account account = account(user, password, credentials.address());
        return account == null ? Identity.unknown(WRONG_LOGIN) : Identity.of(Principal.user(account.name()));
    }

    /**
     * Returns the user with this name and password, or null.
     *
     * @throws RegistryException {@code OVER_LIMIT} after too many failures, {@code OVERLOADED} if too many checks are
     *     in progress
     */
    public @Nullable Account account(String user, String password, String address) {
        Source source = new Source(CallerNetworks.of(address), truncate(user));
        Account account = find(user, password, source);
        if (account == null) {
            logFailure(user, address, source);
        }
        return account;
    }

    /** Logs once per user and network, because a misconfigured application retries forever. */
    private void logFailure(String user, String address, Source source) {
        if (loggedFailures.get(source.both()) == null) {
            loggedFailures.put(source.both(), true);
            LOG.warn(
                    "login refused, unknown user or wrong password: user={} address={}",
                    UntrustedText.sanitize(user),
                    address);
        }
    }

    private static String truncate(String user) {
        return user.length() > NAME_MAX ? user.substring(0, NAME_MAX) : user;
    }

    private @Nullable Account find(String user, String password, Source source) {
        String digest = HexFormat.of().formatHex(Digests.sha256(salt, user, password));
        for (int round = 0; round < ROUNDS_MAX && isUndecided(user, digest); round++) {
            compareOnce(user, password, source, digest);
        }
        Account account = verified(user, digest);
        if (account != null) {
            limits(source).forEach(Limit::check);
            known.put(source.both(), true);
        }
        return account;
    }

    /** Returns whether the digest has yet to be compared with the user's current password. */
    private boolean isUndecided(String user, String digest) {
        return verified(user, digest) == null && !hash(present(user)).equals(rejected.get(digest));
    }

    /** The processes of an application send the same credentials at once; they share one comparison. */
    private void compareOnce(String user, String password, Source source, String digest) {
        CompletableFuture<@Nullable Void> mine = new CompletableFuture<>();
        CompletableFuture<@Nullable Void> others = inProgress.putIfAbsent(digest, mine);
        if (others != null) {
            await(others);
            return;
        }
        try {
            // Another thread may have just finished the same check.
            if (verified(user, digest) == null) {
                compare(user, password, source, digest);
            }
        } catch (RuntimeException | Error e) {
            mine.completeExceptionally(e);
            throw e;
        } finally {
            // Removed first, or a woken caller who must compare again could find this check, and spend its rounds.
            inProgress.remove(digest);
            mine.complete(null);
        }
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
        return now != null && now.passwordHash().equals(verified.get(digest)) ? now : null;
    }

    private void await(CompletableFuture<@Nullable Void> others) {
        if (!waiting.tryAcquire()) {
            throw new RegistryException(
                    ErrorCode.OVERLOADED, "too many logins are in progress, please try again later!");
        }
        try {
            others.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RegistryException refused ? refused : e;
        } finally {
            waiting.release();
        }
    }

    /**
     * Checks a password and caches the result. Only the right password gets its attempts back: a caller whose
     * comparison is refused has still learned that the password is not the verified one.
     */
    private void compare(String user, String password, Source source, String digest) {
        Account account = present(user);
        String hash = hash(account);
        String guess = source.network() + " " + digest;
        List<Limit> attempts = hash.equals(charged.get(guess)) ? List.of() : limits(source);
        take(attempts);
        charged.put(guess, hash);

        List<Limit> comparison = isKnown(source) ? List.of(new Limit(comparisons, source.both())) : List.of();
        take(comparison);
        boolean wrong = false;
        try {
            wrong = !passwords.matches(password, hash) || account == null;
        } finally {
            if (!wrong) {
                comparison.forEach(Limit::giveBack);
            }
        }
        if (wrong) {
            rejected.put(digest, hash);
        } else {
            attempts.forEach(Limit::giveBack);
            known.put(source.both(), true);
            verified.put(digest, hash);
        }
    }

    private boolean isKnown(Source source) {
        return known.get(source.both()) != null;
    }

    private List<Limit> limits(Source source) {
        // The address comes first, so a blocked network cannot use up a user's attempts.
        return isKnown(source)
                ? List.of(new Limit(byKnown, source.both()))
                : List.of(
                        new Limit(byAddress, source.network()),
                        new Limit(byBoth, source.both()),
                        new Limit(byName, source.name()));
    }

    /** Takes an attempt from each limit, or throws and takes none. */
    private static void take(List<Limit> limits) {
        for (int i = 0; i < limits.size(); i++) {
            long wait = limits.get(i).take();
            if (wait > 0) {
                limits.subList(0, i).forEach(Limit::giveBack);
                throw overLimit(wait);
            }
        }
    }

    private static RegistryException overLimit(long waitNanos) {
        return new RegistryException(
                ErrorCode.OVER_LIMIT,
                "too many failed logins, try again in " + (TimeUnit.NANOSECONDS.toSeconds(waitNanos) + 1) + " s");
    }

    /** Where a login comes from, and the user that it names. */
    private record Source(String network, String name) {
        String both() {
            return network + " " + name;
        }
    }

    /** One bucket of a limiter. */
    private record Limit(LoginRateLimiter limiter, String bucket) {
        long take() {
            return limiter.take(bucket);
        }

        void giveBack() {
            limiter.giveBack(bucket);
        }

        /** Throws if no attempt is left; takes none. */
        void check() {
            long wait = limiter.waitNanos(bucket);
            if (wait > 0) {
                throw overLimit(wait);
            }
        }
    }
}

package io.registry.server.auth;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.LogSanitizer;
import io.registry.server.core.persistent.Account;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.ArrayList;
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
 * Knows callers by their tokens or passwords. A wrong password and an unknown name have one answer and one cost. Who fails
 * too often has to wait, by place and by name. Nobody who works here is locked out by the failures of others: who has proved
 * a password lately does not wait; a user has attempts of their own at each place from which they have logged in; and who
 * says the same wrong password again and again, as a process does that was given one, uses up one attempt for all.
 *
 * <p><b>Threading</b>: as {@link Authenticator} says.
 */
public final class Logins implements Authenticator {

    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);

    /** What is said of whoever is not known, whatever the reason. */
    public static final String UNKNOWN = "user not found!";

    /** What someone is told who has to log in and gives nothing. */
    public static final String NO_LOGIN = UNKNOWN + " This needs a login (expected: a token of POST"
            + " /nacos/v3/auth/user/login, or a user name and a password, as curl -u sends them)";

    /** What someone is told whose user name or password is wrong; which of them, nobody is told. */
    public static final String WRONG_LOGIN = UNKNOWN + " No user of this registry has this name and password"
            + " (expected: one that its administrator has made; a client needs none where no login is asked for)";

    private static final int REMEMBERED_MAX = 8_192;
    private static final int NAME_MAX = 256;
    private static final int SALT_BYTES = 16;

    /** So many may wait for what others have compared; each has a thread of the HTTP port meanwhile. */
    private static final int WAITING_MAX = 64;

    /** A hash in the form of all others, of no password: comparing with it costs the same. */
    private static final String NOBODY = "$2a$10$" + ".".repeat(53);

    private final PersistentStore store;
    private final Passwords passwords;
    private final Tokens tokens;
    private final String salt;

    /** Who guesses from one place meets this bound first, so that it is not the user who is locked out by it. */
    private final LoginRateLimiter byBoth;

    private final LoginRateLimiter byAddress;
    private final LoginRateLimiter byName;

    /** Of users where they have logged in before, in the place of the others. */
    private final LoginRateLimiter byKnown;

    /** The hash that a password was found to have, by what only that name and password give. */
    private final VerifiedCache<String, String> proved = new VerifiedCache<>(REMEMBERED_MAX);

    /** The hash that a password was found not to have, by the same. */
    private final VerifiedCache<String, String> refuted = new VerifiedCache<>(REMEMBERED_MAX);

    /** From where users have logged in: a place and a name, and anything. */
    private final VerifiedCache<String, Boolean> known = new VerifiedCache<>(REMEMBERED_MAX);

    /** Who was refused already, by place and name, and anything. */
    private final VerifiedCache<String, Boolean> complained = new VerifiedCache<>(REMEMBERED_MAX);

    /** Comparisons that are under way, by the same. */
    private final ConcurrentMap<String, CompletableFuture<@Nullable Void>> underWay = new ConcurrentHashMap<>();

    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    /** Makes the logins of a node. */
    public Logins(PersistentStore store, Passwords passwords, Tokens tokens, Secrets secrets, LongSupplier nanos) {
        this.store = store;
        this.passwords = passwords;
        this.tokens = tokens;
        this.salt = HexFormat.of().formatHex(secrets.bytes(SALT_BYTES));
        this.byBoth = new LoginRateLimiter(10_000, 10, Duration.ofSeconds(6), nanos);
        this.byAddress = new LoginRateLimiter(10_000, 50, Duration.ofSeconds(1), nanos);
        this.byName = new LoginRateLimiter(10_000, 100, Duration.ofSeconds(1), nanos);
        this.byKnown = new LoginRateLimiter(10_000, 10, Duration.ofSeconds(6), nanos);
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
        Account account = account(user, password, credentials.address());
        return account == null ? Identity.unknown(WRONG_LOGIN) : Identity.of(Principal.user(account.name()));
    }

    /**
     * Returns the user that a password belongs to, or null.
     *
     * @param address where the caller is
     * @throws RegistryException {@code OVER_LIMIT} where too many attempts have failed, {@code OVERLOADED} where too many
     *     are under way
     */
    public @Nullable Account account(String user, String password, String address) {
        Account account = find(user, password, address);
        if (account == null) {
            complain(user, address);
        }
        return account;
    }

    /** An application that was given a wrong password tries for ever, from each of its processes: one line for each is enough. */
    private void complain(String user, String address) {
        String both = CallerNetworks.of(address) + " " + brief(user);
        if (complained.get(both) == null) {
            complained.put(both, true);
            LOG.warn(
                    "login refused, unknown user or wrong password: user={} address={}",
                    LogSanitizer.shown(user),
                    address);
        }
    }

    private static String brief(String user) {
        return user.length() > NAME_MAX ? user.substring(0, NAME_MAX) : user;
    }

    private @Nullable Account find(String user, String password, String address) {
        String proof = HexFormat.of().formatHex(Digests.sha256(salt, user, password));
        Account before = proved(user, proof);
        if (before != null || hash(present(user)).equals(refuted.get(proof))) {
            return before;
        }
        CompletableFuture<@Nullable Void> mine = new CompletableFuture<>();
        CompletableFuture<@Nullable Void> others = underWay.putIfAbsent(proof, mine);
        if (others != null) {
            // Many who say the same at once, as all processes of an application do, have it compared once.
            await(others);
            return proved(user, proof);
        }
        try {
            // Somebody else may have just been through with it.
            if (proved(user, proof) == null) {
                compare(user, password, address, proof);
            }
            mine.complete(null);
            return proved(user, proof);
        } catch (RuntimeException | Error e) {
            mine.completeExceptionally(e);
            throw e;
        } finally {
            underWay.remove(proof);
        }
    }

    private static String hash(@Nullable Account account) {
        return account == null ? NOBODY : account.passwordHash();
    }

    private @Nullable Account present(String user) {
        return user.length() > NAME_MAX ? null : store.state().accounts().user(user);
    }

    /** Returns a user as they are now, where this is the proof of their present password: it may be another one meanwhile. */
    private @Nullable Account proved(String user, String proof) {
        Account now = present(user);
        return now != null && now.passwordHash().equals(proved.get(proof)) ? now : null;
    }

    private void await(CompletableFuture<@Nullable Void> others) {
        if (!waiting.tryAcquire()) {
            throw new RegistryException(ErrorCode.OVERLOADED, "too many logins are under way, please try again later!");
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
     * Compares a password, and remembers where it is right. Takes an attempt of each kind, and gives all of them back but
     * where it is wrong.
     */
    private void compare(String user, String password, String address, String proof) {
        Account account = present(user);
        String hash = hash(account);
        String name = brief(user);
        String place = CallerNetworks.of(address);
        String both = place + " " + name;
        List<Runnable> taken = new ArrayList<>();
        boolean wrong = false;
        try {
            if (known.get(both) != null) {
                taken.add(take(byKnown, both));
            } else {
                // The address first: who has none left there takes none of anybody's name.
                taken.add(take(byAddress, place));
                taken.add(take(byBoth, both));
                taken.add(take(byName, name));
            }
            boolean right = passwords.matches(password, hash);
            if (right && account != null) {
                proved.put(proof, hash);
                known.put(both, true);
            } else {
                refuted.put(proof, hash);
                wrong = true;
            }
        } finally {
            if (!wrong) {
                taken.forEach(Runnable::run);
            }
        }
    }

    /** Takes an attempt; returns what gives it back. */
    private static Runnable take(LoginRateLimiter attempts, String who) {
        long wait = attempts.take(who);
        if (wait > 0) {
            throw new RegistryException(
                    ErrorCode.OVER_LIMIT,
                    "too many failed logins, try again in " + (TimeUnit.NANOSECONDS.toSeconds(wait) + 1) + " s");
        }
        return () -> attempts.giveBack(who);
    }
}

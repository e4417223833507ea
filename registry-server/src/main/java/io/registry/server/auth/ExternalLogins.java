package io.registry.server.auth;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.Authenticator.Identity;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.persistent.PersistentStore;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns what the {@link LoginSource}s confirm into callers. A login stores the user with the roles of their groups. A
 * bearer token stores nothing and carries its own roles, so it needs no leader, and an old one cannot bring a role back.
 *
 * <p><b>Threading</b>: thread-safe. Sources are added before the ports open.
 */
public final class ExternalLogins {

    private static final Duration STORE_MAX = Duration.ofSeconds(10);
    private static final int CACHED_CHARS_MAX = 4 << 20;

    /** A token is looked up by the end of its signature, because hashing all of it would slow every call. */
    private static final int KEY_CHARS = 24;

    /** The caller's name depends on the stored users, so {@code identity} holds only while {@code accounts} are current. */
    private record Verified(
            String token, LoginSource.Bearer bearer, WeakReference<Accounts> accounts, Identity identity) {}

    private final PersistentStore store;
    private final ExternalUsers users;
    private final Supplier<CompletionStage<?>> catchUp;
    private final BooleanSupplier starting;
    private final GroupRoles groupRoles;
    private final Duration sessionLife;
    private final List<LoginSource> sources = new CopyOnWriteArrayList<>();
    private final VerifiedCache<String, Verified> verified =
            new VerifiedCache<>(CACHED_CHARS_MAX, each -> each.token().length());

    private volatile @Nullable LoginSource passwordSource;
    private volatile @Nullable LoginSource tokenSource;

    /** {@code catchUp} is {@link ClusterCatchUp#run}. */
    public ExternalLogins(
            PersistentStore store,
            ExternalUsers users,
            Supplier<CompletionStage<?>> catchUp,
            BooleanSupplier starting,
            GroupRoles groupRoles,
            Duration sessionLife) {
        this.store = store;
        this.users = users;
        this.catchUp = catchUp;
        this.starting = starting;
        this.groupRoles = groupRoles;
        this.sessionLife = sessionLife;
    }

    /** Adds a source. At most one takes passwords, and one tokens. */
    public void add(LoginSource source) {
        if ((source.takesPasswords() && passwordSource != null) || (source.takesTokens() && tokenSource != null)) {
            throw new IllegalStateException("another source takes the credentials of " + source.name());
        }
        sources.add(source);
        if (source.takesPasswords()) {
            passwordSource = source;
        }
        if (source.takesTokens()) {
            tokenSource = source;
        }
    }

    public List<LoginSource.Status> statuses() {
        return sources.stream().map(LoginSource::status).toList();
    }

    public GroupRoles groupRoles() {
        return groupRoles;
    }

    /** Returns how long a login lasts. It is short, because no source reports that it has disabled a user. */
    public Duration sessionLife() {
        return sessionLife;
    }

    /** Returns none during the start: local users look unknown then, and their passwords must not leave. */
    @Nullable
    LoginSource passwordSource() {
        return starting.getAsBoolean() ? null : passwordSource;
    }

    /**
     * Stores a user whom a source has confirmed. Blocks if the user is new or their roles have changed.
     *
     * @throws RegistryException {@code NOT_READY} if that cannot be stored now
     */
    public Account signIn(LoginSource source, LoginSource.User user) {
        Account before = store.state().accounts().external(source.name(), user.id());
        try {
            return users.signIn(source.name(), user.id(), user.login(), groupRoles.of(user))
                    .thenCompose(account -> account.equals(before)
                            ? CompletableFuture.completedFuture(account)
                            : catchUp.get().thenApply(done -> account))
                    .toCompletableFuture()
                    .get(STORE_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RegistryException refusal) {
                throw notStored(refusal.getMessage());
            }
            throw new IllegalStateException("storing an external user failed", e);
        } catch (TimeoutException e) {
            throw notStored("no commit within " + STORE_MAX.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw notStored("the server is stopping");
        }
    }

    private static RegistryException notStored(String cause) {
        return new RegistryException(ErrorCode.NOT_READY, "the user cannot be stored: " + cause);
    }

    /** Identifies the bearer of a token of this registry or of a source. The latter is verified once. */
    // Accounts are immutable, so comparing references detects a change.
    @SuppressWarnings("ReferenceEquality")
    Identity check(String token, Tokens own, boolean mayBlock) {
        LoginSource source = tokenSource;
        if (source == null) {
            return own.check(token);
        }
        Verified before = verified.get(key(token));
        if (before != null
                && before.token().equals(token)
                && before.bearer().valid().getAsBoolean()) {
            return before.accounts().get() == store.state().accounts()
                    ? before.identity()
                    : remember(source, token, before.bearer());
        }
        Identity identity = own.check(token);
        if (identity.problem() == null) {
            return identity;
        }
        try {
            LoginSource.Bearer bearer = source.checkToken(token, mayBlock);
            return bearer == null ? identity : remember(source, token, bearer);
        } catch (LoginSource.RefusedException e) {
            return Identity.unknown("token invalid! " + e.getMessage());
        }
    }

    private Identity remember(LoginSource source, String token, LoginSource.Bearer bearer) {
        Accounts accounts = store.state().accounts();
        LoginSource.User user = bearer.user();
        String name = users.nameOf(source.name(), user.id(), user.login());
        Identity identity = Identity.of(Principal.user(name).withRoles(groupRoles.of(user), bearer.endMillis()));
        verified.put(key(token), new Verified(token, bearer, new WeakReference<>(accounts), identity));
        return identity;
    }

    private static String key(String token) {
        return token.substring(Math.max(0, token.length() - KEY_CHARS));
    }
}

package io.registry.server.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.Authenticator.Identity;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentStore;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns what the {@link LoginSource}s confirm into callers. A login stores the user with the roles of their groups. A
 * bearer token stores nothing and carries its own roles, so it needs no leader, and an old one cannot bring a role back.
 *
 * <p>The time of an administrator's login is stored at most once in a tenth of the session life, so the role of their
 * API tokens can end that much early.
 *
 * <p><b>Threading</b>: thread-safe. Sources are added before the ports open.
 */
public final class ExternalLogins implements SourceRules {

    private static final Logger LOG = LoggerFactory.getLogger(ExternalLogins.class);

    static final String REVOKED = "token invalid! The user of this JWT has been deleted since it was issued";

    private static final Duration CONFIRM_MAX = Duration.ofSeconds(1);

    private static final Duration STORE_MAX = Duration.ofSeconds(10);
    private static final int CACHED_CHARS_MAX = 8 << 20;

    /** A token is looked up by the end of its signature, because hashing all of it would slow every call. */
    private static final int KEY_CHARS = 24;

    /** The caller's name depends on the stored users, so {@code identity} holds only while {@code accounts} are current. */
    private record Verified(
            String token, LoginSource.Bearer bearer, WeakReference<Accounts> accounts, Identity identity) {}

    /** The bearer of a JWT, with the name that it has here. */
    record Subject(
            String id, String alias, String sub, String login, String name, Set<String> roles, long issuedMillis) {

        List<String> ids() {
            return Stream.of(id, alias, sub)
                    .filter(each -> !each.isEmpty())
                    .distinct()
                    .toList();
        }
    }

    private final PersistentStore store;
    private final ExternalUsers users;
    private final Supplier<CompletionStage<?>> catchUp;
    private final BooleanSupplier starting;
    private final GroupRoles groupRoles;
    private final Duration sessionLife;
    private final Function<LoginSource, SourceWatch> newWatch;
    private final LongSupplier wallMillis;
    private final Consumer<? super RegistryEvent> audit;
    private final List<SourceWatch> watches = new CopyOnWriteArrayList<>();

    /** Who has lately sent a JWT to this member, by id. */
    private final Cache<String, Subject> subjects =
            CacheBuilder.newBuilder().maximumSize(16_384).build();

    private final Cache<String, Verified> verified = CacheBuilder.newBuilder()
            .maximumWeight(CACHED_CHARS_MAX)
            .weigher((String key, Verified each) -> each.token().length())
            .build();

    private volatile @Nullable LoginSource passwordSource;
    private volatile @Nullable LoginSource tokenSource;

    /** {@code catchUp} is {@link ClusterCatchUp#run}. */
    public ExternalLogins(
            PersistentStore store,
            ExternalUsers users,
            Supplier<CompletionStage<?>> catchUp,
            BooleanSupplier starting,
            GroupRoles groupRoles,
            Duration sessionLife,
            Function<LoginSource, SourceWatch> newWatch,
            LongSupplier wallMillis,
            Consumer<? super RegistryEvent> audit) {
        this.store = store;
        this.users = users;
        this.catchUp = catchUp;
        this.starting = starting;
        this.groupRoles = groupRoles;
        this.sessionLife = sessionLife;
        this.newWatch = newWatch;
        this.wallMillis = wallMillis;
        this.audit = audit;
    }

    /** Adds a source. At most one takes passwords, and one tokens. */
    public void add(LoginSource source) {
        if ((source.takesPasswords() && passwordSource != null) || (source.takesTokens() && tokenSource != null)) {
            throw new IllegalStateException("another source takes the credentials of " + source.name());
        }
        watches.add(newWatch.apply(source));
        if (source.takesPasswords()) {
            passwordSource = source;
        }
        if (source.takesTokens()) {
            tokenSource = source;
        }
    }

    public List<LoginSource.Status> statuses() {
        return watches.stream().map(watch -> watch.source().status()).toList();
    }

    public List<SourceWatch> watches() {
        return List.copyOf(watches);
    }

    Stream<Subject> subjects() {
        return subjects.asMap().values().stream();
    }

    /** Returns the name under which a bearer was seen, unless somebody else has signed in under it since. */
    String nameOf(Subject seen) {
        LoginSource source = tokenSource;
        return source == null || store.state().accounts().user(seen.name()) == null
                ? seen.name()
                : users.nameOf(source, new LoginSource.User(seen.id(), seen.login(), Set.of(), seen.alias(), null));
    }

    @Nullable
    LoginSource tokenSource() {
        return tokenSource;
    }

    /** Until then, members of 2.0.0 may run. They know no alias, and only the {@code sub} of a JWT. This goes in 2.2.0. */
    boolean isFinalized() {
        return FeatureLevel.allows(store.state(), FeatureLevel.VERSION_2_1);
    }

    long nowMillis() {
        return wallMillis.getAsLong();
    }

    @Override
    public boolean isInGrace(Principal caller) {
        Principal.Proof proof = caller.proof();
        return proof != null && isInGrace(proof.source(), proof.roles() != null, proof.untilMillis());
    }

    /** A browser's sign-in has no grace. */
    private boolean isInGrace(String source, boolean jwt, long endMillis) {
        return watches.stream()
                .anyMatch(watch -> watch.source().name().equals(source)
                        && (jwt || watch.source().takesPasswords())
                        && watch.covers(endMillis));
    }

    @Override
    public Account mapped(Account account) {
        Account.External external = account.external();
        return external == null ? account : account.withGroupRoles(groupRoles.remaining(external));
    }

    @Override
    public boolean needsConfirmation(Account account) {
        Account.External external = account.external();
        return external != null
                && external.groupRoles().contains(Account.ADMIN_ROLE)
                && nowMillis() - external.confirmedMillis() >= sessionLife.toMillis();
    }

    @Override
    public CompletionStage<?> whenKeysLoaded() {
        LoginSource source = tokenSource;
        return source == null ? SourceRules.super.whenKeysLoaded() : source.whenKeysLoaded();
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
     * @throws LoginSource.RefusedException if the user may lack a role only because some groups are unknown
     */
    public Account signIn(LoginSource source, LoginSource.User user, Origin origin)
            throws LoginSource.RefusedException {
        Account before = store.state().accounts().external(source.name(), user.id());
        List<String> roles = List.copyOf(groupRoles.of(user));
        // Keeping the stored roles instead would let them outlast the membership for ever.
        if (user.groupsGap() != null && mayLackRole(before, roles)) {
            throw new LoginSource.RefusedException("the user's groups are unknown: " + user.groupsGap());
        }
        Account.External now = new Account.External(
                source.name(),
                user.id(),
                roles,
                groupRoles.mappedGroups(user),
                nowMillis(),
                isFinalized() ? user.alias() : "");
        try {
            return users.signIn(now, user.login())
                    .thenCompose(account -> {
                        if (before != null && before.groupRoles().equals(roles)) {
                            return confirm(account, now);
                        }
                        auditRoles(origin.as(account.name()), before == null ? null : before.groupRoles(), user);
                        return catchUp.get().thenApply(done -> account);
                    })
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

    private boolean mayLackRole(@Nullable Account before, List<String> roles) {
        return before == null
                ? roles.isEmpty() && !groupRoles.mappings().isEmpty()
                : !roles.containsAll(mapped(before).groupRoles());
    }

    /** Stores changed groups, a new alias, and an administrator's login ten times in its life. The login succeeds without that. */
    private CompletionStage<Account> confirm(Account account, Account.External now) {
        Account.External stored = Objects.requireNonNull(account.external());
        boolean due = now.groupRoles().contains(Account.ADMIN_ROLE)
                && now.confirmedMillis() - stored.confirmedMillis() >= sessionLife.toMillis() / 10;
        CompletableFuture<Account> same = CompletableFuture.completedFuture(account);
        if (!due && now.groups().equals(stored.groups()) && now.alias().equals(stored.alias())) {
            return same;
        }
        return same.thenCompose(known -> users.confirm(known, now))
                .thenCompose(result -> catchUp.get().thenApply(done -> account))
                .orTimeout(CONFIRM_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.debug("login not stored in time, the next one will retry: user={}", account.name(), failure);
                    return account;
                });
    }

    private void auditRoles(Origin origin, @Nullable Collection<String> before, LoginSource.User user) {
        String groups = user.groups().stream().sorted().collect(Collectors.joining("; ", "[", "]"))
                + (user.groupsGap() == null ? "" : " and unknown ones: " + user.groupsGap());
        String detail =
                "roles=" + groupRoles.of(user) + (before == null ? "" : " before=" + before) + " groups=" + groups;
        audit.accept(new RegistryEvent.Operated(
                origin, "roles from groups", null, "", 0, UntrustedText.sanitize(detail, 2_000), false));
    }

    private static RegistryException notStored(String cause) {
        return new RegistryException(ErrorCode.NOT_READY, "the user cannot be stored: " + cause);
    }

    /** Identifies the bearer of a token of this registry or of a source. The latter is verified once. */
    // Accounts are immutable, so comparing references detects a change.
    @SuppressWarnings("ReferenceEquality")
    Identity check(String token, Tokens own, Credentials call) {
        Predicate<Principal> loginInGrace = caller -> call.ofClient() && isInGrace(caller);
        LoginSource source = tokenSource;
        if (source == null) {
            return own.check(token, loginInGrace);
        }
        LongPredicate inGrace = end -> call.ofClient() && isInGrace(source.name(), true, end);
        Verified before = verified.getIfPresent(key(token));
        if (before != null
                && before.token().equals(token)
                && (nowMillis() < before.bearer().endMillis()
                        || inGrace.test(before.bearer().endMillis()))
                && before.bearer().hasKey().getAsBoolean()) {
            return before.accounts().get() == store.state().accounts()
                    ? before.identity()
                    : remember(source, token, before.bearer(), call);
        }
        Identity identity = own.check(token, loginInGrace);
        if (identity.problem() == null) {
            return identity;
        }
        try {
            LoginSource.Bearer bearer = source.checkToken(token, call.mayBlock(), inGrace);
            return bearer == null ? identity : remember(source, token, bearer, call);
        } catch (LoginSource.RefusedException e) {
            return Identity.unknown("token invalid! " + e.getMessage());
        }
    }

    private Identity remember(LoginSource source, String token, LoginSource.Bearer bearer, Credentials call) {
        Accounts accounts = store.state().accounts();
        LoginSource.User user = bearer.user();
        String name = users.nameOf(source, user);
        Set<String> roles = groupRoles.of(user);
        Subject subject = new Subject(
                user.id(),
                user.alias(),
                bearer.subject(),
                UntrustedText.truncate(user.login(), 256),
                name,
                roles,
                bearer.issuedMillis());
        List<String> ids = subject.ids();
        Identity identity = Identity.unknown(REVOKED);
        if (!accounts.isJwtRevoked(ids, bearer.issuedMillis())) {
            identity = Identity.of(Principal.proven(
                    name,
                    new Principal.Proof(
                            source.name(), ids, Set.copyOf(roles), bearer.issuedMillis(), bearer.endMillis())));
            Subject before = subjects.getIfPresent(user.id());
            subjects.put(user.id(), subject);
            if (before == null || !before.roles().equals(roles)) {
                auditRoles(call.origin().as(name), before == null ? null : before.roles(), user);
            }
        }
        verified.put(key(token), new Verified(token, bearer, new WeakReference<>(accounts), identity));
        return identity;
    }

    private static String key(String token) {
        return token.substring(Math.max(0, token.length() - KEY_CHARS));
    }
}

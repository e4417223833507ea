package io.registry.server.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.PersistentStore;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes every call of every protocol. Passwords are rate-limited on the way, and each denial is
 * either counted and audited, or listed in the report. Adapters only describe the {@link Attempt} and word the error.
 *
 * <p><b>Threading</b>: thread-safe. Checking a password blocks, see {@link Authenticator}.
 */
public final class AccessPolicy {

    /** The error for an authenticated user who lacks the permission. */
    public static final String NOT_ALLOWED = "authorization failed!";

    private static final String NEEDS_LOGIN =
            NOT_ALLOWED + " An API token cannot create credentials or change accounts (expected: the login of a user)";

    private static final String UNCONFIRMED = NOT_ALLOWED
            + " An API token has ROLE_ADMIN from a group only while the last login of its user lasts (expected: a new login)";

    private static final int CACHED_MAX = 32_768;

    private final PersistentStore store;
    private final Authenticator authenticator;
    private final SourceRules sources;
    private final AccessConfig config;
    private final DenialReport report;
    private final Consumer<? super RegistryEvent> audit;
    private final LongSupplier wallMillis;
    private final LongAdder refused = new LongAdder();
    private final RecentDenials recent = new RecentDenials();

    /** Replaced as a whole when the accounts change. */
    private volatile RightsCache rightsCache = new RightsCache(
            Accounts.NONE, CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build());

    private record RightsCache(Accounts accounts, Cache<Standing, Rights> byCaller) {}

    /** A caller, and whether it is an API token whose user {@link SourceRules#needsConfirmation}. */
    public record Standing(Principal caller, boolean unconfirmed) {}

    /**
     * The caller of a call, and whether the call is allowed.
     *
     * @param refusal the error message for the caller; null if the call is allowed
     * @param fault that of the refusal, see {@link Fault}
     */
    public record Decision(Principal principal, @Nullable String refusal, String fault) {
        public Decision(Principal principal, @Nullable String refusal) {
            this(principal, refusal, refusal == null ? "" : Fault.kind(ErrorCode.FORBIDDEN));
        }

        public Decision because(Fault kind) {
            return new Decision(principal, refusal, kind.with());
        }

        /** Throws {@code FORBIDDEN} unless the call is allowed. */
        public void require() {
            if (refusal != null) {
                throw Fault.restore(ErrorCode.FORBIDDEN, refusal, fault);
            }
        }

        public boolean allowed() {
            return refusal == null;
        }
    }

    /** Creates a policy that knows no login source. */
    public AccessPolicy(
            PersistentStore store,
            Authenticator authenticator,
            AccessConfig config,
            DenialReport report,
            LongSupplier wallMillis,
            Consumer<? super RegistryEvent> audit) {
        this(store, authenticator, new SourceRules() {}, config, report, wallMillis, audit);
    }

    /**
     * Creates the policy.
     *
     * @param audit receives the denials; called from any thread, must not block
     */
    public AccessPolicy(
            PersistentStore store,
            Authenticator authenticator,
            SourceRules sources,
            AccessConfig config,
            DenialReport report,
            LongSupplier wallMillis,
            Consumer<? super RegistryEvent> audit) {
        this.store = store;
        this.authenticator = authenticator;
        this.sources = sources;
        this.config = config;
        this.report = report;
        this.wallMillis = wallMillis;
        this.audit = audit;
    }

    /**
     * Authorizes a call.
     *
     * @param resource ignored unless the rule has a verb
     * @throws RegistryException as {@link Authenticator#identify} does
     */
    public Decision decide(Attempt attempt, Rule rule, Resource resource) {
        return decide(attempt, rule, identify(attempt, rule), resource);
    }

    /** Like {@link #decide}, for a call about several resources: authenticates once, and then decides for each. */
    public Function<Resource, Decision> decideEach(Attempt attempt, Rule rule) {
        Authenticator.Identity identity = identify(attempt, rule);
        return resource -> decide(attempt, rule, identity, resource);
    }

    /** Like {@link #decide}, for something that a user was granted earlier and still holds. Ignores the credentials. */
    public Decision decideAgain(Attempt attempt, Principal user, Rule rule, Resource resource) {
        String ended = user.token() == null ? ExternalLogins.REVOKED : ApiTokens.ENDED;
        return decide(attempt, rule, new Authenticator.Identity(user, hasEnded(user) ? ended : null, true), resource);
    }

    /** Returns whether a caller was admitted with an API token that has since expired or been revoked, or a revoked JWT. */
    public boolean hasEnded(Principal caller) {
        Principal.Token used = caller.token();
        if (used == null) {
            Principal.Proof proof = caller.proof();
            return proof != null && proof.roles() != null && accounts().isJwtRevoked(proof.ids(), proof.issuedMillis());
        }
        ApiToken token = accounts().tokens().get(used.id());
        return token == null || token.isExpired(wallMillis.getAsLong());
    }

    /** Returns the time by which credentials expire. */
    public long nowMillis() {
        return wallMillis.getAsLong();
    }

    public SourceRules sources() {
        return sources;
    }

    /** Returns the API tokens that have not ended. One whose rights change with time is no longer equal then. */
    public Set<Standing> validTokens() {
        long now = wallMillis.getAsLong();
        return accounts().tokens().values().stream()
                .filter(token -> !token.isExpired(now))
                .map(token -> standing(Principal.of(token)))
                .collect(Collectors.toSet());
    }

    private Decision decide(Attempt attempt, Rule rule, Authenticator.Identity identity, Resource resource) {
        Principal principal = identity.principal();
        AccessConfig.Login login = login(rule);
        String problem = rule.refusesApiTokens() && principal.token() != null ? NEEDS_LOGIN : identity.problem();
        if (login == AccessConfig.Login.OPEN || (problem == null && allows(principal, rule, resource))) {
            return new Decision(principal, null);
        }
        String why = Objects.requireNonNullElse(problem, standing(principal).unconfirmed() ? UNCONFIRMED : NOT_ALLOWED);
        if (login == AccessConfig.Login.REPORT) {
            // No login or permission would mend a check that could not be made.
            if (identity.checked()) {
                report.add(
                        principal,
                        attempt.credentials().address(),
                        rule,
                        resource,
                        why,
                        attempt.origin().application());
            }
            return new Decision(principal, null);
        }
        Decision denial = deny(attempt, principal, why, rule, resource);
        if (why.equals(NOT_ALLOWED)) {
            RegistryException lack = lacks(principal, rule, resource.toString());
            return new Decision(principal, lack.getMessage(), Fault.of(lack));
        }
        return problem == null
                ? denial
                : denial.because(problem.equals(NEEDS_LOGIN) ? Fault.TOKEN_NOT_ENOUGH : Fault.LOGIN_NEEDED);
    }

    /** Returns the error for a user who lacks what a rule asks for. The user must know the resource's name already. */
    public static RegistryException lacks(Principal caller, Rule rule, String resource) {
        Verb verb = rule.verb();
        String missing = verb == null
                ? "role: " + Account.ADMIN_ROLE
                : "permission: " + verb.name().toLowerCase(Locale.ROOT) + " on "
                        + UntrustedText.sanitize(resource, PermissionPattern.LENGTH_MAX);
        boolean byToken = caller.isReadOnly() && verb != Verb.DISCOVER;
        String message = NOT_ALLOWED + " (missing " + missing + (byToken ? "; this API token is read-only)" : ")");
        // A description may stand in place of a resource that the caller must not learn of.
        return verb == null || !resource.contains(":")
                ? Fault.NOT_ALLOWED.error(message)
                : Fault.LACKS_PERMISSION.error(message, Fault.kind(verb), resource);
    }

    /** Counts and audits a denial. Public for those that no {@link Rule} expresses, such as of a cross-site call. */
    public Decision deny(Attempt attempt, Principal principal, String why) {
        return deny(attempt, principal, why, Rule.ANY_USER, Resource.EVERYTHING);
    }

    private Decision deny(Attempt attempt, Principal principal, String why, Rule rule, Resource resource) {
        refused.increment();
        String address = attempt.credentials().address();
        String application = attempt.origin().application();
        String claimed = attempt.credentials().user();
        // People sometimes type their password as the name, so only a user that exists is named. No permission would
        // help.
        recent.add(
                claimed != null && DenialKind.WRONG_LOGIN.has(why) && accounts().user(claimed) != null
                        ? DenialReport.Line.of(
                                Principal.user(claimed),
                                address,
                                Rule.ANY_USER,
                                Resource.EVERYTHING,
                                why,
                                application,
                                nowMillis())
                        : DenialReport.Line.of(principal, address, rule, resource, why, application, nowMillis()));
        String user = principal.isKnown() ? principal.label() : claimed == null ? null : ApiTokens.masked(claimed);
        // The audit log aggregates by the reason, and has a field for the resource.
        String needed = rule.verb() == null ? "" : resource.toString();
        audit.accept(
                new RegistryEvent.Refused(attempt.origin().as(user), attempt.action(), attempt.service(), why, needed));
        return new Decision(principal, why);
    }

    /**
     * Counts and audits a call whose password was not checked because of a limit. Ignores other errors. The reason is
     * constant, so that the audit log can aggregate it.
     */
    public void denyIfLimited(Attempt attempt, ErrorCode code) {
        if (code == ErrorCode.OVER_LIMIT) {
            deny(attempt, Principal.ANONYMOUS, "too many failed logins");
        } else if (code == ErrorCode.OVERLOADED) {
            deny(attempt, Principal.ANONYMOUS, "too many logins in progress");
        }
    }

    /** Returns the latest denied calls of each caller. */
    public List<DenialReport.Line> recentDenials() {
        return recent.lines();
    }

    /** Returns the number of denied calls. */
    public long refused() {
        return refused.sum();
    }

    /** Returns whether the decision can depend on the resource, which a caller need not find otherwise. */
    public boolean readsResource(Rule rule) {
        return rule.verb() != null && login(rule) != AccessConfig.Login.OPEN;
    }

    private AccessConfig.Login login(Rule rule) {
        return switch (rule.need()) {
            case NOTHING -> AccessConfig.Login.OPEN;
            case CLIENT -> config.clients();
            case OPERATOR, USER, NAMESPACE_ADMIN -> config.operators();
            case METRICS -> config.metrics();
            case CHECKER, ACCOUNT, ADMINISTRATOR -> AccessConfig.Login.REQUIRED;
        };
    }

    /** Returns what {@link #decide} would probably wait for. */
    public Authenticator.Delay delayOf(Credentials credentials, Rule rule) {
        return credentials.password() == null || login(rule) == AccessConfig.Login.OPEN
                ? Authenticator.Delay.NONE
                : authenticator.delayOf(credentials.forCall(credentials.protocol(), rule));
    }

    private Authenticator.Identity identify(Attempt attempt, Rule rule) {
        Credentials credentials = attempt.credentials();
        AccessConfig.Login login = login(rule);
        boolean open = login == AccessConfig.Login.OPEN;
        if (open && (rule.need() == Rule.Need.NOTHING || credentials.token() == null)) {
            return Authenticator.Identity.of(Principal.ANONYMOUS);
        }
        try {
            // A token identifies the caller even if no login is required, but nothing is worth waiting for then.
            Credentials used = open ? Credentials.of(credentials.token(), credentials.address()) : credentials;
            return authenticator.identify(used.forCall(attempt.origin().protocol(), rule));
        } catch (RegistryException e) {
            if (login != AccessConfig.Login.REQUIRED) {
                // These modes also admit a call whose credentials cannot be checked right now.
                String cause = String.valueOf(e.getMessage());
                return e.code() == ErrorCode.OVER_LIMIT
                        ? Authenticator.Identity.unknown(cause)
                        : Authenticator.Identity.unchecked(cause);
            }
            denyIfLimited(attempt, e.code());
            throw e;
        }
    }

    /**
     * Returns whether a user holds a permission, whatever the mode. Nothing is counted, reported or audited, so this only
     * chooses what a response shows; a call is admitted by {@link #decide}.
     */
    public boolean allows(Principal principal, Rule rule, Resource resource) {
        Rights rights = rights(principal);
        Verb verb = rule.verb();
        if (verb != null) {
            return rule.partSuffices() ? rights.allowPart(verb, resource) : rights.allow(verb, resource);
        }
        boolean forAll = rule.need() != Rule.Need.ADMINISTRATOR && rule.need() != Rule.Need.NAMESPACE_ADMIN;
        return forAll || rights.administrator();
    }

    /** Returns what a caller may do with services and entries without being denied or reported. */
    public List<Grant> grants(Principal caller) {
        return config.operators() == AccessConfig.Login.OPEN || isAdministrator(caller)
                ? List.of(PermissionPattern.of(Resource.ALL, "rw").parts())
                : rights(caller).permissions().stream()
                        .map(PermissionPattern::parts)
                        .distinct()
                        .toList();
    }

    public CallerRights describe(Principal caller) {
        Rights rights = rights(caller);
        Principal.Token token = caller.token();
        return new CallerRights(
                caller.name(),
                token == null ? null : token.name(),
                caller.isReadOnly(),
                rights.administrator(),
                rights.roles().stream().sorted().toList(),
                rights.permissions().stream()
                        .flatMap(permission -> permission.spelled().stream())
                        .distinct()
                        .toList(),
                config.operators() == AccessConfig.Login.REQUIRED);
    }

    /** Returns what a list may show to a caller, in a form that other members can apply. */
    public List<Grant> readable(Principal caller) {
        boolean open = config.operators() != AccessConfig.Login.REQUIRED;
        Grant withoutLogin = new Grant(Resource.ALL, Resource.ALL, Resource.ALL, open, open, List.of("discover"));
        return Stream.concat(
                        Stream.of(withoutLogin),
                        rights(caller).readable().stream().map(PermissionPattern::parts))
                .toList();
    }

    public boolean isAdministrator(Principal principal) {
        return principal.isKnown() && rights(principal).administrator();
    }

    /**
     * Returns the user whose account a call is about: the named one, or else the caller.
     *
     * @throws RegistryException {@code FORBIDDEN} if the caller names another user and is no administrator
     */
    public String managedUser(Principal caller, @Nullable String named) {
        if (named == null || named.equals(caller.name())) {
            return caller.name();
        }
        if (!isAdministrator(caller)) {
            throw lacks(caller, Rule.ADMINISTER, "");
        }
        return named;
    }

    /** Returns whether a list may show a resource to a caller. Denials are neither counted nor reported. */
    public boolean mayInspect(Principal caller, Resource resource) {
        return config.operators() != AccessConfig.Login.REQUIRED || allows(caller, Rule.INSPECT, resource);
    }

    /** Returns whether the metrics may name a resource to a caller. Open metrics are the same for everybody. */
    public boolean mayMeasure(Principal caller, Resource resource) {
        return config.metrics() != AccessConfig.Login.REQUIRED || mayInspect(caller, resource);
    }

    /** Returns whether a list may name a namespace to a caller: any permission within it suffices. */
    public boolean maySee(Principal caller, String namespace) {
        return config.operators() != AccessConfig.Login.REQUIRED
                || rights(caller).reach(namespace);
    }

    /** Returns the namespaces that a caller's permissions name without a wildcard. They need not exist. */
    public List<String> namespacesGranted(Principal caller) {
        return rights(caller).permissions().stream()
                .map(PermissionPattern::namespace)
                .filter(namespace -> !namespace.contains(Resource.ALL))
                .toList();
    }

    /** Returns whether a list may show any part of a resource to a caller. */
    public boolean mayBrowse(Principal caller, Resource resource) {
        return config.operators() != AccessConfig.Login.REQUIRED || allows(caller, Rule.BROWSE, resource);
    }

    /** Returns which entries a list may show to a caller, by the rights of this moment. */
    public Predicate<ConfigKey> readableEntries(Principal caller) {
        return readableKeys(caller, Resource.entries(Resource.ALL), Resource::of);
    }

    /** Counts those of a namespace's entries. */
    public int countReadable(Principal caller, String namespace, SortedSet<ConfigKey> entries) {
        return readableAmong(
                        caller,
                        Resource.entries(namespace),
                        entries,
                        (group, name) -> new ConfigKey(namespace, group, name),
                        Resource::of)
                .size();
    }

    /** Returns those of a namespace's services that a list may show to a caller, without visiting the others. */
    public SortedSet<ServiceKey> readableServices(Principal caller, String namespace, SortedSet<ServiceKey> services) {
        return readableAmong(
                caller,
                Resource.namespace(namespace),
                services,
                (group, name) -> new ServiceKey(namespace, group, name),
                Resource::of);
    }

    private <K> SortedSet<K> readableAmong(
            Principal caller,
            Resource whole,
            SortedSet<K> keys,
            BiFunction<String, String, K> key,
            Function<K, Resource> resource) {
        return mayInspect(caller, whole) ? keys : rights(caller).index().discoverable(whole, keys, key, resource);
    }

    /** Like {@link #readableEntries}. */
    public Predicate<ServiceKey> readableServices(Principal caller) {
        return readableKeys(caller, Resource.EVERYTHING, Resource::of);
    }

    private <K> Predicate<K> readableKeys(Principal caller, Resource all, Function<K, Resource> resource) {
        if (mayInspect(caller, all)) {
            return any -> true;
        }
        Rights rights = rights(caller);
        return key -> rights.allow(Verb.DISCOVER, resource.apply(key));
    }

    /** Returns whether the list of a client call may show a resource to a caller. */
    public boolean mayRead(Principal caller, Resource resource) {
        return !clientsMustLogIn() || allows(caller, Rule.DISCOVER, resource);
    }

    /** Returns whether clients must log in and hold permissions. */
    public boolean clientsMustLogIn() {
        return config.clients() == AccessConfig.Login.REQUIRED;
    }

    /** Returns the current accounts: the same object until they change. */
    public Accounts accounts() {
        return store.state().accounts();
    }

    private Standing standing(Principal caller) {
        Account owner = caller.token() == null ? null : accounts().user(caller.name());
        return new Standing(caller, owner != null && sources.needsConfirmation(owner));
    }

    private Rights rights(Principal caller) {
        Accounts accounts = store.state().accounts();
        RightsCache now = rightsCache;
        if (!accounts.hasRightsOf(now.accounts())) {
            now = new RightsCache(
                    accounts, CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build());
            rightsCache = now;
        }
        Standing standing = standing(caller);
        Rights rights = now.byCaller().getIfPresent(standing);
        if (rights == null) {
            Account account = accounts.user(caller.name());
            if (account != null && standing.unconfirmed()) {
                account = account.withoutGroupRole(Account.ADMIN_ROLE);
            }
            rights = Rights.of(accounts, account == null ? null : sources.mapped(account), caller);
            now.byCaller().put(standing, rights);
        }
        return rights;
    }
}

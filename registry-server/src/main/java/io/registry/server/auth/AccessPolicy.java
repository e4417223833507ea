package io.registry.server.auth;

import io.registry.api.error.RegistryException;
import io.registry.server.core.persistent.Accounts;
import io.registry.server.core.persistent.PersistentStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes every call of every protocol.
 *
 * <p><b>Threading</b>: thread-safe. Checking a password blocks, see {@link Authenticator}.
 */
public final class AccessPolicy {

    /** The error for an authenticated user who lacks the permission. */
    public static final String NOT_ALLOWED = "authorization failed!";

    private final PersistentStore store;
    private final Authenticator authenticator;
    private final AccessConfig config;
    private final DenialReport report;
    private final LongAdder refused = new LongAdder();

    /** Replaced as a whole when the accounts change. */
    private volatile RightsCache rightsCache = new RightsCache(Accounts.NONE, new ConcurrentHashMap<>());

    private record RightsCache(Accounts accounts, Map<String, Rights> byUser) {}

    /**
     * The caller of a call, and whether the call is allowed.
     *
     * @param refusal the error message for the caller; null if the call is allowed
     */
    public record Decision(Principal principal, @Nullable String refusal) {

        public boolean allowed() {
            return refusal == null;
        }
    }

    public AccessPolicy(PersistentStore store, Authenticator authenticator, AccessConfig config, DenialReport report) {
        this.store = store;
        this.authenticator = authenticator;
        this.config = config;
        this.report = report;
    }

    /**
     * Authorizes a call.
     *
     * @param resource ignored unless the rule has a verb
     * @throws RegistryException as {@link Authenticator#identify} does
     */
    public Decision decide(Rule rule, Credentials credentials, Resource resource) {
        Decision decision = evaluate(rule, credentials, resource);
        if (!decision.allowed()) {
            refused.increment();
        }
        return decision;
    }

    /** Returns and counts a denial that another check has decided. */
    public Decision refuse(Principal principal, String why) {
        refused.increment();
        return new Decision(principal, why);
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

    private Decision evaluate(Rule rule, Credentials credentials, Resource resource) {
        if (rule.need() == Rule.Need.NOTHING) {
            return new Decision(Principal.ANONYMOUS, null);
        }
        return switch (login(rule)) {
            case OPEN -> new Decision(open(credentials), null);
            case REQUIRED -> authorize(rule, credentials, resource);
            case REPORT -> {
                Decision decision = authorizeForReport(rule, credentials, resource);
                if (decision.refusal() != null) {
                    report.add(decision.principal(), credentials.address(), rule, resource, decision.refusal());
                }
                yield new Decision(decision.principal(), null);
            }
        };
    }

    /** Report mode also admits a call whose password cannot be checked right now. */
    private Decision authorizeForReport(Rule rule, Credentials credentials, Resource resource) {
        try {
            return authorize(rule, credentials, resource);
        } catch (RegistryException e) {
            return new Decision(Principal.ANONYMOUS, String.valueOf(e.getMessage()));
        }
    }

    /** A token identifies the caller even if no login is required. Passwords are too expensive to check for that. */
    private Principal open(Credentials credentials) {
        String token = credentials.token();
        return token == null
                ? Principal.ANONYMOUS
                : authenticator
                        .identify(Credentials.of(token, credentials.address()))
                        .principal();
    }

    private Decision authorize(Rule rule, Credentials credentials, Resource resource) {
        Authenticator.Identity identity = authenticator.identify(credentials);
        Principal principal = identity.principal();
        if (identity.problem() != null) {
            return new Decision(principal, identity.problem());
        }
        return new Decision(principal, mayDo(rule, principal, resource) ? null : NOT_ALLOWED);
    }

    private boolean mayDo(Rule rule, Principal principal, Resource resource) {
        Rights rights = rights(principal.name());
        Verb verb = rule.verb();
        if (verb != null) {
            return rights.allow(verb, resource);
        }
        boolean forAll = rule.need() != Rule.Need.ADMINISTRATOR && rule.need() != Rule.Need.NAMESPACE_ADMIN;
        return forAll || rights.administrator();
    }

    public boolean isAdministrator(Principal principal) {
        return principal.kind() == Principal.Kind.USER
                && rights(principal.name()).administrator();
    }

    /** Returns whether a list may show a resource to a caller. Denials are neither counted nor reported. */
    public boolean mayInspect(Principal caller, Resource resource) {
        return config.operators() != AccessConfig.Login.REQUIRED || mayDo(Rule.INSPECT, caller, resource);
    }

    /** Returns whether clients must log in and hold permissions. */
    public boolean clientsMustLogIn() {
        return config.clients() == AccessConfig.Login.REQUIRED;
    }

    /** Returns the current accounts: the same object until they change. */
    public Accounts accounts() {
        return store.state().accounts();
    }

    /** Checks the permission of an already authenticated user. Denials are neither counted nor reported. */
    public boolean allows(Principal user, Rule rule, Resource resource) {
        return mayDo(rule, user, resource);
    }

    // Compares accounts by identity: the object is replaced on each change, and {@code equals} is expensive.
    @SuppressWarnings("ReferenceEquality")
    private Rights rights(String user) {
        Accounts accounts = store.state().accounts();
        RightsCache now = rightsCache;
        if (now.accounts() != accounts) {
            now = new RightsCache(accounts, new ConcurrentHashMap<>());
            rightsCache = now;
        }
        // Bounded by the limit on users.
        return now.byUser().computeIfAbsent(user, name -> Rights.of(accounts, name));
    }
}

package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Attempt;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Extracts a call's credentials and passes them to the policy. A token comes from the {@code accessToken} parameter or
 * the {@code Authorization} or {@code accessToken} header. A name and password come from Basic authentication or from
 * {@code username} and {@code password} parameters or headers, except on the account routes, where those name the
 * account being changed.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class AccessGuard implements Guard {

    private static final String TOKEN = "accessToken";

    private final AccessPolicy policy;

    public AccessGuard(AccessPolicy policy) {
        this.policy = policy;
    }

    @Override
    public AccessPolicy.Decision decide(Access access, HttpCall call) {
        Rule rule = access.rule(call);
        Resource resource = policy.readsResource(rule) ? access.subject().of(call) : Resource.EVERYTHING;
        return policy.decide(attempt(rule, call), rule, resource);
    }

    @Override
    public Authenticator.Delay delayOf(Access access, HttpCall call) {
        Rule rule = access.rule(call);
        return policy.delayOf(credentials(rule, call), rule);
    }

    @Override
    public AccessPolicy.Decision deny(Rule rule, HttpCall call, String why) {
        return policy.deny(attempt(rule, call), call.caller(), why);
    }

    /** Describes a call for the policy. Under a rule that needs no login, it has no password. */
    public static Attempt attempt(Rule rule, HttpCall call) {
        return new Attempt(credentials(rule, call), call.origin(), call.method() + " " + call.path(), service(call));
    }

    /** Returns the service that a call names, for the audit log; null if the name is absent or malformed. */
    public static @Nullable ServiceKey service(HttpCall call) {
        String name = call.params().text("serviceName");
        try {
            return name == null ? null : ServiceNames.key(call.params(), name);
        } catch (RegistryException e) {
            return null;
        }
    }

    /** Returns the names of the parameters that count as credentials in a call, and so are no data. */
    public static Set<String> credentialParameters(HttpCall call) {
        return call.header("Authorization").isEmpty() ? Set.of(TOKEN, "username", "password") : Set.of(TOKEN);
    }

    private static Credentials credentials(Rule rule, HttpCall call) {
        String address = call.address().proven();
        String token = token(call);
        if (token != null || rule.need() == Rule.Need.NOTHING) {
            return new Credentials(token, null, null, address);
        }
        Credentials basic = BasicLogin.read(call.header("Authorization"), address);
        if (basic != null) {
            return basic;
        }
        boolean aboutUsers = call.path().startsWith("/v1/auth/") || call.path().startsWith("/v3/auth/");
        return aboutUsers
                ? Credentials.of(null, address)
                : new Credentials(
                        null, parameterOrHeader(call, "username"), parameterOrHeader(call, "password"), address);
    }

    private static @Nullable String token(HttpCall call) {
        String parameter = call.params().text(TOKEN);
        if (parameter != null) {
            return parameter;
        }
        // Authorization comes last, because it may belong to a proxy.
        String named = call.header(TOKEN);
        return named.isEmpty() ? Credentials.bearer(call.header("Authorization")) : named;
    }

    private static @Nullable String parameterOrHeader(HttpCall call, String name) {
        String parameter = call.params().raw(name);
        if (parameter != null) {
            return parameter;
        }
        String header = call.header(name);
        return header.isEmpty() ? null : header;
    }
}

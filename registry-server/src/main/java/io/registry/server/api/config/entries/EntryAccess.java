package io.registry.server.api.config.entries;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.Access;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.HttpCall;
import java.util.Collection;
import java.util.function.Function;

/** Authorizes the calls that concern several entries. */
public final class EntryAccess {

    public static final Access BROWSE = Access.browse(EntryFilter.SUBJECT);
    public static final Access LIST = BROWSE.except(EntryFilter::spansNamespaces, Rule.PER_ITEM);

    private EntryAccess() {}

    /** Like {@link #authorize}, for entries that the call did not name. The error names none that the caller may not read. */
    public static void authorizeUnnamed(AccessPolicy policy, HttpCall call, Rule rule, Collection<ConfigKey> keys) {
        try {
            authorize(policy, call, rule, keys);
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.FORBIDDEN || keys.stream().allMatch(policy.readableEntries(call.caller()))) {
                throw e;
            }
            throw AccessPolicy.lacks(call.caller(), rule, "an entry that you may not read");
        }
    }

    /** Throws {@code FORBIDDEN} unless the caller has a permission for each key. */
    public static void authorize(AccessPolicy policy, HttpCall call, Rule rule, Collection<ConfigKey> keys) {
        Function<Resource, AccessPolicy.Decision> access = policy.decideEach(AccessGuard.attempt(rule, call), rule);
        for (ConfigKey key : keys) {
            access.apply(Resource.of(key)).require();
        }
    }
}

package io.registry.server.auth;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who a caller is, and what its login or token allows now.
 *
 * @param token the name of the API token, if it uses one
 * @param enforced false if the access mode admits operators without permissions
 */
public record CallerRights(
        String username,
        @Nullable String token,
        boolean readOnly,
        boolean administrator,
        List<String> roles,
        List<Held> permissions,
        boolean enforced) {

    public record Held(String action, String resource) {}
}

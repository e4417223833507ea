package io.registry.server.oidc;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the OpenID provider.
 *
 * @param clientSecret empty for a public client
 * @param console where browsers reach the console, with a trailing slash; null if people do not sign in
 * @param audiences an application's JWT must name one; empty to accept none
 * @param groupsClaims each the name of a claim, or a path with dots
 * @param keysRefresh the time between two loads of the provider's keys
 */
public record OidcConfig(
        String issuer,
        String clientId,
        String clientSecret,
        @Nullable URI console,
        String scope,
        List<String> audiences,
        String usernameClaim,
        List<String> groupsClaims,
        @Nullable Path trustCertificate,
        Duration timeout,
        Duration keysRefresh) {

    @Override
    public String toString() {
        return "OidcConfig[" + issuer + ", " + clientId + ", ***]";
    }
}

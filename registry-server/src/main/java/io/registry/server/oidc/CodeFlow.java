package io.registry.server.oidc;

import com.google.common.hash.Hashing;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.JWTClaimsSetVerifier;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenErrorResponse;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenClaimsVerifier;
import io.registry.server.auth.LoginSource;
import io.registry.server.auth.LoginSource.RefusedException;
import io.registry.server.concurrent.ConcurrencyLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The authorization code flow with PKCE. The {@code state}, the {@code nonce} and the code verifier are digests of one
 * random secret that only the browser keeps, so any member can finish what another has begun.
 *
 * <p>The provider is asked about up to 8 logins at a time. 16 callbacks wait, and further ones get 503 at once.
 *
 * <p><b>Threading</b>: thread-safe; blocks a bounded number of callers.
 */
final class CodeFlow {

    private final OidcConfig config;
    private final ClientID clientId;
    private final URI callback;
    private final ProviderClient client;
    private final ProviderDiscovery discovery;
    private final Provider provider;
    private final ConcurrencyLimit limit;

    CodeFlow(OidcConfig config, URI callback, ProviderClient client, ProviderDiscovery discovery, Provider provider) {
        this.config = config;
        this.clientId = new ClientID(config.clientId());
        this.callback = callback;
        this.client = client;
        this.discovery = discovery;
        this.provider = provider;
        this.limit = new ConcurrencyLimit(
                8, 16, config.timeout(), () -> ProviderDiscovery.unavailable("too many sign-ins are waiting for it"));
    }

    LoginSource source() {
        return provider;
    }

    static String newSecret() {
        return new Secret().getValue();
    }

    private static String derive(String purpose, String secret) {
        return Base64URL.encode(Hashing.sha256()
                        .hashString(purpose + " " + secret, StandardCharsets.UTF_8)
                        .asBytes())
                .toString();
    }

    /** Returns where the browser signs in. A provider that was down is asked again first. */
    URI begin(String secret) {
        ProviderDiscovery.Published published =
                discovery.problem() == null ? discovery.current(true) : discovery.reloaded(true);
        return new AuthenticationRequest.Builder(ResponseType.CODE, Scope.parse(config.scope()), clientId, callback)
                .endpointURI(published.metadata().getAuthorizationEndpointURI())
                .state(new State(derive("state", secret)))
                .nonce(new Nonce(derive("nonce", secret)))
                .codeChallenge(new CodeVerifier(derive("verifier", secret)), CodeChallengeMethod.S256)
                .build()
                .toURI();
    }

    /** Checks that a response belongs to this browser's request. Not every provider names its issuer there. */
    void checkResponse(String secret, String state, @Nullable String issuer) throws RefusedException {
        if (secret.isEmpty() || !derive("state", secret).equals(state)) {
            throw new RefusedException("state matches no sign-in of this browser; it may have expired or been used");
        }
        if (issuer != null && !issuer.equals(config.issuer())) {
            throw new RefusedException("iss: " + issuer + " (expected: " + config.issuer() + ")");
        }
    }

    /** Redeems a code, which the provider allows once. */
    LoginSource.User finish(String secret, String code) throws RefusedException {
        return limit.call(() -> {
            try {
                return user(discovery.current(true).metadata(), secret, code);
            } catch (IOException e) {
                throw ProviderDiscovery.unavailable(String.valueOf(e.getMessage()));
            } catch (ParseException | IllegalArgumentException e) {
                // The parser's message may quote a token.
                throw ProviderDiscovery.unavailable("its token or UserInfo response is malformed");
            }
        });
    }

    private LoginSource.User user(OIDCProviderMetadata metadata, String secret, String code)
            throws IOException, ParseException, RefusedException {
        AuthorizationGrant grant = new AuthorizationCodeGrant(
                new AuthorizationCode(code), callback, new CodeVerifier(derive("verifier", secret)));
        HTTPResponse response =
                client.send(tokenRequest(metadata, grant).build().toHTTPRequest());
        if (!response.indicatesSuccess()) {
            // The error's description may quote the code.
            String error = TokenErrorResponse.parse(response).getErrorObject().getCode();
            throw new RefusedException(
                    "the token endpoint answered " + response.getStatusCode() + (error == null ? "" : " " + error));
        }
        OIDCTokens tokens = OIDCTokenResponse.parse(response).getOIDCTokens();
        if (tokens.getIDToken() == null) {
            throw new RefusedException("the token endpoint sent no ID token");
        }
        JWTClaimsSetVerifier<?> rules = new IDTokenClaimsVerifier(
                metadata.getIssuer(), clientId, new Nonce(derive("nonce", secret)), Provider.CLOCK_SKEW_SECONDS);
        Map<String, Object> claims = new HashMap<>(
                provider.verify(tokens.getIDToken(), rules, true).claims().getClaims());
        String subject = Provider.subject(claims);
        // Some providers name the groups only there.
        if (!provider.hasGroups(claims) && metadata.getUserInfoEndpointURI() != null) {
            HTTPResponse userInfo = client.send(
                    new UserInfoRequest(metadata.getUserInfoEndpointURI(), tokens.getAccessToken()).toHTTPRequest());
            if (!userInfo.indicatesSuccess()) {
                return provider.user(
                        subject,
                        claims,
                        "the ID token has none, and UserInfo answered " + userInfo.getStatusCode()
                                + " (expected: a claim with the groups in either)");
            }
            Map<String, Object> more = claimsOf(userInfo);
            if (!subject.equals(more.get("sub"))) {
                throw new RefusedException("UserInfo names another subject than the ID token");
            }
            more.forEach(claims::putIfAbsent);
        }
        return provider.user(subject, claims, null);
    }

    private TokenRequest.Builder tokenRequest(OIDCProviderMetadata metadata, AuthorizationGrant grant) {
        URI endpoint = metadata.getTokenEndpointURI();
        if (config.clientSecret().isEmpty()) {
            return new TokenRequest.Builder(endpoint, clientId, grant);
        }
        Secret secret = new Secret(config.clientSecret());
        List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
        boolean basic = methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
        return new TokenRequest.Builder(
                endpoint,
                basic ? new ClientSecretBasic(clientId, secret) : new ClientSecretPost(clientId, secret),
                grant);
    }

    /** The response may be a JWT, see OpenID Connect Core, 5.3.2. */
    private Map<String, Object> claimsOf(HTTPResponse userInfo) throws ParseException, RefusedException {
        if (!String.valueOf(userInfo.getHeaderValue("Content-Type")).matches("(?i)application/jwt\\b.*")) {
            return userInfo.getBodyAsJSONObject();
        }
        JWTClaimsSetVerifier<?> rules = (claims, context) -> {
            if (!claims.getAudience().isEmpty() && !claims.getAudience().contains(config.clientId())) {
                throw new BadJWTException("aud: " + claims.getAudience() + " (expected: " + config.clientId() + ")");
            }
        };
        try {
            return provider.verify(userInfo.getBodyAsJWT(), rules, true)
                    .claims()
                    .getClaims();
        } catch (RefusedException e) {
            throw new RefusedException("UserInfo: " + e.getMessage());
        }
    }
}

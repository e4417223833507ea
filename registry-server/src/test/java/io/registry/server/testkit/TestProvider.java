package io.registry.server.testkit;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;
import no.nav.security.mock.oauth2.http.OAuth2HttpRequest;
import no.nav.security.mock.oauth2.http.OAuth2HttpResponse;
import no.nav.security.mock.oauth2.http.Route;
import no.nav.security.mock.oauth2.token.DefaultOAuth2TokenCallback;
import no.nav.security.mock.oauth2.token.KeyProvider;
import no.nav.security.mock.oauth2.token.OAuth2TokenProvider;
import okhttp3.Headers;

/** mock-oauth2-server on loopback, behind a proxy that can hang. It signs in whoever {@link #expect} has named. */
public final class TestProvider implements AutoCloseable {

    public static final String CLIENT = "console";
    public static final String SECRET = "hush-of-the-client";
    public static final String AUDIENCE = "registry";

    private static final String REALM = "staff";

    private final KeyProvider keys = new KeyProvider();
    private final Map<String, OAuth2HttpResponse> replaced = new ConcurrentHashMap<>();
    private final List<OAuth2HttpRequest> requests = new CopyOnWriteArrayList<>();
    private final MockOAuth2Server server;
    private final CutProxy proxy;
    private final String address;

    public TestProvider() {
        this(InetAddress.getLoopbackAddress());
    }

    /** On another address than 127.0.0.1, callers bypass the proxy. */
    public TestProvider(InetAddress host) {
        server = new MockOAuth2Server(
                new OAuth2Config(false, null, null, false, new OAuth2TokenProvider(keys)), new Route() {
                    @Override
                    public boolean match(OAuth2HttpRequest request) {
                        requests.add(request);
                        return replaced.containsKey(endpoint(request));
                    }

                    @Override
                    public OAuth2HttpResponse invoke(OAuth2HttpRequest request) {
                        return Objects.requireNonNull(replaced.get(endpoint(request)));
                    }
                });
        int port = Ports.free();
        server.start(host, port);
        warmUp("http://" + host.getHostAddress() + ":" + port + "/" + REALM);
        requests.clear();
        proxy = CutProxy.to(port);
        address = host.equals(InetAddress.getLoopbackAddress()) ? proxy.address() : host.getHostAddress() + ":" + port;
    }

    /** The first responses load so many classes that a server's fetch would time out on a busy machine. */
    private static void warmUp(String issuer) {
        for (String path : List.of("/.well-known/openid-configuration", "/jwks")) {
            try (InputStream body = URI.create(issuer + path).toURL().openStream()) {
                body.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static String endpoint(OAuth2HttpRequest request) {
        return request.getOriginalUrl().encodedPath().replaceFirst(".*/", "");
    }

    public String issuer() {
        return "http://" + address + "/" + REALM;
    }

    public CutProxy network() {
        return proxy;
    }

    /** Returns the options of a server that uses this provider, and further ones. */
    public String[] options(String redirectBase, String... more) {
        Stream<String> own = Stream.of(
                "issuer=" + issuer(),
                "client-id=" + CLIENT,
                "client-secret=" + SECRET,
                "audience=" + AUDIENCE,
                "redirect-base=" + redirectBase);
        return Stream.concat(own.map(option -> "--registry.access.oidc." + option), Stream.of(more))
                .toArray(String[]::new);
    }

    /** Sets the subject and claims of the tokens for the next code. */
    public void expect(String subject, Map<String, ?> claims) {
        server.enqueueCallback(new DefaultOAuth2TokenCallback(REALM, subject, "JWT", null, claims));
    }

    /** Lets an endpoint, such as {@code jwks} or {@code token}, answer with this JSON until {@link #restore}. */
    public void replace(String endpoint, String json) {
        replace(endpoint, 200, "application/json", json);
    }

    public void replace(String endpoint, int status, String type, String body) {
        replaced.put(endpoint, new OAuth2HttpResponse(Headers.of("Content-Type", type), status, body, null));
    }

    public void restore() {
        replaced.clear();
    }

    public List<OAuth2HttpRequest> requests(String endpoint) {
        return requests.stream()
                .filter(request -> endpoint(request).equals(endpoint))
                .toList();
    }

    /** Returns the valid claims of an application's token. */
    public JWTClaimsSet.Builder claims(String subject, String... groups) {
        return new JWTClaimsSet.Builder()
                .issuer(issuer())
                .audience(AUDIENCE)
                .subject(subject)
                .claim("groups", List.of(groups))
                .expirationTime(Date.from(Instant.now().plusSeconds(600)));
    }

    public JWK key() {
        return keys.signingKey(REALM);
    }

    public String jwt(JWTClaimsSet.Builder claims) throws JOSEException {
        return sign(claims, key(), JWSAlgorithm.RS256);
    }

    public static String sign(JWTClaimsSet.Builder claims, JWK key, JWSAlgorithm algorithm) throws JOSEException {
        SignedJWT jwt = new SignedJWT(
                new JWSHeader.Builder(algorithm).keyID(key.getKeyID()).build(), claims.build());
        jwt.sign(new DefaultJWSSignerFactory().createJWSSigner(key, algorithm));
        return jwt.serialize();
    }

    @Override
    public void close() {
        proxy.close();
        server.shutdown();
    }
}

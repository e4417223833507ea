package io.registry.server.oidc;

import com.google.common.hash.Hashing;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.DefaultJOSEProcessor;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.JWTClaimsSetVerifier;
import io.registry.server.auth.LoginSource;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.account.Account;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the JWTs of the OpenID provider, and reads the user from their claims.
 *
 * <p>A user's id is the {@code sub} of their ID tokens. Okta's access tokens have it as {@code uid}. Entra ID has a
 * {@code sub} for each application, so its {@code oid} is the user's alias. Other providers use these two names for a
 * login name or an organization, which must not make two people one.
 *
 * <p><b>Threading</b>: thread-safe. Blocks only for keys, and only a caller that allows it.
 */
final class Provider implements LoginSource {

    static final int CLOCK_SKEW_SECONDS = 30;
    private static final int TOKEN_MAX = 16_384;
    private static final int SUBJECT_MAX = 255;
    private static final Pattern OKTA_ID = Pattern.compile("00u\\p{Alnum}{1,64}");

    private static final Set<JWSAlgorithm> ALGORITHMS = Stream.concat(
                    JWSAlgorithm.Family.RSA.stream(), JWSAlgorithm.Family.EC.stream())
            .collect(Collectors.toSet());

    private static final DefaultJOSEObjectTypeVerifier<SecurityContext> TYPES = new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), new JOSEObjectType("application/at+jwt"), null);

    /** The claims of a JWT, and the keys that it was verified with. */
    record Verified(JWTClaimsSet claims, JWKSet keys) {}

    private final OidcConfig config;
    private final ProviderDiscovery discovery;
    private final LongSupplier wallMillis;

    Provider(OidcConfig config, ProviderDiscovery discovery, LongSupplier wallMillis) {
        this.config = config;
        this.discovery = discovery;
        this.wallMillis = wallMillis;
    }

    @Override
    public String name() {
        return "oidc";
    }

    @Override
    public LoginSource.Status status() {
        return new LoginSource.Status(name(), config.issuer(), discovery.problem());
    }

    @Override
    public String probe() throws IOException {
        return discovery.probe();
    }

    @Override
    public void recall(String memo) {
        discovery.recall(memo);
    }

    @Override
    public CompletionStage<?> whenKeysLoaded() {
        return discovery.whenLoaded();
    }

    @Override
    public boolean takesTokens() {
        return !config.audiences().isEmpty();
    }

    @Override
    public boolean vouchesForAliases() {
        return discovery.isPairwise();
    }

    @Override
    public boolean identifiesAllTokens(Account.External user) {
        String subject = user.id().substring(user.id().indexOf(' ') + 1);
        return OKTA_ID.matcher(subject).matches() || (!user.alias().isEmpty() && vouchesForAliases());
    }

    @Override
    public @Nullable Bearer checkToken(String token, boolean mayBlock, LongPredicate inGrace) throws RefusedException {
        if (token.length() > TOKEN_MAX) {
            throw new RefusedException(token.length() + " characters (expected: at most " + TOKEN_MAX + ")");
        }
        SignedJWT jwt;
        try {
            jwt = SignedJWT.parse(token);
        } catch (ParseException | RuntimeException notAJwt) {
            return null;
        }
        return ALGORITHMS.contains(jwt.getHeader().getAlgorithm())
                ? bearer(verify(jwt, (claims, context) -> checkClaims(claims, inGrace), mayBlock))
                : null;
    }

    /** A JWT that is in the grace of an outage is checked as of its expiry. */
    private void checkClaims(JWTClaimsSet claims, LongPredicate inGrace) throws BadJWTException {
        long now = wallMillis.getAsLong();
        Date expiry = claims.getExpirationTime();
        boolean excused = expiry != null && endMillis(expiry) <= now && inGrace.test(endMillis(expiry));
        // Nimbus asks these sets for null, which immutable ones reject.
        var rules =
                new DefaultJWTClaimsVerifier<SecurityContext>(
                        new HashSet<>(config.audiences()),
                        new JWTClaimsSet.Builder().issuer(config.issuer()).build(),
                        new HashSet<>(List.of("sub", "exp")),
                        null) {
                    @Override
                    protected Date currentTime() {
                        return excused ? expiry : Date.from(Instant.ofEpochMilli(now));
                    }
                };
        rules.setMaxClockSkew(CLOCK_SKEW_SECONDS);
        rules.verify(claims, null);
        // Nimbus counts a claim as present whose value is null.
        if (expiry == null) {
            throw new BadJWTException("JWT has no exp claim");
        }
    }

    private static long endMillis(Date expiry) {
        return TimeUnit.SECONDS.toMillis(expiry.toInstant().getEpochSecond() + CLOCK_SKEW_SECONDS);
    }

    // The keys are the same object until they change.
    @SuppressWarnings("ReferenceEquality")
    private Bearer bearer(Verified verified) throws RefusedException {
        JWKSet keys = verified.keys();
        JWTClaimsSet claims = verified.claims();
        Date issued = claims.getIssueTime();
        String subject = subject(claims.getClaims());
        String id = claims.getClaim("uid") instanceof String uid
                        && OKTA_ID.matcher(uid).matches()
                ? uid
                : subject;
        return new Bearer(
                user(id, claims.getClaims(), null),
                id(subject),
                issued == null
                        ? 0
                        : TimeUnit.SECONDS.toMillis(issued.toInstant().getEpochSecond() - CLOCK_SKEW_SECONDS),
                endMillis(claims.getExpirationTime()),
                () -> discovery.current(false).keys() == keys);
    }

    /** Checks the claims first, so that an expired or foreign token neither costs a signature check nor loads keys. */
    Verified verify(JWT jwt, JWTClaimsSetVerifier<?> rules, boolean mayBlock) throws RefusedException {
        if (!(jwt instanceof SignedJWT signed)
                || !ALGORITHMS.contains(signed.getHeader().getAlgorithm())) {
            throw new RefusedException(
                    "alg: " + jwt.getHeader().getAlgorithm() + " (expected: an RSA or ECDSA signature)");
        }
        JWTClaimsSet claims;
        try {
            TYPES.verify(signed.getHeader().getType(), null);
            claims = signed.getJWTClaimsSet();
            String issuer = claims.getIssuer();
            if (issuer != null && !issuer.equals(config.issuer())) {
                throw new RefusedException(
                        "JWT issuer: " + UntrustedText.truncate(issuer, 128) + " (expected: " + config.issuer() + ")");
            }
            rules.verify(claims, null);
        } catch (BadJOSEException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        } catch (ParseException | RuntimeException e) {
            throw new RefusedException("JWT has malformed claims");
        }
        JWKSet keys = discovery.current(mayBlock).keys();
        if (!isSignedBy(signed, keys)) {
            keys = discovery.reloaded(mayBlock).keys();
            if (!isSignedBy(signed, keys)) {
                throw new RefusedException("JWT signature matches no key of the provider");
            }
        }
        return new Verified(claims, keys);
    }

    /** Tries each key by itself, because Nimbus gives up at the first one that does not suit the algorithm. */
    private static boolean isSignedBy(SignedJWT jwt, JWKSet keys) {
        return keys.getKeys().stream().anyMatch(key -> isSignedBy(jwt, key));
    }

    private static boolean isSignedBy(SignedJWT jwt, JWK key) {
        DefaultJOSEProcessor<SecurityContext> processor = new DefaultJOSEProcessor<>();
        processor.setJWSTypeVerifier(TYPES);
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(ALGORITHMS, new ImmutableJWKSet<>(new JWKSet(key))));
        try {
            processor.process(jwt, null);
            return true;
        } catch (BadJOSEException | JOSEException mismatch) {
            return false;
        }
    }

    static String subject(Map<String, Object> claims) throws RefusedException {
        if (!(claims.get("sub") instanceof String subject) || subject.isBlank() || subject.length() > SUBJECT_MAX) {
            throw new RefusedException("JWT sub claim rejected (expected: 1 to " + SUBJECT_MAX + " characters)");
        }
        return subject;
    }

    /** {@code gap} says why the claims may lack groups, if the caller knows a reason. */
    LoginSource.User user(String subject, Map<String, Object> claims, @Nullable String gap) {
        String login = Stream.of(config.usernameClaim(), "email")
                .flatMap(name -> texts(claim(claims, name)))
                .findFirst()
                .orElse(Objects.toString(claims.get("sub")));
        Set<String> groups = config.groupsClaims().stream()
                .flatMap(name -> texts(claim(claims, name)))
                .collect(Collectors.toUnmodifiableSet());
        // See OpenID Connect Core, 5.6.2. Entra ID does this beyond 200 groups.
        String leftOut = config.groupsClaims().stream()
                .filter(name -> claim(claims, name) == null && claim(claims, "_claim_names." + name) != null)
                .map(name -> "the provider has left out the claim " + name
                        + " (expected: fewer groups; let it send only those that are assigned to the application)")
                .findFirst()
                .orElse(gap);
        return new LoginSource.User(id(subject), login, groups, alias(claims, login), leftOut);
    }

    private String id(String subject) {
        return config.issuer() + " " + subject;
    }

    /** Where many people may share an {@code oid}, it counts only together with the login name. */
    private String alias(Map<String, Object> claims, String login) {
        if (!(claims.get("oid") instanceof String oid) || oid.isBlank()) {
            return "";
        }
        String shared = id(oid) + (vouchesForAliases() ? "" : " " + login);
        return "oid " + Hashing.sha256().hashString(shared, StandardCharsets.UTF_8);
    }

    boolean hasGroups(Map<String, Object> claims) {
        return config.groupsClaims().stream().anyMatch(name -> claim(claims, name) != null);
    }

    /** A dot leads into an object, unless it is part of a name, as in claims that are named by a URL. */
    private static @Nullable Object claim(Map<?, ?> claims, String path) {
        Object value = claims.get(path);
        for (int dot = path.indexOf('.'); value == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                value = claim(inner, path.substring(dot + 1));
            }
        }
        return value;
    }

    private static Stream<String> texts(@Nullable Object claim) {
        Stream<?> values = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
        return values.filter(String.class::isInstance).map(String.class::cast).filter(text -> !text.isBlank());
    }
}

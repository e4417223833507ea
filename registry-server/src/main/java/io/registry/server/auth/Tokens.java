package io.registry.server.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.json.Utf8Json;
import io.registry.server.auth.Authenticator.Identity;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.account.VerifyingKey;
import io.registry.server.core.persistent.PersistentStore;
import java.text.ParseException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies tokens. A token is an HS256 JWT (RFC 7519) with a key id, user, expiry and password version, so
 * changing the password or deleting the user invalidates it. Only the claims written here are accepted, and no
 * claim is used before it is verified.
 *
 * <p>A token also has a {@linkplain LoginProofs proof}, which the newest stored key signs,
 * whether or not keys are configured. Only a restored cluster, which lacks the token's key, verifies that.
 *
 * <p>A login with an {@link ApiTokens API token} has that token's id in place of the password version, and stands for it.
 *
 * <p><b>Threading</b>: thread-safe. Verified tokens are cached.
 */
public final class Tokens {

    static final String EXPIRED = RegistryEvent.Refused.EXPIRED;

    private static final int CACHED_MAX = 16_384;
    private static final int VERSION_BYTES = 8;

    /** Nimbus skips the characters that Base64 lacks. */
    private static final Pattern FORM = Pattern.compile("[\\w.-]{1,2048}");

    private static final Pattern PAYLOAD =
            Pattern.compile("\\{\"sub\":\"([^\"\\\\]{1,256})\",\"exp\":(\\d{1,12}),\"ver\":\"([0-9a-f]{16})\""
                    + "(?:,\"sig\":\"([\\w-]{86})\")?}");

    /** Clients check every 5 s whether to log in again, and some wait until the token has expired. */
    private static final Duration GRACE = Duration.ofSeconds(15);

    private final PersistentStore store;
    private final ApiTokens apiTokens;
    private final List<SigningKey> given;
    private final Duration life;
    private final LongSupplier wallMillis;
    private final long startedAtMillis;
    private final Cache<String, Verified> verified =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();
    private final LoginProofs proofs = new LoginProofs();

    /** {@code keyHolds} says whether the key that verified the token is still accepted at a time. */
    private record Verified(Account account, LongPredicate keyHolds, long endMillis, Identity identity) {}

    /**
     * Creates the issuer.
     *
     * @param given configured keys, or empty. The first one signs, and stored keys expire after one token lifetime
     * @param life the token lifetime reported to clients
     */
    public Tokens(PersistentStore store, List<SigningKey> given, Duration life, LongSupplier wallMillis) {
        this.store = store;
        this.apiTokens = new ApiTokens(store, wallMillis);
        this.given = List.copyOf(given);
        this.life = life;
        this.wallMillis = wallMillis;
        this.startedAtMillis = wallMillis.getAsLong();
    }

    /** Returns the token lifetime reported to clients. */
    public Duration life() {
        return life;
    }

    /** Returns how long a token is accepted: the reported lifetime plus a grace period. */
    public Duration acceptedFor() {
        return life.plus(GRACE);
    }

    /** Returns whether the keys come from the settings, in which case the server cannot rotate them. */
    public boolean hasConfiguredKeys() {
        return !given.isEmpty();
    }

    ApiTokens apiTokens() {
        return apiTokens;
    }

    public String issue(Account account) {
        return issue(account, life);
    }

    public String issue(Account account, Duration lifetime) {
        return issue(account.name(), version(account), lifetime);
    }

    /** Issues a token that allows what an API token allows, and ends with it at the latest. */
    public String issue(String user, Principal.Token token) {
        return issue(user, token.id(), life);
    }

    private String issue(String user, String version, Duration lifetime) {
        SigningKey stored = store.state().accounts().newestKey();
        SigningKey key = given.isEmpty() ? stored : given.get(0);
        if (key == null) {
            throw new RegistryException(ErrorCode.NOT_READY, "no key to sign with yet, please try again later!");
        }
        long end = wallMillis.getAsLong() / 1000 + lifetime.plus(GRACE).toSeconds();
        Utf8Json payload = new Utf8Json(256)
                .beginObject()
                .field("sub", user)
                .field("exp", end)
                .field("ver", version);
        if (stored != null) {
            payload.field("sig", proofs.make(stored, user, version, end));
        }
        JWSHeader header =
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID(key.id()).build();
        try {
            JWSObject token =
                    new JWSObject(header, new Payload(payload.endObject().toBytes()));
            token.sign(new MACSigner(Base64.getDecoder().decode(key.secret())));
            return token.serialize();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns null unless the password has the form of an API token. */
    public @Nullable Identity checkAsPassword(String user, String password) {
        if (!ApiTokens.hasForm(password)) {
            return null;
        }
        ApiToken token = apiTokens.find(password);
        return token != null && token.user().equals(user) ? apiTokens.use(token) : Identity.unknown(Logins.WRONG_LOGIN);
    }

    /** Verifies a login token or an API token. */
    public Identity check(String token) {
        return check(token, caller -> false);
    }

    /** Also accepts the expired login of a caller who is in the grace of an outage. */
    Identity check(String token, Predicate<Principal> inGrace) {
        if (ApiTokens.hasPrefix(token)) {
            return apiTokens.use(apiTokens.find(token));
        }
        Verified before = verified.getIfPresent(token);
        if (before != null && isStillValid(before)) {
            Principal.Token source = before.identity().principal().token();
            return source == null ? before.identity() : apiTokens.use(apiTokens.stored(source.id()));
        }
        return verify(token, inGrace);
    }

    private boolean isStillValid(Verified before) {
        long now = wallMillis.getAsLong();
        Account account = store.state().accounts().user(before.account().name());
        return now < before.endMillis()
                && account != null
                && account.passwordHash().equals(before.account().passwordHash())
                && before.keyHolds().test(now);
    }

    private Identity verify(String token, Predicate<Principal> inGrace) {
        if (!FORM.matcher(token).matches()) {
            return Identity.unknown("token invalid!");
        }
        JOSEObject parsed;
        try {
            parsed = JOSEObject.parse(token);
        } catch (ParseException | RuntimeException e) {
            return Identity.unknown("token invalid!");
        }
        if (!(parsed instanceof JWSObject signed)
                || !JWSAlgorithm.HS256.equals(signed.getHeader().getAlgorithm())) {
            return Identity.unknown(RegistryEvent.Refused.OTHER_ALGORITHM);
        }
        long now = wallMillis.getAsLong();
        String id = Objects.requireNonNullElse(signed.getHeader().getKeyID(), "");
        SigningKey key = key(id, now);
        Matcher claims = PAYLOAD.matcher(signed.getPayload().toString());
        if (key == null) {
            VerifyingKey restored = claims.matches() ? restoredKey(id, claims, now) : null;
            return restored == null
                    ? Identity.unknown(RegistryEvent.Refused.OTHER_KEY)
                    : checkClaims(token, at -> isAccepted(restored, at), claims, now, inGrace);
        }
        if (!isSignedBy(key, signed)) {
            return Identity.unknown(RegistryEvent.Refused.OTHER_KEY);
        }
        if (!claims.matches()) {
            return Identity.unknown("token invalid!");
        }
        return checkClaims(token, at -> key.equals(key(key.id(), at)), claims, now, inGrace);
    }

    /**
     * Returns the key from a backup that verifies the proof of a token. A token of a configured key does not name the key
     * of its proof. Where keys are configured, they alone decide on such a token, so that removing one ends its logins.
     */
    private @Nullable VerifyingKey restoredKey(String id, Matcher claims, long now) {
        String proof = claims.group(4);
        if (proof == null) {
            return null;
        }
        boolean anyKey = id.startsWith(SigningKey.GIVEN_PREFIX) && given.isEmpty();
        long end = Long.parseLong(claims.group(2));
        for (VerifyingKey key : store.state().accounts().verifyingKeys().values()) {
            if ((anyKey || key.id().equals(id))
                    && key.isValidAt(now)
                    && proofs.verifies(key, claims.group(1), claims.group(3), end, proof)) {
                return key;
            }
        }
        return null;
    }

    private boolean isAccepted(VerifyingKey key, long now) {
        return key.isValidAt(now)
                && key.equals(store.state().accounts().verifyingKeys().get(key.id()));
    }

    private Identity checkClaims(
            String token, LongPredicate keyHolds, Matcher claims, long now, Predicate<Principal> inGrace) {
        long end = Long.parseLong(claims.group(2)) * 1000;
        Account account = store.state().accounts().user(claims.group(1));
        if (now >= end) {
            Principal caller =
                    account != null && version(account).equals(claims.group(3)) ? Principal.of(account, end) : null;
            return caller != null && inGrace.test(caller) ? Identity.of(caller) : Identity.unknown(EXPIRED);
        }
        if (account == null) {
            return Identity.unknown(Logins.UNKNOWN);
        }
        ApiToken source = apiTokens.stored(claims.group(3));
        if (source == null && !version(account).equals(claims.group(3))) {
            return Identity.unknown("token invalid!");
        }
        Identity identity = source == null ? Identity.of(Principal.of(account, end)) : apiTokens.use(source);
        if (identity.problem() == null) {
            verified.put(token, new Verified(account, keyHolds, end, identity));
        }
        return identity;
    }

    private @Nullable SigningKey key(String id, long now) {
        for (SigningKey each : given) {
            if (each.id().equals(id)) {
                return each;
            }
        }
        // With configured keys, stored keys only serve tokens that were issued before this start.
        boolean over =
                !given.isEmpty() && now >= startedAtMillis + acceptedFor().toMillis();
        SigningKey key = over ? null : store.state().accounts().keys().get(id);
        return key != null && key.isValidAt(now) ? key : null;
    }

    private static boolean isSignedBy(SigningKey key, JWSObject token) {
        try {
            return token.verify(new MACVerifier(Base64.getDecoder().decode(key.secret())));
        } catch (JOSEException e) {
            return false;
        }
    }

    /** Differs after each password change, because the hash contains a new salt. */
    private static String version(Account account) {
        return HexFormat.of().formatHex(Arrays.copyOf(Digests.sha256(account.passwordHash()), VERSION_BYTES));
    }
}

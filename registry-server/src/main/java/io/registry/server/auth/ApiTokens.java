package io.registry.server.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.registry.server.auth.Authenticator.Identity;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Verifies API tokens, and notes their use in memory. A token is a prefix for secret scanners, its id and 128 random bits.
 * It cannot be guessed, so a quick hash protects it and attempts need no limit.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
public final class ApiTokens {

    static final String ENDED = "token invalid! This API token has been revoked, has expired or never existed";

    /** How far the stored last use may lag. */
    static final Duration USE_PRECISION = Duration.ofMinutes(10);

    private static final String PREFIX = "rgt_";
    private static final int ID_LENGTH = 16;
    private static final int RANDOM_BYTES = 24;
    private static final Pattern FORM = Pattern.compile(PREFIX + "[0-9a-f]{" + 2 * RANDOM_BYTES + "}");
    private static final int CACHED_MAX = 16_384;

    private final PersistentStore store;
    private final LongSupplier wallMillis;

    /** Maps the text of a token to its id. */
    private final Cache<String, String> verified =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    /** The last use on this member, by id. */
    private final Map<String, AtomicLong> uses = new ConcurrentHashMap<>();

    ApiTokens(PersistentStore store, LongSupplier wallMillis) {
        this.store = store;
        this.wallMillis = wallMillis;
    }

    public static boolean hasForm(String text) {
        return hasPrefix(text) && FORM.matcher(text).matches();
    }

    /** Returns a claimed user name without any token in it, for a log. Other servers take a token in that place. */
    static String masked(String user) {
        return FORM.matcher(user).replaceAll(PREFIX + "***");
    }

    static boolean hasPrefix(String text) {
        return text.startsWith(PREFIX);
    }

    static String generate(Secrets secrets) {
        return PREFIX + HexFormat.of().formatHex(secrets.bytes(RANDOM_BYTES));
    }

    static String id(String text) {
        return text.substring(PREFIX.length(), PREFIX.length() + ID_LENGTH);
    }

    static String hash(String text) {
        return HexFormat.of().formatHex(Digests.sha256(text));
    }

    /** Returns the stored token with this text, even if it has expired. */
    @Nullable
    ApiToken find(String text) {
        String id = verified.getIfPresent(text);
        if (id != null) {
            return stored(id);
        }
        ApiToken token = hasForm(text) ? stored(id(text)) : null;
        if (token == null
                || !MessageDigest.isEqual(
                        hash(text).getBytes(StandardCharsets.UTF_8),
                        token.hash().getBytes(StandardCharsets.UTF_8))) {
            return null;
        }
        verified.put(text, token.id());
        return token;
    }

    @Nullable
    ApiToken stored(String id) {
        return store.state().accounts().tokens().get(id);
    }

    /** Identifies a caller who has proved to hold a token. */
    Identity use(@Nullable ApiToken token) {
        long now = wallMillis.getAsLong();
        if (token == null || token.isExpired(now)) {
            return Identity.unknown(token == null ? ENDED : Tokens.EXPIRED);
        }
        AtomicLong last = uses.computeIfAbsent(token.id(), id -> new AtomicLong(now));
        if (last.get() < now) {
            last.lazySet(now);
        }
        return Identity.of(Principal.of(token));
    }

    long lastUsedMillis(ApiToken token) {
        AtomicLong here = uses.get(token.id());
        return Math.max(token.lastUsedMillis(), here == null ? 0 : here.get());
    }

    /** Returns the uses that the stored state lags too far behind, and forgets revoked tokens. */
    List<ApiToken.Use> unrecordedUses() {
        List<ApiToken.Use> due = new ArrayList<>();
        uses.forEach((id, last) -> {
            ApiToken token = stored(id);
            if (token == null) {
                uses.remove(id);
            } else if (last.get() - token.lastUsedMillis() >= USE_PRECISION.toMillis()) {
                due.add(new ApiToken.Use(id, last.get()));
            }
        });
        return due;
    }
}

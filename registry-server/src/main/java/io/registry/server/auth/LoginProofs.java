package io.registry.server.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.account.VerifyingKey;
import io.registry.server.storage.SigningKeyPair;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

/**
 * Makes and checks the <i>proof</i> of a login: a signature of its claims, which a cluster that was restored from a backup
 * can verify without knowing a secret.
 *
 * <p>A signature costs as much as all the rest of a login, and the replicas of an application log in together. So a proof
 * covers only the {@link #PERIOD} in which the login expires, and their logins share it. The holder of a login can thus
 * make a restored cluster accept it until the end of that period.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class LoginProofs {

    /** Part of the format of tokens. */
    private static final Duration PERIOD = Duration.ofMinutes(5);

    private static final int CACHED_MAX = 2_048;

    private final Cache<Signed, String> made =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();
    private final Cache<Checked, Boolean> valid =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    private record Signed(SigningKey key, String message) {}

    private record Checked(VerifyingKey key, String message, String proof) {}

    /** Returns the proof in Base64 for URLs. */
    String make(SigningKey key, String user, String version, long endSeconds) {
        Signed signed = new Signed(key, message(user, version, endSeconds));
        String proof = made.getIfPresent(signed);
        if (proof == null) {
            byte[] signature = new SigningKeyPair(key).sign(signed.message().getBytes(StandardCharsets.UTF_8));
            proof = Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
            made.put(signed, proof);
        }
        return proof;
    }

    /** The proof must be in Base64 for URLs. */
    boolean verifies(VerifyingKey key, String user, String version, long endSeconds, String proof) {
        Checked checked = new Checked(key, message(user, version, endSeconds), proof);
        if (valid.getIfPresent(checked) != null) {
            return true;
        }
        boolean verifies = SigningKeyPair.verifies(
                key,
                checked.message().getBytes(StandardCharsets.UTF_8),
                Base64.getUrlDecoder().decode(proof));
        if (verifies) {
            valid.put(checked, true);
        }
        return verifies;
    }

    /** Only the last part may have spaces, so no other claims give the same text. */
    private static String message(String user, String version, long endSeconds) {
        return endSeconds / PERIOD.toSeconds() + " " + version + " " + user;
    }
}

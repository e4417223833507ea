package io.registry.server.auth;

import io.registry.server.core.model.account.SigningKey;
import java.security.SecureRandom;
import java.util.Base64;

/**
 * Generates random passwords, keys and salts.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class Secrets {

    /** The output size of HMAC-SHA256. A longer key adds no strength. */
    static final int KEY_BYTES = 32;

    /** Omits characters that look alike. */
    private static final String LETTERS = "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

    private static final int PASSWORD_LENGTH = 24;
    private static final int ID_BYTES = 6;

    private final SecureRandom random = new SecureRandom();

    /** Returns a password of some 137 bits. */
    public String password() {
        return random.ints(PASSWORD_LENGTH, 0, LETTERS.length())
                .mapToObj(at -> LETTERS.substring(at, at + 1))
                .collect(java.util.stream.Collectors.joining());
    }

    /** Returns a new signing key that does not expire. */
    public SigningKey signingKey(long wallMillis) {
        String id = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes(ID_BYTES));
        return new SigningKey(id, Base64.getEncoder().encodeToString(bytes(KEY_BYTES)), wallMillis, 0);
    }

    byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}

package io.registry.server.auth;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.concurrent.ConcurrencyLimit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import org.springframework.security.crypto.password.PasswordEncoder;

/**
 * Hashes passwords with bcrypt. Concurrency and queue are bounded, so a flood of logins cannot use all processors.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
public final class BcryptPasswords implements Passwords {

    /** The base-2 logarithm of the rounds: about 50 ms on one processor. */
    public static final int COST = 10;

    private static final int WAITING_MAX = 32;
    private static final Duration WAIT_MAX = Duration.ofSeconds(3);

    /** Compared instead of an empty or oversized password. The encoder would skip hashing an empty one. */
    private static final String PLACEHOLDER = "something";

    private final PasswordEncoder encoder;
    private final ConcurrencyLimit limit;

    /** Uses at most half of the processors. */
    public BcryptPasswords(int processors, int cost) {
        this(processors, new BCryptPasswordEncoder(cost));
    }

    BcryptPasswords(int processors, PasswordEncoder encoder) {
        this.encoder = encoder;
        int parallel = Math.max(1, processors / 2);
        this.limit = new ConcurrencyLimit(parallel, parallel + WAITING_MAX, WAIT_MAX, BcryptPasswords::overloaded);
    }

    @Override
    public String hash(String password) {
        return limit.run(() -> {
            String hash = encoder.encode(password);
            if (hash == null) {
                throw new IllegalStateException("hash: null (expected: one)");
            }
            return hash;
        });
    }

    @Override
    public boolean matches(String password, String hash) {
        // bcrypt would truncate an oversized password. Reject it, and an empty one, in the usual time.
        int bytes = password.getBytes(StandardCharsets.UTF_8).length;
        boolean fits = bytes > 0 && bytes <= BYTES_MAX;
        return limit.run(() -> encoder.matches(fits ? password : PLACEHOLDER, hash) && fits);
    }

    public static RegistryException overloaded() {
        return new RegistryException(ErrorCode.OVERLOADED, "too many logins are in progress, please try again later!");
    }
}

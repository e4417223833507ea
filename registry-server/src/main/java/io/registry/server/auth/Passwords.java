package io.registry.server.auth;

/**
 * A slow password hash.
 *
 * <p><b>Threading</b>: any thread but the loop. A call can take tenths of a second, and few run at once.
 *
 * <p><b>Errors</b>: {@code RegistryException} with {@code OVERLOADED} if too many calls wait.
 */
public interface Passwords {

    /** The longest password, in bytes of UTF-8. */
    int BYTES_MAX = 72;

    /** Returns the hash of a password, with a new salt. */
    String hash(String password);

    boolean matches(String password, String hash);
}

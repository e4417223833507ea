package io.registry.server.auth;

import io.registry.server.codec.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** Digests that identify secrets without storing them. */
final class Digests {

    private Digests() {}

    /** Each string is prefixed with a byte that UTF-8 never uses, so the boundaries are unambiguous. */
    static byte[] sha256(String... texts) {
        MessageDigest digest = Sha256.begin();
        for (String text : texts) {
            digest.update((byte) 0xFF);
            digest.update(text.getBytes(StandardCharsets.UTF_8));
        }
        return digest.digest();
    }
}

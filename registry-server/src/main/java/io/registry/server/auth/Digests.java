package io.registry.server.auth;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;

/** Digests that identify secrets without storing them. */
final class Digests {

    private Digests() {}

    /** Each string is prefixed with a byte that UTF-8 never uses, so the boundaries are unambiguous. */
    static byte[] sha256(String... texts) {
        Hasher digest = Hashing.sha256().newHasher();
        for (String text : texts) {
            digest.putByte((byte) 0xFF).putString(text, StandardCharsets.UTF_8);
        }
        return digest.hash().asBytes();
    }
}

package io.registry.server.core.config;

import org.jspecify.annotations.Nullable;

/** The port to the algorithm of an {@link Encryption}. Thread-safe. */
public interface TextCipher {

    String newDataKey();

    boolean isDataKey(String candidate);

    /** Returns ASCII. The same key and text always give the same result. */
    String encrypt(String dataKey, String text);

    /** Returns null if the key is malformed, or has not encrypted this. */
    @Nullable
    String decrypt(String dataKey, String ciphertext);
}

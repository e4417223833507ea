package io.registry.server.remote;

import io.registry.server.auth.CipherAes;
import io.registry.server.core.config.ConfigOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Recovers the ciphertext of an entry or a version that another server has decrypted for its response. */
public final class StoredText {
    private StoredText() {}

    /** Returns null if the row's MD5 shows that an unknown plug-in has decrypted it. Some lists have no MD5. */
    public static @Nullable String of(JsonNode row) {
        String text = Json.text(row, "content");
        String dataKey = Json.text(row, "encryptedDataKey");
        String md5 = Json.text(row, "md5");
        if (dataKey.isEmpty() || md5.equals(ConfigOperator.md5(text))) {
            return text;
        }
        CipherAes cipher = new CipherAes();
        String encrypted = cipher.isDataKey(dataKey) ? cipher.encrypt(dataKey, text) : null;
        if (md5.isEmpty()) {
            return encrypted == null || cipher.decrypt(dataKey, text) != null ? text : encrypted;
        }
        return encrypted != null && md5.equals(ConfigOperator.md5(encrypted)) ? encrypted : null;
    }
}

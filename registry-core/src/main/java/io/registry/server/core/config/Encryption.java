package io.registry.server.core.config;

import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Does for entries named {@code cipher-aes-…} what a Nacos server does with its plug-in, if that is turned on. All other texts
 * are stored and returned as sent. No error quotes a text or a key. Thread-safe.
 */
public final class Encryption {

    private static final String PREFIX = "cipher-";
    private static final int CHECKSUMS_MAX = 10_000;

    private final @Nullable TextCipher aes;
    private final int textBytesMax;

    /** By the MD5 and the key of the ciphertext, so that a poll does not decrypt it. */
    private final Map<String, String> plainMd5s = new ConcurrentHashMap<>();

    Encryption(@Nullable TextCipher aes, int textBytesMax) {
        this.aes = aes;
        this.textBytesMax = textBytesMax;
    }

    /** Returns the plug-in that a name selects, or null. */
    private static @Nullable String algorithm(ConfigKey key) {
        return key.dataId().startsWith(PREFIX) ? key.dataId().split("-", 3)[1] : null;
    }

    private boolean covers(ConfigKey key) {
        return aes != null && "aes".equals(algorithm(key));
    }

    /** Returns whether an entry is plain, although a publication would be encrypted now. */
    boolean lacks(ConfigKey key, ConfigEntry entry) {
        return covers(key) && entry.encryptedDataKey().isEmpty();
    }

    /** Returns null if the entry is not encrypted, or this server cannot decrypt it. */
    public @Nullable String decrypt(ConfigKey key, ConfigEntry entry) {
        return aes != null && covers(key) ? aes.decrypt(entry.encryptedDataKey(), entry.text()) : null;
    }

    /** Returns the plain text, or null if this server cannot decrypt it. */
    public @Nullable String readable(ConfigKey key, ConfigEntry entry) {
        return entry.encryptedDataKey().isEmpty() ? entry.text() : decrypt(key, entry);
    }

    /** Returns whether all of a text is a secret. */
    public static boolean isSecret(ConfigKey key, ConfigEntry entry) {
        return algorithm(key) != null || !entry.encryptedDataKey().isEmpty();
    }

    /** Returns the decrypted text, or else the stored one. */
    public String text(ConfigKey key, ConfigEntry entry) {
        return Objects.requireNonNullElse(decrypt(key, entry), entry.text());
    }

    /** Returns the MD5 of {@link #text}. A client that reads over HTTP computes that one. */
    String md5(ConfigKey key, ConfigEntry entry) {
        if (!covers(key)) {
            return entry.md5();
        }
        if (plainMd5s.size() > CHECKSUMS_MAX) {
            plainMd5s.clear();
        }
        return plainMd5s.computeIfAbsent(
                entry.md5() + entry.encryptedDataKey(),
                unused -> Drafts.md5(text(key, entry).getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns a {@linkplain #readable readable} entry with another plain content. It keeps its key, so all members agree. */
    ConfigEntry withContent(ConfigEntry entry, String plain) {
        String dataKey = entry.encryptedDataKey();
        String content = aes == null || dataKey.isEmpty() ? plain : aes.encrypt(dataKey, plain);
        return new ConfigEntry(
                        content,
                        ConfigOperator.md5(content),
                        entry.type(),
                        dataKey,
                        entry.application(),
                        entry.createdMillis(),
                        entry.changedMillis(),
                        entry.writeId(),
                        entry.description(),
                        entry.tags(),
                        entry.id())
                .sharingText(entry);
    }

    /** Encrypts a draft without a key, and checks one with a key. An unchanged text keeps its ciphertext, so no listener wakes. */
    Draft encrypt(ConfigKey key, Draft draft, @Nullable ConfigEntry before) {
        String text = draft.text();
        if (aes == null || !covers(key) || text == null || text.isBlank()) {
            return draft;
        }
        if (!draft.encryptedDataKey().isEmpty()) {
            checkDecrypts(aes, text, draft.encryptedDataKey());
            return draft;
        }
        String dataKey =
                before != null && text.equals(decrypt(key, before)) ? before.encryptedDataKey() : aes.newDataKey();
        String encrypted = aes.encrypt(dataKey, text);
        if (encrypted.length() > textBytesMax) {
            throw Fault.badParameter(
                    "content", encrypted.length() + " bytes once encrypted", "at most " + textBytesMax);
        }
        return draft.withText(encrypted, dataKey);
    }

    private static void checkDecrypts(TextCipher cipher, String text, String dataKey) {
        if (!cipher.isDataKey(dataKey)) {
            throw Fault.badParameter(
                    "encryptedDataKey", "malformed", "the Base64 of 32, 48 or 64 hexadecimal digits, or none");
        }
        if (cipher.decrypt(dataKey, text) == null) {
            throw Fault.badParameter(
                    "content",
                    "not encrypted with this encryptedDataKey",
                    "its ciphertext, or plain text without a key");
        }
    }

    /** Returns what to publish for a copy of an entry. Throws if the new name needs a conversion that this server cannot do. */
    public Draft copy(ConfigKey source, ConfigEntry entry, ConfigKey target) {
        Draft same = new Draft(
                entry.text(),
                entry.type(),
                entry.encryptedDataKey(),
                entry.application(),
                entry.description(),
                entry.tags());
        boolean hasKey = !entry.encryptedDataKey().isEmpty();
        if (Objects.equals(algorithm(source), algorithm(target)) || algorithm(source) != null && !hasKey) {
            return same;
        }
        String plain = hasKey ? decrypt(source, entry) : entry.text();
        if (plain == null || algorithm(target) != null && !covers(target)) {
            throw Fault.badParameter(
                    "copy of " + source.dataId(),
                    target.dataId(),
                    "a name with the same encryption; only cipher-aes- is converted, with registry.config.cipher-aes=true");
        }
        return same.withText(plain, "");
    }
}

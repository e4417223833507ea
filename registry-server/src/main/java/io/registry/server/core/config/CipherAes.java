package io.registry.server.core.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The format of Nacos's encryption plug-in {@code aes}. A data key is the Base64 of an AES key's hexadecimal digits, of which
 * the first 16 are also the IV. It is not wrapped, so whoever has an entry can decrypt it. Thread-safe.
 */
public final class CipherAes {

    private static final Pattern KEY_DIGITS = Pattern.compile("(?:\\p{XDigit}{16}){2,4}");
    private static final int BLOCK_BYTES = 16;
    private static final HexFormat HEX = HexFormat.of();
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String digits;

    private CipherAes(String digits) {
        this.digits = digits;
    }

    /** Has 128 bits, which every JDK of a client can use. */
    static CipherAes withNewKey() {
        byte[] key = new byte[BLOCK_BYTES];
        RANDOM.nextBytes(key);
        return new CipherAes(HEX.formatHex(key));
    }

    /** Returns null for a data key in another format. */
    public static @Nullable CipherAes of(String dataKey) {
        try {
            String digits = new String(Base64.getDecoder().decode(dataKey), StandardCharsets.US_ASCII);
            return KEY_DIGITS.matcher(digits).matches() ? new CipherAes(digits) : null;
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    String dataKey() {
        return Base64.getEncoder().encodeToString(digits.getBytes(StandardCharsets.US_ASCII));
    }

    static long encryptedBytes(int plainBytes) {
        return 2L * (plainBytes / BLOCK_BYTES + 1) * BLOCK_BYTES;
    }

    /** The same key and text always give the same result. */
    public String encrypt(String text) {
        try {
            return HEX.formatHex(cipher(Cipher.ENCRYPT_MODE).doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has AES", e);
        }
    }

    /** Returns null if the argument is not a text that this key has encrypted. */
    public @Nullable String decrypt(String ciphertext) {
        try {
            byte[] plain = cipher(Cipher.DECRYPT_MODE).doFinal(HEX.parseHex(ciphertext));
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(plain))
                    .toString();
        } catch (GeneralSecurityException | CharacterCodingException | IllegalArgumentException e) {
            return null;
        }
    }

    private Cipher cipher(int mode) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
        cipher.init(
                mode,
                new SecretKeySpec(HEX.parseHex(digits), "AES"),
                new IvParameterSpec(digits.getBytes(StandardCharsets.US_ASCII), 0, BLOCK_BYTES));
        return cipher;
    }
}

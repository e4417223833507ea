package io.registry.server.auth;

import io.registry.server.core.config.TextCipher;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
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
public final class CipherAes implements TextCipher {

    private static final Pattern KEY_DIGITS = Pattern.compile("(?:\\p{XDigit}{16}){2,4}");
    private static final int BLOCK_BYTES = 16;
    private static final HexFormat HEX = HexFormat.of();

    @Override
    public String newDataKey() {
        String digits = HEX.formatHex(new Secrets().bytes(BLOCK_BYTES));
        return Base64.getEncoder().encodeToString(digits.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public boolean isDataKey(String candidate) {
        try {
            return KEY_DIGITS.matcher(digits(candidate)).matches();
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    private static String digits(String dataKey) {
        return new String(Base64.getDecoder().decode(dataKey), StandardCharsets.US_ASCII);
    }

    @Override
    public String encrypt(String dataKey, String text) {
        try {
            return HEX.formatHex(cipher(Cipher.ENCRYPT_MODE, dataKey).doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has AES", e);
        }
    }

    @Override
    public @Nullable String decrypt(String dataKey, String ciphertext) {
        try {
            byte[] plain = cipher(Cipher.DECRYPT_MODE, dataKey).doFinal(HEX.parseHex(ciphertext));
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(plain))
                    .toString();
        } catch (GeneralSecurityException | CharacterCodingException | IllegalArgumentException e) {
            return null;
        }
    }

    private static Cipher cipher(int mode, String dataKey) throws GeneralSecurityException {
        String digits = digits(dataKey);
        Cipher cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
        cipher.init(
                mode,
                new SecretKeySpec(HEX.parseHex(digits), "AES"),
                new IvParameterSpec(digits.getBytes(StandardCharsets.US_ASCII), 0, BLOCK_BYTES));
        return cipher;
    }
}

package cipher;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.nacos.plugin.encryption.EncryptionPluginManager;
import com.alibaba.nacos.plugin.encryption.spi.EncryptionPluginService;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** A client's encryption plug-in in the format of Nacos's {@code aes}. It shares no code with the server. */
public final class PlugIn implements EncryptionPluginService {
    private static final HexFormat HEX = HexFormat.of();

    /** Runs the main class that the first argument names, with the second. */
    public static void main(String[] args) throws ReflectiveOperationException {
        EncryptionPluginManager.join(new PlugIn());
        Class.forName(args[0]).getMethod("main", String[].class).invoke(null, (Object) new String[] {args[1]});
    }

    @Override
    public String algorithmName() {
        return "aes";
    }

    @Override
    public String generateSecretKey() {
        byte[] key = new byte[24];
        new SecureRandom().nextBytes(key);
        return HEX.formatHex(key);
    }

    @Override
    public String encryptSecretKey(String digits) {
        return Base64.getEncoder().encodeToString(digits.getBytes(UTF_8));
    }

    @Override
    public String decryptSecretKey(String dataKey) {
        return dataKey == null ? "" : new String(Base64.getDecoder().decode(dataKey), UTF_8);
    }

    @Override
    public String encrypt(String digits, String text) {
        return HEX.formatHex(apply(Cipher.ENCRYPT_MODE, digits, text.getBytes(UTF_8)));
    }

    @Override
    public String decrypt(String digits, String text) {
        return digits.isEmpty() ? text : new String(apply(Cipher.DECRYPT_MODE, digits, HEX.parseHex(text)), UTF_8);
    }

    private static byte[] apply(int mode, String digits, byte[] input) {
        try {
            Cipher aes = Cipher.getInstance("AES/CBC/PKCS5Padding");
            var iv = new IvParameterSpec(digits.getBytes(UTF_8), 0, 16);
            aes.init(mode, new SecretKeySpec(HEX.parseHex(digits), "AES"), iv);
            return aes.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}

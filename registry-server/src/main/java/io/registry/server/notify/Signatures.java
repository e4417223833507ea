package io.registry.server.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.server.net.Hmac;
import java.util.Base64;
import javax.crypto.Mac;

/** The signatures that receivers check. Thread-safe. */
public final class Signatures {

    private static final String SECRET_PREFIX = "whsec_";
    private static final int KEY_BYTES_MIN = 24;
    private static final int KEY_BYTES_MAX = 64;

    private Signatures() {}

    /** Returns whether a text has the form that Standard Webhooks prescribes for a secret. */
    public static boolean isWebhookSecret(String secret) {
        try {
            int length = secret.startsWith(SECRET_PREFIX) ? webhookKey(secret).length : 0;
            return length >= KEY_BYTES_MIN && length <= KEY_BYTES_MAX;
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    static String webhook(String secret, String id, long seconds, byte[] body) {
        return "v1," + mac(webhookKey(secret), (id + "." + seconds + ".").getBytes(UTF_8), body);
    }

    static String dingTalk(String secret, long millis) {
        return mac(secret.getBytes(UTF_8), (millis + "\n" + secret).getBytes(UTF_8));
    }

    /** Feishu puts the time into the key, and signs no data. */
    static String feishu(String secret, long seconds) {
        return mac((seconds + "\n" + secret).getBytes(UTF_8));
    }

    private static byte[] webhookKey(String secret) {
        return Base64.getDecoder().decode(secret.substring(SECRET_PREFIX.length()));
    }

    private static String mac(byte[] key, byte[]... data) {
        Mac mac = Hmac.sha256(key);
        for (byte[] part : data) {
            mac.update(part);
        }
        return Base64.getEncoder().encodeToString(mac.doFinal());
    }
}

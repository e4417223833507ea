package io.registry.server.storage;

import com.google.common.hash.Hashing;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.account.VerifyingKey;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;

/**
 * The Ed25519 key pair (RFC 8032) of a {@link SigningKey}. Its private key is a hash of that key's secret, so the pair
 * needs no storage, exists for the keys of earlier versions too, and is replaced with its key. Backups hold public keys
 * that were derived in this way, so the derivation must never change.
 *
 * <p><b>Threading</b>: thread-safe. Each method takes about a millisecond.
 */
public final class SigningKeyPair {

    private static final String ALGORITHM = "Ed25519";

    private final SigningKey key;
    private final byte[] privateKey;

    public SigningKeyPair(SigningKey key) {
        this.key = key;
        this.privateKey = Hashing.sha256()
                .hashString("registry login key pair\n" + key.secret(), StandardCharsets.UTF_8)
                .asBytes();
    }

    public byte[] sign(byte[] message) {
        try {
            Signature signer = Signature.getInstance(ALGORITHM);
            signer.initSign(KeyFactory.getInstance(ALGORITHM)
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, privateKey)));
            signer.update(message);
            return signer.sign();
        } catch (GeneralSecurityException e) {
            throw missing(e);
        }
    }

    /** Returns false for a malformed signature or key too. */
    public static boolean verifies(VerifyingKey key, byte[] message, byte[] signature) {
        try {
            Signature verifier = Signature.getInstance(ALGORITHM);
            verifier.initVerify(KeyFactory.getInstance(ALGORITHM)
                    .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(key.publicKey()))));
            verifier.update(message);
            return verifier.verify(signature);
        } catch (NoSuchAlgorithmException e) {
            throw missing(e);
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            return false;
        }
    }

    VerifyingKey publicHalf() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
            generator.initialize(NamedParameterSpec.ED25519, new GivenBytes(privateKey));
            byte[] encoded = generator.generateKeyPair().getPublic().getEncoded();
            return new VerifyingKey(
                    key.id(),
                    Base64.getEncoder().encodeToString(encoded),
                    key.createdAtMillis(),
                    key.validUntilMillis());
        } catch (GeneralSecurityException e) {
            throw missing(e);
        }
    }

    private static IllegalStateException missing(GeneralSecurityException cause) {
        return new IllegalStateException(ALGORITHM + ": missing (expected: in every Java runtime)", cause);
    }

    /** The JDK calculates a public key only in its generator, which takes its random bytes as the private key. */
    private static final class GivenBytes extends SecureRandom {

        private static final long serialVersionUID = 1;

        private final byte[] given;

        GivenBytes(byte[] given) {
            this.given = given;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(given, 0, bytes, 0, bytes.length);
        }
    }
}

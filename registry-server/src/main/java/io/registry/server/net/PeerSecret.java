package io.registry.server.net;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.crypto.Mac;

/**
 * The cluster's name and shared secret. The secret is never sent.
 *
 * @param second another secret that callers may prove, while the cluster changes its own; empty if there is none
 */
public record PeerSecret(String cluster, String secret, String second) {

    public static final int NONCE_BYTES = 16;

    public static final int PROOF_BYTES = 32;

    private static final SecureRandom NONCES = new SecureRandom();

    public PeerSecret(String cluster, String secret) {
        this(cluster, secret, "");
    }

    /**
     * Returns the secret that a caller has proved, with which the connection goes on; empty if it is neither of the two.
     *
     * @param expected computes the caller's proof from a secret
     */
    public Optional<PeerSecret> provedBy(byte[] proof, Function<PeerSecret, byte[]> expected) {
        return (second.isEmpty() ? Stream.of(secret) : Stream.of(secret, second))
                .map(each -> new PeerSecret(cluster, each))
                .filter(each -> same(proof, expected.apply(each)))
                .findFirst();
    }

    /** Returns a random nonce, which makes a connection's proofs unique. */
    public static byte[] nonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        NONCES.nextBytes(nonce);
        return nonce;
    }

    /** Proves that one side knows the secret. Valid only for these two nonces. */
    public byte[] proof(String side, byte[] callerNonce, byte[] calledNonce) {
        Mac mac = begin(side, callerNonce, calledNonce);
        return mac.doFinal(cluster.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Proves that one side knows the secret. Valid only for these two nonces and this transcript.
     *
     * @param transcript the messages that both sides have sent, in order
     */
    public byte[] proof(String side, byte[] callerNonce, byte[] calledNonce, byte[] transcript) {
        Mac mac = begin(side, callerNonce, calledNonce);
        byte[] name = cluster.getBytes(StandardCharsets.UTF_8);
        // The length prefix makes the boundary between name and transcript unambiguous.
        mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(name.length).array());
        mac.update(name);
        return mac.doFinal(transcript);
    }

    /** Compares two proofs or MACs in constant time. */
    public static boolean same(byte[] one, byte[] other) {
        return MessageDigest.isEqual(one, other);
    }

    private Mac begin(String side, byte[] callerNonce, byte[] calledNonce) {
        Mac mac = Hmac.sha256(secret.getBytes(StandardCharsets.UTF_8));
        mac.update(side.getBytes(StandardCharsets.UTF_8));
        mac.update((byte) 0);
        mac.update(callerNonce);
        mac.update(calledNonce);
        return mac;
    }

    @Override
    public String toString() {
        return cluster + ", ***";
    }
}

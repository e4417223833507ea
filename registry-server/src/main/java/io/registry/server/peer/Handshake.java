package io.registry.server.peer;

import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.net.PeerSecret;
import io.registry.server.peer.StreamCodecs.Challenge;
import io.registry.server.peer.StreamCodecs.Hello;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Mutual authentication by the cluster secret: hello, challenge, the caller's proof, the callee's proof. Each proof
 * covers the hello and the challenge. The caller proves itself first, so an unauthenticated caller receives nothing
 * from which to guess the secret. Not thread-safe.
 */
final class Handshake {

    private static final String CALLER = "peer caller";
    private static final String CALLED = "peer called";

    /** The maximum length of a node id, and of an untrusted name in a message. */
    private static final int NAME_MAX = 64;

    private final PeerConfig config;
    private final String clusterId;
    private final byte[] nonce;

    /** For the callee, from the caller's proof on, the secret that the caller has proved. */
    private PeerSecret secret;

    private byte[] transcript = new byte[0];
    private byte[] otherNonce = new byte[0];
    private @Nullable NodeId peer;
    private long incarnation;
    private int version;

    /** {@code clusterId} is empty if this node knows none. */
    Handshake(PeerConfig config, String clusterId) {
        this(config, clusterId, PeerSecret.nonce());
    }

    /** For tests that need reproducible bytes. A real connection must never reuse a nonce. */
    Handshake(PeerConfig config, String clusterId, byte[] nonce) {
        this.config = config;
        this.clusterId = clusterId;
        this.nonce = nonce;
        this.secret = config.secret();
    }

    byte[] hello() {
        byte[] hello = StreamCodecs.encode(new Hello(
                config.versions().min(),
                config.versions().max(),
                config.secret().cluster(),
                config.self().value(),
                config.incarnation(),
                nonce,
                clusterId));
        append(hello);
        return hello;
    }

    /** Callee: validates the hello and returns the challenge. */
    byte[] challenge(byte[] hello) throws RefusedException {
        Hello caller = read("Hello", hello, StreamCodecs::hello);
        if (!caller.cluster().equals(config.secret().cluster())) {
            throw new RefusedException("registry.cluster.name: " + sanitize(caller.cluster()) + " (expected: "
                    + config.secret().cluster() + ")");
        }
        checkCluster(caller.clusterId());
        PeerConfig.Versions mine = config.versions();
        version = Math.min(mine.max(), caller.versionMax());
        if (version < Math.max(mine.min(), caller.versionMin())) {
            throw new RefusedException("versions: " + caller.versionMin() + ".." + caller.versionMax()
                    + " (expected: one of " + mine.min() + ".." + mine.max() + ")");
        }
        learn(caller.node(), caller.incarnation(), caller.nonce());
        if (config.self().equals(peer)) {
            throw new RefusedException(
                    "node: " + sanitize(caller.node()) + ", which is the one that was called (expected:"
                            + " another; a data directory was copied, or an address leads back to this node)");
        }
        byte[] challenge = StreamCodecs.encode(
                new Challenge(version, config.self().value(), config.incarnation(), nonce, clusterId));
        append(hello);
        append(challenge);
        return challenge;
    }

    /** Caller: validates the challenge and returns its proof. */
    byte[] prove(byte[] challenge, NodeId expected) throws RefusedException {
        Challenge called = read("Challenge", challenge, StreamCodecs::challenge);
        checkCluster(called.clusterId());
        learn(called.node(), called.incarnation(), called.nonce());
        if (!expected.equals(peer)) {
            throw new RefusedException("node: " + sanitize(called.node()) + " (expected: " + expected
                    + "; its address has gone to another member)");
        }
        version = called.version();
        if (version < config.versions().min() || version > config.versions().max()) {
            throw new RefusedException("version: " + version + " (expected: "
                    + config.versions().min() + ".." + config.versions().max() + ")");
        }
        append(challenge);
        return StreamCodecs.encodeProof(proof(CALLER, nonce, otherNonce));
    }

    /** Callee: verifies the caller's proof. Only then may it send {@link #proveCalled}. */
    Session accept(byte[] proof) throws RefusedException {
        secret = secret.provedBy(
                        read("Proof", proof, StreamCodecs::proof),
                        each -> each.proof(CALLER, otherNonce, nonce, transcript))
                .orElseThrow(Handshake::wrongProof);
        return session(CALLED, CALLER, otherNonce, nonce);
    }

    byte[] proveCalled() {
        return StreamCodecs.encodeProof(proof(CALLED, otherNonce, nonce));
    }

    /** Caller: verifies the callee's proof. */
    Session confirm(byte[] proof) throws RefusedException {
        if (!PeerSecret.same(read("Proof", proof, StreamCodecs::proof), proof(CALLED, nonce, otherNonce))) {
            throw wrongProof();
        }
        return session(CALLER, CALLED, nonce, otherNonce);
    }

    private Session session(String mine, String theirs, byte[] callerNonce, byte[] calledNonce)
            throws RefusedException {
        NodeId known = peer;
        if (known == null) {
            throw new RefusedException("proof: before the hello");
        }
        return new Session(
                known,
                incarnation,
                version,
                proof("key of the " + mine, callerNonce, calledNonce),
                proof("key of the " + theirs, callerNonce, calledNonce));
    }

    private byte[] proof(String side, byte[] callerNonce, byte[] calledNonce) {
        return secret.proof(side, callerNonce, calledNonce, transcript);
    }

    private static RefusedException wrongProof() {
        return new RefusedException("proof: not of the secret of this cluster (expected: the same"
                + " registry.cluster.secret on every member)");
    }

    /** Where an id is missing, the node ids decide: only those of members are called and admitted. */
    private void checkCluster(String other) throws RefusedException {
        if (!other.isEmpty() && !clusterId.isEmpty() && !other.equals(clusterId)) {
            throw new RefusedException("cluster id: " + sanitize(other) + " (expected: " + clusterId
                    + "; one of the nodes is left over from an earlier cluster)");
        }
    }

    private void learn(String node, long itsIncarnation, byte[] itsNonce) throws RefusedException {
        if (node.isEmpty() || node.length() > NAME_MAX || itsNonce.length != PeerSecret.NONCE_BYTES) {
            throw new RefusedException("node: " + sanitize(node) + " with a nonce of " + itsNonce.length
                    + " bytes (expected: an id of 1.." + NAME_MAX + " characters, " + PeerSecret.NONCE_BYTES
                    + " bytes)");
        }
        peer = new NodeId(node);
        incarnation = itsIncarnation;
        otherNonce = itsNonce;
    }

    /** Both sides append the same messages in the same order, each prefixed with its length. */
    private void append(byte[] message) {
        transcript = ByteBuffer.allocate(transcript.length + Integer.BYTES + message.length)
                .put(transcript)
                .putInt(message.length)
                .put(message)
                .array();
    }

    private static <T> T read(String name, byte[] message, Function<byte[], T> decoder) throws RefusedException {
        try {
            return decoder.apply(message);
        } catch (DecodeException e) {
            throw new RefusedException("not a member's " + name + ": " + e.getMessage());
        }
    }

    /** Truncates untrusted text and replaces non-printable characters to prevent log injection. */
    static String sanitize(String text) {
        return sanitize(text, NAME_MAX);
    }

    static String sanitize(String text, int max) {
        String start = UntrustedText.truncate(text, max);
        return start.replaceAll("[^\\x20-\\x7e]", "?");
    }
}

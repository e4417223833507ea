package io.registry.server.cluster.peer;

import io.registry.server.codec.Codec;

/** The handshake and call messages of a stream. */
final class StreamCodecs {

    /** Identifies the caller. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Hello(int versionMin, int versionMax, String cluster, String node, long incarnation, byte[] nonce) {}

    /** Identifies the callee. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Challenge(int version, String node, long incarnation, byte[] nonce) {}

    /** An encoded command. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Call(long id, byte[] command) {}

    /** The reply to the call with the same id. {@code refusal} is empty on success. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(long id, byte[] answer, String refusal) {}

    static final Codec<Hello> HELLO = new Codec<>(
            "Hello",
            (out, value) -> {
                out.int64(1, value.versionMin());
                out.int64(2, value.versionMax());
                out.string(3, value.cluster());
                out.string(4, value.node());
                out.int64(5, value.incarnation());
                out.bytes(6, value.nonce());
            },
            in -> new Hello(in.int32(1), in.int32(2), in.string(3), in.string(4), in.int64(5), in.bytes(6)));

    static final Codec<Challenge> CHALLENGE = new Codec<>(
            "Challenge",
            (out, value) -> {
                out.int64(1, value.version());
                out.string(2, value.node());
                out.int64(3, value.incarnation());
                out.bytes(4, value.nonce());
            },
            in -> new Challenge(in.int32(1), in.string(2), in.int64(3), in.bytes(4)));

    static final Codec<byte[]> PROOF = new Codec<>("Proof", (out, proof) -> out.bytes(1, proof), in -> in.bytes(1));

    static final Codec<Call> CALL = new Codec<>(
            "Call",
            (out, value) -> {
                out.int64(1, value.id());
                out.bytes(2, value.command());
            },
            in -> new Call(in.int64(1), in.bytes(2)));

    static final Codec<Answer> ANSWER = new Codec<>(
            "Answer",
            (out, value) -> {
                out.int64(1, value.id());
                out.bytes(2, value.answer());
                out.string(3, value.refusal());
            },
            in -> new Answer(in.int64(1), in.bytes(2), in.string(3)));

    private StreamCodecs() {}
}

package io.registry.server.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.net.FrameMac;
import io.registry.server.schema.DistroProto;
import java.nio.ByteBuffer;

/** The handshake and call messages of a stream. Decoding throws {@link DecodeException} for malformed input. */
final class StreamCodecs {

    /** Identifies the caller. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Hello(
            int versionMin,
            int versionMax,
            String cluster,
            String node,
            long incarnation,
            byte[] nonce,
            String clusterId) {}

    /** Identifies the callee. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Challenge(int version, String node, long incarnation, byte[] nonce, String clusterId) {}

    /** An encoded command. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Call(long id, byte[] command) {}

    /** The reply to the call with the same id. {@code refusal} is empty on success. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(long id, byte[] answer, String refusal) {}

    private StreamCodecs() {}

    static byte[] encode(Hello hello) {
        return DistroProto.Hello.newBuilder()
                .setVersionMin(hello.versionMin())
                .setVersionMax(hello.versionMax())
                .setCluster(hello.cluster())
                .setNode(hello.node())
                .setIncarnation(hello.incarnation())
                .setNonce(ByteString.copyFrom(hello.nonce()))
                .setClusterId(hello.clusterId())
                .build()
                .toByteArray();
    }

    static Hello hello(byte[] bytes) {
        var hello = Messages.parse(DistroProto.Hello.parser(), ByteBuffer.wrap(bytes));
        return new Hello(
                hello.getVersionMin(),
                hello.getVersionMax(),
                hello.getCluster(),
                hello.getNode(),
                hello.getIncarnation(),
                hello.getNonce().toByteArray(),
                hello.getClusterId());
    }

    static byte[] encode(Challenge challenge) {
        return DistroProto.Challenge.newBuilder()
                .setVersion(challenge.version())
                .setNode(challenge.node())
                .setIncarnation(challenge.incarnation())
                .setNonce(ByteString.copyFrom(challenge.nonce()))
                .setClusterId(challenge.clusterId())
                .build()
                .toByteArray();
    }

    static Challenge challenge(byte[] bytes) {
        var challenge = Messages.parse(DistroProto.Challenge.parser(), ByteBuffer.wrap(bytes));
        return new Challenge(
                challenge.getVersion(),
                challenge.getNode(),
                challenge.getIncarnation(),
                challenge.getNonce().toByteArray(),
                challenge.getClusterId());
    }

    static byte[] encodeProof(byte[] proof) {
        return DistroProto.Proof.newBuilder()
                .setProof(ByteString.copyFrom(proof))
                .build()
                .toByteArray();
    }

    static byte[] proof(byte[] bytes) {
        return Messages.parse(DistroProto.Proof.parser(), ByteBuffer.wrap(bytes))
                .getProof()
                .toByteArray();
    }

    /** Returns a frame for {@link Session#seal}. */
    static byte[] frame(Call call) {
        var message = DistroProto.Call.newBuilder()
                .setId(call.id())
                .setCommand(UnsafeByteOperations.unsafeWrap(call.command()));
        return Messages.framed(Session.HEAD_BYTES, message.build(), FrameMac.BYTES);
    }

    static Call call(byte[] frame) {
        var call = Messages.parse(DistroProto.Call.parser(), content(frame));
        return new Call(call.getId(), call.getCommand().toByteArray());
    }

    /** Returns a frame for {@link Session#seal}. */
    static byte[] frame(Answer answer) {
        var message = DistroProto.Answer.newBuilder()
                .setId(answer.id())
                .setAnswer(UnsafeByteOperations.unsafeWrap(answer.answer()))
                .setRefusal(answer.refusal());
        return Messages.framed(Session.HEAD_BYTES, message.build(), FrameMac.BYTES);
    }

    static Answer answer(byte[] frame) {
        var answer = Messages.parse(DistroProto.Answer.parser(), content(frame));
        return new Answer(answer.getId(), answer.getAnswer().toByteArray(), answer.getRefusal());
    }

    private static ByteBuffer content(byte[] frame) {
        return ByteBuffer.wrap(frame, Session.HEAD_BYTES, frame.length - Session.EXTRA_BYTES);
    }
}

package io.registry.server.cluster.peer;

import io.registry.api.model.ServiceKey;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.MessageReader;
import io.registry.server.codec.MessageWriter;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceInterner;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * Encodes the Distro messages of one sender. The sender's identity comes from the authenticated stream rather than from
 * the message, so a member cannot impersonate another. Thread-safe.
 */
public final class DistroCodec {

    private final MessageCodecs codecs;

    public DistroCodec(NodeId sender, long incarnation, InstanceInterner shared) {
        this.codecs = new MessageCodecs(sender, incarnation, new RecordCodecs(sender, shared));
    }

    /** Encodes a message, leaving {@code before} and {@code after} bytes free for the frame. */
    public byte[] encode(int before, DistroMessage<ServiceKey, ClientData> message, int after) {
        return MessageWriter.framed(before, codecs.message, message, after);
    }

    /** Decodes a message. Memory use is proportional to {@code length}. */
    public DistroMessage<ServiceKey, ClientData> decode(byte[] bytes, int from, int length)
            throws MalformedMessageException {
        try {
            return MessageReader.readKnown(ByteBuffer.wrap(bytes, from, length), codecs.message);
        } catch (RuntimeException e) {
            // Includes validation failures: one bad record must not break the stream.
            throw new MalformedMessageException(e, sequence(ByteBuffer.wrap(bytes, from, length)));
        }
    }

    /** Extracts the sequence number of a malformed message, if it has a readable one. */
    private static OptionalLong sequence(ByteBuffer message) {
        try {
            return MessageReader.readKnown(message, MessageCodecs.SEQUENCE);
        } catch (DecodeException e) {
            return OptionalLong.empty();
        }
    }
}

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
 * The bytes of the messages of one sender. Who that is stands in no message: it is known from the stream, so no node can
 * speak for another.
 *
 * <p><b>Threading</b>: any.
 */
public final class DistroCodec {

    private final MessageCodecs forms;

    /**
     * Makes the codec of a sender's messages.
     *
     * @param shared finds what many instances have in common
     */
    public DistroCodec(NodeId sender, long incarnation, InstanceInterner shared) {
        this.forms = new MessageCodecs(sender, incarnation, new RecordCodecs(sender, shared));
    }

    /**
     * Returns the bytes of a message, with room around them.
     *
     * @param before how many bytes are left free in front
     * @param after how many bytes are left free behind
     */
    public byte[] encode(int before, DistroMessage<ServiceKey, ClientData> message, int after) {
        return MessageWriter.framed(before, forms.message, message, after);
    }

    /**
     * Returns the message that bytes hold. What it takes in memory is in proportion to their number.
     *
     * @param from where it begins
     * @param length how many bytes it has
     */
    public DistroMessage<ServiceKey, ClientData> decode(byte[] bytes, int from, int length)
            throws MalformedMessageException {
        try {
            return MessageReader.readKnown(ByteBuffer.wrap(bytes, from, length), forms.message);
        } catch (RuntimeException e) {
            // Also of the values' own checks, and of whatever else one record of a peer brings about.
            throw new MalformedMessageException(e, sequence(ByteBuffer.wrap(bytes, from, length)));
        }
    }

    /** Returns the number by which the sender knows a message, where that much of it can be read and it has one. */
    private static OptionalLong sequence(ByteBuffer message) {
        try {
            return MessageReader.readKnown(message, MessageCodecs.SEQUENCE);
        } catch (DecodeException e) {
            return OptionalLong.empty();
        }
    }
}

package io.registry.proto.envelope;

import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An outbound message whose JSON body is a sequence of arrays. They are written one by one and never joined, so many
 * messages can share an array.
 *
 * <p>The arrays are not copied and must not be modified afterwards.
 *
 * <p><b>Threading</b>: immutable; may be sent repeatedly and on many calls at once.
 */
public final class OutboundEnvelope {

    private final String type;
    private final byte[] head;
    private final List<byte[]> parts;
    private final int bodyLength;

    private OutboundEnvelope(String type, Map<String, String> headers, @Nullable String clientIp, List<byte[]> parts) {
        this.type = type;
        this.parts = parts;
        this.bodyLength = lengthOf(parts);
        this.head = EnvelopeWriter.head(type, headers, clientIp, bodyLength);
    }

    /** Creates a response or acknowledgement, which has only a type and a body. */
    public static OutboundEnvelope answer(String type, byte[]... body) {
        return new OutboundEnvelope(type, Map.of(), null, List.of(body));
    }

    /**
     * Makes a request or push.
     *
     * @param headers written in the map's order
     * @param clientIp the sender's own address; empty to leave it out
     */
    public static OutboundEnvelope request(String type, Map<String, String> headers, String clientIp, byte[]... body) {
        return new OutboundEnvelope(type, headers, clientIp, List.of(body));
    }

    private static int lengthOf(List<byte[]> parts) {
        long length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        return Math.toIntExact(length);
    }

    public String type() {
        return type;
    }

    /** Returns the size of the whole message in bytes. */
    public int size() {
        return head.length + bodyLength;
    }

    /** Returns the size of the body in bytes. */
    public int bodyLength() {
        return bodyLength;
    }

    /** Returns the arrays of the body, which must not be modified. */
    public List<byte[]> parts() {
        return parts;
    }

    /** Returns the body in one new array. For logs and tests; sending does not need it. */
    public byte[] joinedBody() {
        byte[] joined = new byte[bodyLength];
        int at = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, joined, at, part.length);
            at += part.length;
        }
        return joined;
    }

    /** Returns the whole message in one new array. For tests; sending does not need it. */
    public byte[] toBytes() {
        byte[] message = Arrays.copyOf(head, size());
        System.arraycopy(joinedBody(), 0, message, head.length, bodyLength);
        return message;
    }

    /** Returns a new stream over the message, which knows its length and drains itself without joining the parts. */
    InputStream stream() {
        return new PartsStream(head, parts, size());
    }

    @Override
    public String toString() {
        return type + "[" + bodyLength + " bytes]";
    }
}

package io.registry.proto.envelope;

import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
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
    private final Map<String, String> headers;
    private final @Nullable String clientIp;

    /** What precedes the body; empty if the parts are the whole message, compressed. */
    private final byte[] head;

    private final List<byte[]> parts;
    private final int bodyLength;

    private OutboundEnvelope(String type, Map<String, String> headers, @Nullable String clientIp, List<byte[]> parts) {
        this.type = type;
        this.headers = headers;
        this.clientIp = clientIp;
        this.parts = parts;
        this.bodyLength = lengthOf(parts);
        this.head = EnvelopeWriter.head(type, headers, clientIp, bodyLength);
    }

    private OutboundEnvelope(String type, List<byte[]> compressed) {
        this.type = type;
        this.headers = Map.of();
        this.clientIp = null;
        this.parts = compressed;
        this.bodyLength = lengthOf(compressed);
        this.head = new byte[0];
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

    /**
     * Returns this message in compressed form, with bytes inserted that were compressed before. The size and the parts of
     * the result are those on the wire.
     *
     * @param gap the empty part of the body, found by identity, in whose place the bytes go
     * @param length how many they are without compression
     * @param splice gets the message before and after the gap, and returns all of it compressed
     */
    public OutboundEnvelope compressed(byte[] gap, int length, BiFunction<byte[], byte[], List<byte[]>> splice) {
        int at = parts.indexOf(gap);
        if (at < 0 || gap.length != 0) {
            throw new IllegalArgumentException(
                    "gap: " + gap.length + " bytes (expected: an empty part of " + this + ")");
        }
        byte[] fullHead = EnvelopeWriter.head(type, headers, clientIp, Math.addExact(bodyLength, length));
        return new OutboundEnvelope(
                type, splice.apply(join(fullHead, parts.subList(0, at)), join(gap, parts.subList(at, parts.size()))));
    }

    /** Returns whether this is a result of {@link #compressed}, which gRPC must mark as such but not compress again. */
    public boolean isCompressed() {
        return head.length == 0;
    }

    private static byte[] join(byte[] first, List<byte[]> others) {
        byte[] joined = Arrays.copyOf(first, first.length + lengthOf(others));
        int at = first.length;
        for (byte[] part : others) {
            System.arraycopy(part, 0, joined, at, part.length);
            at += part.length;
        }
        return joined;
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

    /** Returns the headers, which must not be modified. */
    public Map<String, String> headers() {
        return headers;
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
        return join(new byte[0], parts);
    }

    /** Returns the whole message in one new array. For tests; sending does not need it. */
    public byte[] toBytes() {
        return join(head, parts);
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

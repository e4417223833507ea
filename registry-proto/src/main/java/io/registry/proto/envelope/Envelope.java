package io.registry.proto.envelope;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A received message: type, headers and JSON body.
 *
 * <p>The body is a range of the received array, which must not be modified. Omitted fields are empty.
 *
 * <p><b>Threading</b>: immutable.
 */
public final class Envelope {

    /** Maximum number of headers. Clients send at most six. */
    public static final int HEADERS_MAX = 128;

    /** Limit for type, headers and address together. A token may take a few kilobytes. */
    public static final int METADATA_BYTES_MAX = 64 * 1024;

    private final String type;
    private final Map<String, String> headers;
    private final String clientIp;
    private final byte[] array;
    private final int offset;
    private final int length;
    private final @Nullable String defect;
    private final boolean tooLarge;

    Envelope(String type, Map<String, String> headers, String clientIp, byte[] array, int offset, int length) {
        this.type = type;
        this.headers = headers;
        this.clientIp = clientIp;
        this.array = array;
        this.offset = offset;
        this.length = length;
        this.defect = null;
        this.tooLarge = false;
    }

    private Envelope(String defect, boolean tooLarge) {
        this.type = "";
        this.headers = Map.of();
        this.clientIp = "";
        this.array = new byte[0];
        this.offset = 0;
        this.length = 0;
        this.defect = defect;
        this.tooLarge = tooLarge;
    }

    /**
     * Creates a placeholder for an unreadable message, so receivers must check {@link #defect()} first. Throwing from
     * the marshaller instead would make gRPC report a server fault.
     *
     * @param defect the error message for the sender
     */
    static Envelope malformed(String defect) {
        return new Envelope(defect, false);
    }

    /** Like {@link #malformed}, for a message that gRPC has stopped decompressing at its limit. */
    static Envelope tooLarge(String defect) {
        return new Envelope(defect, true);
    }

    /**
     * Decodes a message. Unknown fields are skipped, order does not matter, and the last of a repeated field wins.
     *
     * @param message retained by the envelope; must not be modified afterwards
     * @throws MalformedEnvelopeException if it is truncated, exceeds a limit or is not protobuf
     */
    public static Envelope decode(byte[] message) throws MalformedEnvelopeException {
        return new EnvelopeReader(message).read();
    }

    /** Returns why the message is unreadable, or null. All other fields of an unreadable message are empty. */
    public @Nullable String defect() {
        return defect;
    }

    /** Returns whether the {@link #defect()} is that the message exceeds gRPC's limit after decompression. */
    public boolean isTooLarge() {
        return tooLarge;
    }

    /** Returns the payload type; empty if the sender set none. */
    public String type() {
        return type;
    }

    /** Returns the headers in the sender's order and spelling; unmodifiable. */
    public Map<String, String> headers() {
        return headers;
    }

    /** Returns a header by case-insensitive name, or null. */
    public @Nullable String header(String name) {
        String exact = headers.get(name);
        if (exact != null) {
            return exact;
        }
        for (Map.Entry<String, String> header : headers.entrySet()) {
            if (header.getKey().equalsIgnoreCase(name)) {
                return header.getValue();
            }
        }
        return null;
    }

    /** Returns the address its sender claims to have: an IP, a host name, or empty. Not to be trusted. */
    public String clientIp() {
        return clientIp;
    }

    /** Returns the array that contains the body at {@link #offset()}. It must not be modified. */
    public byte[] array() {
        return array;
    }

    /** Returns where in {@link #array()} the body begins. */
    public int offset() {
        return offset;
    }

    /** Returns the length of the body in bytes. */
    public int length() {
        return length;
    }

    /** Omits headers and body, which may contain secrets. */
    @Override
    public String toString() {
        return type + "[" + length + " bytes]";
    }
}

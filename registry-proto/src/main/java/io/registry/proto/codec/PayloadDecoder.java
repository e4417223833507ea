package io.registry.proto.codec;

import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.BatchInstanceRequest;
import io.registry.proto.payload.RequestPayload;
import io.registry.proto.payload.ServerCheckRequest;

/**
 * Decodes requests and acknowledgements.
 *
 * <p>Unknown properties are ignored at every level, and missing ones get their default. Null counts as missing, except
 * that it is 0 for a number and false for a boolean. As in Nacos, strings, numbers and booleans are coerced to each
 * other. An object or array in place of a scalar is malformed, as is trailing content. See {@link BodyParser} for the
 * limits.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class PayloadDecoder {

    private PayloadDecoder() {}

    /**
     * Decodes the request in an envelope. The body of a server check is ignored.
     *
     * @throws MalformedBodyException if the body does not match its type
     * @throws UnknownTypeException if the type is not a request
     */
    public static RequestPayload decode(Envelope envelope) throws MalformedBodyException {
        PayloadTypes.BodyReader reader = PayloadTypes.readerOf(envelope.type());
        if (reader == null) {
            throw new UnknownTypeException(envelope.type());
        }
        if (envelope.type().equals(ServerCheckRequest.TYPE)) {
            return new ServerCheckRequest();
        }
        return BodyParser.parse(envelope, reader::read);
    }

    /** Decodes the body as a batch registration, whatever type the envelope names. */
    public static BatchInstanceRequest decodeAsBatch(Envelope envelope) throws MalformedBodyException {
        return BodyParser.parse(envelope, body -> NamingBodies.read(body).toBatch());
    }

    /** Decodes the common fields of any acknowledgement or response. */
    public static Ack decodeAck(Envelope envelope) throws MalformedBodyException {
        return BodyParser.parse(envelope, body -> ConnectionBodies.ack(body, envelope.type()));
    }
}

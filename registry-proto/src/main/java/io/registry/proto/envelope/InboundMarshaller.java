package io.registry.proto.envelope;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Decodes received messages. A malformed one becomes an envelope with a {@link Envelope#defect()}. */
final class InboundMarshaller implements Marshaller<Envelope> {

    private final int bytesMax;

    InboundMarshaller(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Override
    public InputStream stream(Envelope value) {
        throw new UnsupportedOperationException("received, not to be sent: " + value);
    }

    @Override
    public Envelope parse(InputStream stream) {
        try {
            return Envelope.decode(readAll(stream));
        } catch (MalformedEnvelopeException e) {
            return Envelope.malformed(String.valueOf(e.getMessage()));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
                throw e;
            }
            return Envelope.tooLarge(String.valueOf(e.getStatus().getDescription()));
        } catch (IOException e) {
            // All bytes have arrived, so they are at fault, as those of a broken gzip stream are.
            return Envelope.malformed("message: " + e.getMessage() + " (expected: whole, and valid in its encoding)");
        }
    }

    private byte[] readAll(InputStream stream) throws IOException, MalformedEnvelopeException {
        if (!(stream instanceof KnownLength)) {
            // Only decompressed messages have no known length. gRPC's limit for them may differ from ours.
            byte[] message = stream.readNBytes(bytesMax + 1);
            checkSize(message.length);
            return message;
        }
        int length = stream.available();
        checkSize(length);
        byte[] message = new byte[length];
        if (stream.readNBytes(message, 0, length) < length) {
            throw new EOFException("message shorter than announced: " + length);
        }
        return message;
    }

    private void checkSize(int length) throws MalformedEnvelopeException {
        if (length > bytesMax) {
            throw new MalformedEnvelopeException("message: " + length + " bytes (expected: at most " + bytesMax + ")");
        }
    }
}

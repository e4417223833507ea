package io.registry.server.peer;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** The one method of the cluster port. */
final class PeerMethod {

    static final String SERVICE = "registry.Peer";

    static final MethodDescriptor<byte[], byte[]> STREAM = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "stream"))
            .build();

    private PeerMethod() {}

    /**
     * Passes raw bytes, because a message's type depends on its position in the stream, whereas the marshaller of
     * grpc-protobuf carries one type. Each frame also has a kind byte and a MAC over its exact bytes, and the HTTP
     * transport carries the same frames.
     */
    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                // gRPC has already limited the length.
                return stream.readAllBytes();
            } catch (IOException e) {
                throw Status.INTERNAL
                        .withDescription("message cannot be read")
                        .withCause(e)
                        .asRuntimeException();
            }
        }
    }
}

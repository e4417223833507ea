package io.registry.proto.envelope;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;

/**
 * The two gRPC methods, for server and client. The protocol has no package, so their paths have no prefix.
 *
 * <p>{@code /Request/request} carries requests. {@code /BiRequestStream/requestBiStream} carries the connection setup,
 * pushes and acknowledgements.
 */
public final class Methods {

    /** Maximum size of a message to a server, as in Nacos. For the other direction see {@link ClientMessageLimit}. */
    public static final int MESSAGE_BYTES_MAX = 10 * 1024 * 1024;

    /** The service of {@link #SERVER_UNARY}. */
    public static final String UNARY_SERVICE = "Request";

    /** The service of {@link #SERVER_STREAM}. */
    public static final String STREAM_SERVICE = "BiRequestStream";

    private static final Marshaller<Envelope> FROM_CLIENT = new InboundMarshaller(MESSAGE_BYTES_MAX);
    private static final Marshaller<Envelope> FROM_SERVER = new InboundMarshaller(ClientMessageLimit.MAX);
    private static final Marshaller<OutboundEnvelope> OUTBOUND = new OutboundMarshaller();

    public static final MethodDescriptor<Envelope, OutboundEnvelope> SERVER_UNARY = unary(FROM_CLIENT, OUTBOUND);

    public static final MethodDescriptor<Envelope, OutboundEnvelope> SERVER_STREAM = stream(FROM_CLIENT, OUTBOUND);

    public static final MethodDescriptor<OutboundEnvelope, Envelope> CLIENT_UNARY = unary(OUTBOUND, FROM_SERVER);

    public static final MethodDescriptor<OutboundEnvelope, Envelope> CLIENT_STREAM = stream(OUTBOUND, FROM_SERVER);

    private Methods() {}

    private static <Q, A> MethodDescriptor<Q, A> unary(Marshaller<Q> requests, Marshaller<A> answers) {
        return MethodDescriptor.newBuilder(requests, answers)
                .setType(MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(UNARY_SERVICE, "request"))
                .build();
    }

    private static <Q, A> MethodDescriptor<Q, A> stream(Marshaller<Q> requests, Marshaller<A> answers) {
        return MethodDescriptor.newBuilder(requests, answers)
                .setType(MethodType.BIDI_STREAMING)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(STREAM_SERVICE, "requestBiStream"))
                .build();
    }
}

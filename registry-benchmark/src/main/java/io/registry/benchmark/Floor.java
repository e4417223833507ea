package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.Methods;
import io.registry.proto.envelope.OutboundEnvelope;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A bare gRPC server that responds with constant, uncompressed bytes: the cost of grpc-java and the kernel alone. */
final class Floor {

    static final String NAME = "Floor";

    private static final OutboundEnvelope SUCCESS = response("InstanceResponse", "");
    private static final OutboundEnvelope SETUP_ACK = response("SetupAckRequest", "");
    private static final OutboundEnvelope SMALL_LIST = list(CallsTrial.SMALL);
    private static final OutboundEnvelope LARGE_LIST = list(CallsTrial.LARGE);
    private static final Needle LARGE_SERVICE = new Needle(CallsTrial.LARGE + "\",\"groupName\"");

    private Floor() {}

    /** Waits until a child that runs this class listens. */
    static Server in(ChildJvm child) {
        int grpcPort = Integer.parseInt(child.ask("port"));
        return Server.parse(NAME + "=127.0.0.1:" + (grpcPort - Server.GRPC_OFFSET), false);
    }

    public static void main(String[] args) throws IOException {
        io.grpc.Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0))
                .directExecutor()
                // A fixed window spares the pings that would tune it.
                .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .addService(ServerServiceDefinition.builder(Methods.UNARY_SERVICE)
                        .addMethod(
                                Methods.SERVER_UNARY,
                                (call, headers) -> onFirst(call, request -> {
                                    call.sendMessage(responseTo(request));
                                    call.close(Status.OK, new Metadata());
                                }))
                        .build())
                .addService(ServerServiceDefinition.builder(Methods.STREAM_SERVICE)
                        .addMethod(
                                Methods.SERVER_STREAM,
                                (call, headers) -> onFirst(call, setup -> call.sendMessage(SETUP_ACK)))
                        .build())
                .build()
                .start();
        ChildJvm.serve(request -> CompletableFuture.completedFuture(Integer.toString(server.getPort())));
        System.exit(0);
    }

    private static ServerCall.Listener<Envelope> onFirst(
            ServerCall<Envelope, OutboundEnvelope> call, Consumer<Envelope> handler) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Envelope message) {
                call.sendHeaders(new Metadata());
                handler.accept(message);
            }
        };
    }

    private static OutboundEnvelope responseTo(Envelope request) {
        if (!request.type().equals("ServiceQueryRequest")) {
            return SUCCESS;
        }
        return LARGE_SERVICE.isIn(request) ? LARGE_LIST : SMALL_LIST;
    }

    private static OutboundEnvelope list(int size) {
        return response(
                "QueryServiceResponse",
                "\"serviceInfo\":{\"hosts\":" + Requests.instances(size) + ",\"lastRefTime\":1},");
    }

    private static OutboundEnvelope response(String type, String properties) {
        String json = "{\"resultCode\":200,\"errorCode\":0," + properties + "\"success\":true}";
        return OutboundEnvelope.answer(type, json.getBytes(UTF_8));
    }
}

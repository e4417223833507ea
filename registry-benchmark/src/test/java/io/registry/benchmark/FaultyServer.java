package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.Methods;
import io.registry.proto.envelope.OutboundEnvelope;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A gRPC server that reports success and stores nothing. */
final class FaultyServer implements AutoCloseable {

    enum Fault {
        FORGETS,
        /** Returns the lists that the scenario {@code calls} queries, whatever is registered. */
        CONSTANT_LISTS,
        REJECTS_REGISTRATIONS,
        REJECTS_DEREGISTRATIONS,
        DROPS_CONNECTIONS
    }

    private final Queue<ServerCall<Envelope, OutboundEnvelope>> streams = new ConcurrentLinkedQueue<>();
    private final Queue<String> received = new ConcurrentLinkedQueue<>();
    private final Map<String, Function<Envelope, String>> responses = new ConcurrentHashMap<>();
    private final Fault fault;
    private final io.grpc.Server server;

    FaultyServer(Fault fault) throws IOException {
        this(fault, InsecureServerCredentials.create());
    }

    FaultyServer(Fault fault, ServerCredentials credentials) throws IOException {
        this.fault = fault;
        this.server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getAllByName("127.0.0.1")[0], 0), credentials)
                .directExecutor()
                .addService(ServerServiceDefinition.builder(Methods.UNARY_SERVICE)
                        .addMethod(Methods.SERVER_UNARY, (call, headers) -> onFirst(call, this::respond))
                        .build())
                .addService(ServerServiceDefinition.builder(Methods.STREAM_SERVICE)
                        .addMethod(Methods.SERVER_STREAM, (call, headers) -> onFirst(call, this::setUp))
                        .build())
                .build()
                .start();
    }

    /** Also starts {@code http}. The system chooses the gRPC port, and the HTTP port that belongs to it may be taken. */
    static FaultyServer beside(HttpServer http, Fault fault, ServerCredentials credentials) throws IOException {
        while (true) {
            FaultyServer server = new FaultyServer(fault, credentials);
            try {
                http.bind(new InetSocketAddress(InetAddress.getAllByName("127.0.0.1")[0], server.httpPort()), 0);
                http.start();
                return server;
            } catch (BindException taken) {
                server.close();
            }
        }
    }

    /** Only {@link #beside} opens the HTTP port. */
    String argument() {
        return "faulty=127.0.0.1:" + httpPort();
    }

    int httpPort() {
        return server.getPort() - 1000;
    }

    /** Gives all later requests of a type the JSON that the function returns. */
    void respondTo(String requestType, Function<Envelope, String> json) {
        responses.put(requestType, json);
    }

    long count(String requestType) {
        return received.stream().filter(requestType::equals).count();
    }

    private static ServerCall.Listener<Envelope> onFirst(
            ServerCall<Envelope, OutboundEnvelope> call,
            BiConsumer<ServerCall<Envelope, OutboundEnvelope>, Envelope> handler) {
        call.request(1);
        call.setCompression("gzip");
        call.sendHeaders(new Metadata());
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Envelope message) {
                handler.accept(call, message);
            }
        };
    }

    private void setUp(ServerCall<Envelope, OutboundEnvelope> stream, Envelope setup) {
        received.add(setup.type());
        stream.sendMessage(OutboundEnvelope.answer("SetupAckRequest", "{}".getBytes(UTF_8)));
        streams.add(stream);
    }

    private void respond(ServerCall<Envelope, OutboundEnvelope> call, Envelope request) {
        received.add(request.type());
        received.add(request.type() + " with " + request.header("accessToken"));
        boolean registration = request.type().equals("InstanceRequest");
        boolean rejected = (registration && fault == Fault.REJECTS_REGISTRATIONS)
                || (fault == Fault.REJECTS_DEREGISTRATIONS && new Needle("deregisterInstance").isIn(request));
        int listed = fault != Fault.CONSTANT_LISTS ? 0 : new Needle("q1000").isIn(request) ? 1000 : 10;
        String json = rejected
                ? "{\"resultCode\":500,\"message\":\"full\"}"
                : "{\"resultCode\":200,\"serviceInfo\":{\"hosts\":" + Requests.instances(listed)
                        + ",\"lastRefTime\":1}}";
        String response = responses.getOrDefault(request.type(), unused -> json).apply(request);
        call.sendMessage(
                OutboundEnvelope.answer(request.type().replace("Request", "Response"), response.getBytes(UTF_8)));
        call.close(Status.OK, new Metadata());
        if (registration && fault == Fault.DROPS_CONNECTIONS) {
            for (var stream = streams.poll(); stream != null; stream = streams.poll()) {
                stream.close(Status.UNAVAILABLE, new Metadata());
            }
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}

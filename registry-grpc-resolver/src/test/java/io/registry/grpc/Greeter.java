package io.registry.grpc;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A server of gRPC that answers every call with its name. */
final class Greeter implements AutoCloseable {

    private static final MethodDescriptor<String, String> METHOD = MethodDescriptor.<String, String>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("greeter/who")
            .setRequestMarshaller(new Text())
            .setResponseMarshaller(new Text())
            .build();

    private final Server server;
    private final AtomicInteger connections;
    private final AtomicReference<@Nullable Consumer<ServerCall<?, ?>>> answer;

    private Greeter(
            Server server, AtomicInteger connections, AtomicReference<@Nullable Consumer<ServerCall<?, ?>>> answer) {
        this.answer = answer;
        this.server = server;
        this.connections = connections;
    }

    static Greeter start(String name) {
        return start(name, "127.0.0.1", 0);
    }

    static Greeter start(String name, String ip, int port) {
        AtomicReference<@Nullable Consumer<ServerCall<?, ?>>> answer = new AtomicReference<>();
        ServerCallHandler<String, String> handler = (call, headers) -> {
            call.request(2);
            return new ServerCall.Listener<>() {
                @Override
                public void onHalfClose() {
                    Consumer<ServerCall<?, ?>> other = answer.get();
                    if (other != null) {
                        other.accept(call);
                        return;
                    }
                    call.sendHeaders(new Metadata());
                    call.sendMessage(name);
                    call.close(Status.OK, new Metadata());
                }
            };
        };
        AtomicInteger connections = new AtomicInteger();
        try {
            return new Greeter(
                    NettyServerBuilder.forAddress(new InetSocketAddress(ip, port))
                            .addTransportFilter(new ServerTransportFilter() {
                                @Override
                                public Attributes transportReady(Attributes transport) {
                                    connections.incrementAndGet();
                                    return transport;
                                }
                            })
                            .addService(ServerServiceDefinition.builder("greeter")
                                    .addMethod(METHOD, handler)
                                    .build())
                            .build()
                            .start(),
                    connections,
                    answer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Calls whichever server a channel leads to and returns its name; a failure is the status, as its exception. */
    static String call(Channel channel, CallOptions options) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        ClientCall<String, String> call = channel.newCall(METHOD, options.withDeadlineAfter(20, TimeUnit.SECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(String message) {
                        answer.complete(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.completeExceptionally(status.asRuntimeException());
                    }
                },
                new Metadata());
        call.request(2);
        call.sendMessage("who");
        call.halfClose();
        try {
            return answer.get(30, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException status) {
                throw status;
            }
            throw new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw new AssertionError("no end of a call with a deadline", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Sets what it does with a call instead of answering with its name; null ends that. */
    void answerWith(@Nullable Consumer<ServerCall<?, ?>> other) {
        answer.set(other);
    }

    /** Returns how many connections it has ever accepted. */
    int connections() {
        return connections.get();
    }

    int port() {
        return server.getPort();
    }

    /** Lets calls end that have begun, and takes no more. */
    @Override
    public void close() {
        server.shutdown();
        try {
            if (!server.awaitTermination(10, TimeUnit.SECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

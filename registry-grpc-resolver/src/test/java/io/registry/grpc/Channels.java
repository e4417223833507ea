package io.registry.grpc;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusRuntimeException;
import io.registry.api.NamingService;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The providers, channels and servers of one test, which end with it. */
final class Channels implements AfterEachCallback {

    private final Deque<Runnable> endings = new ArrayDeque<>();

    void register(NamingService naming) {
        RegistryNameResolverProvider provider = new RegistryNameResolverProvider(naming);
        NameResolverRegistry.getDefaultRegistry().register(provider);
        endings.push(() -> NameResolverRegistry.getDefaultRegistry().deregister(provider));
    }

    /** Opens a channel to the service {@code greeter}. */
    ManagedChannel open(Consumer<ManagedChannelBuilder<?>> options) {
        ManagedChannelBuilder<?> builder =
                ManagedChannelBuilder.forTarget("registry:///greeter").usePlaintext();
        options.accept(builder);
        ManagedChannel channel = builder.build();
        endings.push(channel::shutdownNow);
        return channel;
    }

    ManagedChannel open(String policy) {
        return open(builder -> builder.defaultLoadBalancingPolicy(policy));
    }

    Greeter greeter(String name) {
        return greeter(name, "127.0.0.1", 0);
    }

    Greeter greeter(String name, String ip, int port) {
        Greeter greeter = Greeter.start(name, ip, port);
        endings.push(greeter::close);
        return greeter;
    }

    /** Returns the name of the server that answers a call, or the status of its failure. */
    static String outcome(ManagedChannel channel) {
        try {
            return Greeter.call(channel, CallOptions.DEFAULT);
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Returns the percentage of 200 calls that a server answers. */
    static double share(ManagedChannel channel, String name) {
        return Stream.generate(() -> Greeter.call(channel, CallOptions.DEFAULT))
                        .limit(200)
                        .filter(name::equals)
                        .count()
                / 2.0;
    }

    static void awaitAnswer(ManagedChannel channel, String name) {
        Await.until("an answer of " + name, () -> outcome(channel).equals(name));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        endings.forEach(Runnable::run);
    }
}

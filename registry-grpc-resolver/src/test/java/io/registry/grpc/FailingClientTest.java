package io.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Channels whose client throws what it should not, or knows what cannot be called. */
class FailingClientTest {

    private final Queue<String> asked = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile List<Instance> instances = List.of();

    private final NamingService naming = (NamingService) Proxy.newProxyInstance(
            NamingService.class.getClassLoader(), new Class<?>[] {NamingService.class}, (self, method, arguments) -> {
                asked.add(method.getName());
                Throwable failure = failures.poll();
                if (failure != null) {
                    throw failure;
                }
                return method.getName().equals("selectInstances") ? instances : null;
            });
    private final RegistryNameResolverProvider resolvers = new RegistryNameResolverProvider(naming);

    @BeforeEach
    void register() {
        NameResolverRegistry.getDefaultRegistry().register(resolvers);
    }

    @AfterEach
    void deregister() {
        NameResolverRegistry.getDefaultRegistry().deregister(resolvers);
    }

    private static ManagedChannel channel() {
        return ManagedChannelBuilder.forTarget("registry:///greeter")
                .usePlaintext()
                .build();
    }

    @Test
    void anErrorIsReportedAndAskingGoesOnAndTheClientIsGivenBack() {
        failures.add(new NoClassDefFoundError("of-the-client"));
        ManagedChannel channel = channel();
        try (Greeter greeter = Greeter.start("a")) {
            instances = List.of(Instance.of("127.0.0.1", greeter.port()));

            assertThatThrownBy(() -> Greeter.call(channel, CallOptions.DEFAULT)).hasMessageContaining("of-the-client");
            assertThat(Greeter.call(channel, CallOptions.DEFAULT.withWaitForReady()))
                    .isEqualTo("a");
        } finally {
            channel.shutdownNow();
        }
        Await.until("given back", () -> asked.contains("unsubscribe"));
    }

    @Test
    void oneInstanceWithAnImpossiblePortHidesNoOther() {
        ManagedChannel channel = channel();
        try (Greeter greeter = Greeter.start("a")) {
            instances = List.of(Instance.of("127.0.0.1", 70_000), Instance.of("127.0.0.1", greeter.port()));

            assertThat(Greeter.call(channel, CallOptions.DEFAULT)).isEqualTo("a");
        } finally {
            channel.shutdownNow();
        }
    }
}

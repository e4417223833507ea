package io.registry.client.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.RegistryClient;
import io.registry.client.SimulatedServices;
import io.registry.client.Transport;
import io.registry.client.runtime.Network;
import io.registry.client.runtime.Network.HttpAnswer;
import io.registry.client.runtime.Network.HttpCall;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import io.registry.distro.sim.engine.SimProcess;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One running server that requires a login, and its clients, for scripted scenarios in virtual time. */
public final class SimFixture {

    public final SimLoop time = new SimLoop();

    private final Chance chance = new Chance(1);

    final SimRegistry registry = new SimRegistry(
            time, SimRegistry.Make.OURS, chance.of("registry"), (service, address) -> {}, (service, address) -> {});
    final SimAccess access = new SimAccess(time, chance.of("access"), true, 18_000);
    final SimServer server = new SimServer(time, registry, access, "10.0.0.1");

    /** Sees each HTTP call, and answers it or returns null to pass it to the server. */
    Function<HttpCall, @Nullable HttpAnswer> proxy = call -> null;

    /** Sees each new channel before the client does. */
    Consumer<SimChannel> onChannel = channel -> {};

    private int processes;

    public SimFixture() {
        server.start();
    }

    RegistryClient options(Transport transport) {
        return optionsWithoutServer(transport).serverAddr(server.host());
    }

    RegistryClient optionsWithoutServer(Transport transport) {
        return RegistryClient.builder()
                .transport(transport)
                .credentials("me", "secret")
                .clientIp("10.1.0.1")
                .cacheDirectory(Path.of("never-written"));
    }

    /** Starts a client in a process of its own. */
    NamingService client(Transport transport) {
        return process().build(options(transport));
    }

    SimulatedServices process() {
        return new SimulatedServices(this::runtime);
    }

    public SimRuntime runtime() {
        Chance own = chance.of("process " + ++processes);
        return new SimRuntime(
                time,
                new SimProcess(time),
                own.of("threads"),
                loop -> intercepted(new SimNetwork(time, own.of("network"), loop, List.of(server))));
    }

    /** Returns the IP addresses that the server has for a service. */
    List<String> registered(String service) {
        return registry.instances(new ServiceKey("public", "DEFAULT_GROUP", service)).stream()
                .map(Instance::ip)
                .toList();
    }

    /** Kills the server, deletes its data and lets the clients notice. */
    void crash() {
        server.kill(0, false);
        registry.loseAll();
        time.pass(1_000);
    }

    void await(BooleanSupplier condition) {
        for (int millis = 0; !condition.getAsBoolean(); millis += 10) {
            assertThat(millis).as("time waited").isLessThan(60_000);
            time.pass(10);
        }
    }

    static HttpAnswer answer(int status, String body) {
        return new HttpAnswer(status, "", body.getBytes(UTF_8));
    }

    static void assertFails(ErrorCode code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private Network intercepted(SimNetwork network) {
        return new Network() {
            @Override
            public ManagedChannel channel(InetSocketAddress address, @Nullable SslContext tls, String authority) {
                SimChannel channel = network.channel(address, tls, authority);
                onChannel.accept(channel);
                return channel;
            }

            @Override
            public CompletableFuture<HttpAnswer> call(HttpCall call) {
                HttpAnswer answer = proxy.apply(call);
                return answer == null ? network.call(call) : CompletableFuture.completedFuture(answer);
            }
        };
    }
}

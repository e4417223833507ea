package io.registry.example;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.client.ConfigFactory;
import io.registry.client.NamingFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** The applications of {@link ShadedClientIT}. Each serves with its own gRPC, and finds itself through the registry. */
final class ShadedApplication {

    private ShadedApplication() {}

    /** Takes the client's properties from the system properties. */
    public static void main(String[] arguments) throws Exception {
        try (NamingService naming = NamingFactory.createNamingService(System.getProperties());
                ConfigService config = ConfigFactory.createConfigService(System.getProperties())) {
            System.out.println(config.getConfig("shop.properties").orElseThrow().text());
            connectToItself(naming, "plain");
        }
    }

    @EnableAutoConfiguration
    static class WithStarter {

        public static void main(String[] arguments) throws Exception {
            try (ConfigurableApplicationContext context = SpringApplication.run(WithStarter.class, arguments)) {
                System.out.println("limit=" + context.getEnvironment().getProperty("limit"));
                connectToItself(context.getBean(NamingService.class), "starter");
            }
        }
    }

    private static void connectToItself(NamingService naming, String service) throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .build()
                .start();
        naming.registerInstance(service, "127.0.0.1", server.getPort());
        ManagedChannel channel = ManagedChannelBuilder.forTarget(
                        naming.selectOneHealthyInstance(service).address())
                .usePlaintext()
                .build();
        Semaphore changed = new Semaphore(0);
        for (var state = channel.getState(true); state != ConnectivityState.READY; state = channel.getState(true)) {
            channel.notifyWhenStateChanged(state, changed::release);
            changed.acquire();
        }
        System.out.println(
                "connected with gRPC " + server.getClass().getPackage().getImplementationVersion());
        channel.shutdownNow();
        server.shutdownNow();
    }
}

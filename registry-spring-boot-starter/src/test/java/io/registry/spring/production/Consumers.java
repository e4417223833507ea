package io.registry.spring.production;

import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.registry.api.NamingService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.client.RestClient;

/** A gateway, and an application that calls {@link Orders} with RestClient, Feign and gRPC. */
final class Consumers implements AutoCloseable {

    @FeignClient("orders")
    interface OrdersClient {
        @GetMapping("/")
        String get();
    }

    @EnableAutoConfiguration
    @EnableFeignClients(clients = OrdersClient.class)
    static class Shop {

        @Bean
        @LoadBalanced
        RestClient.Builder byName(RestClientBuilderConfigurer configurer) {
            return configurer.configure(RestClient.builder());
        }
    }

    @EnableAutoConfiguration
    static class Gateway {}

    private final ConfigurableApplicationContext gateway;
    private final ConfigurableApplicationContext shop;
    private final ManagedChannel grpc;

    /** Starts them. Consumers of another name share no client with these, but may share their cache directory. */
    Consumers(String name, String registry, Path cache) throws IOException {
        gateway = SpringApplication.run(
                Gateway.class,
                Manual.arguments(
                                registry,
                                cache.resolve("gateway"),
                                "spring.application.name=" + name + "-gateway",
                                "spring.main.web-application-type=reactive",
                                "spring.autoconfigure.exclude="
                                        + "org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration",
                                "spring.cloud.gateway.server.webflux.enabled=true",
                                "spring.cloud.gateway.server.webflux.routes[0].id=orders",
                                "spring.cloud.gateway.server.webflux.routes[0].uri=lb://orders",
                                "spring.cloud.gateway.server.webflux.routes[0].predicates[0]=Path=/**")
                        .toArray(String[]::new));
        shop = SpringApplication.run(
                Shop.class,
                Manual.arguments(
                                registry,
                                cache.resolve("shop"),
                                "spring.application.name=" + name + "-shop",
                                // What an application gets that lacks the other HTTP clients of this class path.
                                "spring.http.clients.imperative.factory=jdk")
                        .toArray(String[]::new));
        grpc = channel(InsecureChannelCredentials.create());
    }

    private static ManagedChannel channel(ChannelCredentials credentials) {
        Map<String, ?> safeToRepeat = Map.of(
                "name", List.of(Map.of("service", "shop.Orders", "method", "GetOrder")),
                "timeout", "15s",
                "retryPolicy",
                        Map.of(
                                "maxAttempts",
                                3.0,
                                "initialBackoff",
                                "0.1s",
                                "maxBackoff",
                                "1s",
                                "backoffMultiplier",
                                2.0,
                                "retryableStatusCodes",
                                List.of("UNAVAILABLE")));
        Map<String, ?> others = Map.of("name", List.of(Map.of("service", "shop.Orders")), "timeout", "15s");

        ManagedChannel channel = Grpc.newChannelBuilder("registry:///orders", credentials)
                .defaultLoadBalancingPolicy("registry_weighted")
                .defaultServiceConfig(Map.of("methodConfig", List.of(safeToRepeat, others)))
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(2, TimeUnit.SECONDS)
                .build();
        return channel;
    }

    /** Returns each kind of call by its name. */
    Map<String, Callable<String>> calls() {
        RestClient byName = shop.getBean(RestClient.Builder.class).build();
        RestClient plain = RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory())
                .build();
        String route = "http://127.0.0.1:" + gateway.getEnvironment().getProperty("local.server.port");
        return Map.of(
                "RestClient",
                () -> byName.get().uri("http://orders/").retrieve().body(String.class),
                "Feign",
                shop.getBean(OrdersClient.class)::get,
                "gateway",
                () -> plain.get().uri(route).retrieve().body(String.class),
                "gRPC",
                this::callGrpc);
    }

    private String callGrpc() {
        CompletableFuture<String> result = new CompletableFuture<>();
        ClientCall<String, String> call = grpc.newCall(Orders.GET, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    private String answer = "";

                    @Override
                    public void onMessage(String message) {
                        answer = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) {
                            result.complete(answer);
                        } else {
                            result.completeExceptionally(status.asException());
                        }
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage("");
        call.halfClose();
        return result.join();
    }

    NamingService naming() {
        return shop.getBean(NamingService.class);
    }

    @Override
    public void close() {
        grpc.shutdownNow();
        shop.close();
        gateway.close();
    }
}

package io.registry.spring;

import static org.springframework.web.reactive.function.BodyInserters.fromPublisher;

import feign.codec.Encoder;
import io.micrometer.core.instrument.MeterRegistry;
import io.registry.api.NamingService;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;
import reactor.core.publisher.Mono;

/** One application that is a gateway, and has every other kind of client of Spring Cloud LoadBalancer. */
final class CallingApplication implements AutoCloseable {

    enum Client {
        REST_CLIENT,
        REST_TEMPLATE,
        HTTP_INTERFACE,
        WEB_CLIENT,
        FEIGN,
        GATEWAY
    }

    @FeignClient("any")
    interface Feigned {
        @PostMapping("/")
        void post(URI service, @RequestBody String body);

        @GetMapping("/")
        void get(URI service);
    }

    interface Declared {
        @PostExchange
        void post(URI service, @RequestBody String body);
    }

    @EnableAutoConfiguration
    @EnableFeignClients(clients = Feigned.class)
    static class Beans {

        /** With Reactor's global threads, the end of one application would stop the server of another. */
        @Bean
        ReactorResourceFactory reactorResourceFactory() {
            ReactorResourceFactory own = new ReactorResourceFactory();
            own.setUseGlobalResources(false);
            return own;
        }

        @Bean
        @LoadBalanced
        RestClient.Builder restClient() {
            return RestClient.builder()
                    .requestFactory(new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                            .followRedirects(HttpClient.Redirect.NORMAL)
                            .build()));
        }

        @Bean
        @LoadBalanced
        RestTemplate restTemplate() {
            return new RestTemplate();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClient() {
            return WebClient.builder();
        }

        /** Spring Boot 3.5 gives a reactive application none of the converters that the default needs. */
        @Bean
        Encoder feignEncoder() {
            return new Encoder.Default();
        }

        @Bean
        RouteLocator routes(RouteLocatorBuilder routes) {
            return routes.routes()
                    .route(route -> route.alwaysTrue()
                            .filters(filters -> filters.changeRequestUri(exchange -> Optional.of(URI.create(
                                    "lb:/" + exchange.getRequest().getPath().value()))))
                            .uri("lb://any"))
                    .build();
        }
    }

    private final ConfigurableApplicationContext context;
    private final RestClient restClient;
    private final WebClient webClient;
    private final Declared declared;
    private final WebClient throughGateway;

    CallingApplication(String... settings) {
        context = new Applications(SharedRegistry.SERVER.serverAddr())
                .start(
                        Beans.class,
                        WebApplicationType.REACTIVE,
                        Stream.concat(
                                        Stream.of(
                                                "--spring.cloud.gateway.server.webflux.enabled=true",
                                                "--registry.registration.enabled=false",
                                                "--spring.autoconfigure.exclude=org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration"),
                                        Stream.of(settings))
                                .toArray(String[]::new));
        restClient = context.getBean("restClient", RestClient.Builder.class).build();
        webClient = context.getBean("webClient", WebClient.Builder.class).build();
        declared = HttpServiceProxyFactory.builderFor(RestClientAdapter.create(restClient))
                .build()
                .createClient(Declared.class);
        throughGateway = WebClient.create("http://127.0.0.1:" + Applications.port(context));
    }

    NamingService naming() {
        return context.getBean(NamingService.class);
    }

    MeterRegistry meters() {
        return context.getBean(MeterRegistry.class);
    }

    /** Returns a builder of the test's own, which has the balancer's interceptor. */
    RestClient.Builder restClient() {
        return restClient.mutate();
    }

    /** Makes a POST, or a GET if there is no body, and returns whether it has succeeded. */
    boolean call(Client client, String service, @Nullable String body) {
        URI uri = URI.create("http://" + service);
        HttpMethod method = body == null ? HttpMethod.GET : HttpMethod.POST;
        try {
            switch (client) {
                case REST_CLIENT -> {
                    RestClient.RequestBodySpec request =
                            restClient.method(method).uri(uri);
                    (body == null ? request : request.body(body)).retrieve().toBodilessEntity();
                }
                case REST_TEMPLATE -> context.getBean(RestTemplate.class).postForLocation(uri, body);
                case HTTP_INTERFACE -> declared.post(uri, Objects.requireNonNull(body));
                case WEB_CLIENT -> send(webClient.method(method).uri(uri), body);
                case GATEWAY -> send(throughGateway.method(method).uri("/" + service), body);
                case FEIGN -> {
                    if (body == null) {
                        context.getBean(Feigned.class).get(uri);
                    } else {
                        context.getBean(Feigned.class).post(uri, body);
                    }
                }
            }
            return true;
        } catch (RuntimeException e) {
            System.out.println(client + " to " + service + ": " + e);
            return false;
        }
    }

    private static void send(WebClient.RequestBodySpec request, @Nullable String body) {
        (body == null ? request : request.body(fromPublisher(Mono.just(body), String.class)))
                .retrieve()
                .toBodilessEntity()
                .block();
    }

    @Override
    public void close() {
        context.close();
    }
}

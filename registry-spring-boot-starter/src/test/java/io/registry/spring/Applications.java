package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** The real applications of a test, all of one registry. */
final class Applications {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final List<ConfigurableApplicationContext> running = new ArrayList<>();
    private final String server;

    /** What they are called that are given no other name. */
    final String service = "app-" + NUMBER.incrementAndGet();

    Applications(String server) {
        this.server = server;
    }

    /** An application that reports its port. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Application {

        private final Environment environment;

        Application(Environment environment) {
            this.environment = environment;
        }

        @GetMapping("/port")
        String port() {
            return Objects.requireNonNull(environment.getProperty("local.server.port"));
        }
    }

    /** Starts an application that reports its port. */
    ConfigurableApplicationContext start(String... arguments) {
        return start(Application.class, WebApplicationType.SERVLET, arguments);
    }

    ConfigurableApplicationContext start(Class<?> main, WebApplicationType type, String... arguments) {
        SpringApplication application = new SpringApplication(main);
        application.setWebApplicationType(type);
        // Twice the same option would be a list of both.
        Map<String, String> all = new LinkedHashMap<>();
        all.put("--server.port", "0");
        all.put("--server.address", "127.0.0.1");
        all.put("--spring.application.name", service);
        all.put("--registry.client.server-addr", server);
        all.put("--registry.registration.ip", "127.0.0.1");
        for (String argument : arguments) {
            int at = argument.indexOf('=');
            all.put(argument.substring(0, at), argument.substring(at + 1));
        }
        ConfigurableApplicationContext context = application.run(all.entrySet().stream()
                .map(option -> option.getKey() + "=" + option.getValue())
                .toArray(String[]::new));
        running.add(context);
        // A start does not wait for a connection that is slow.
        if (server.equals(all.get("--registry.client.server-addr"))) {
            context.getBeanProvider(NamingService.class)
                    .ifAvailable(
                            naming -> await("accepted", () -> naming.status().healthy()));
        }
        return context;
    }

    void stopAll() {
        running.forEach(ConfigurableApplicationContext::close);
    }

    static String port(ConfigurableApplicationContext context) {
        return Objects.requireNonNull(context.getEnvironment().getProperty("local.server.port"));
    }

    /** Returns the status and the body of a response, separated by a space. */
    static String get(String port, String path) {
        return send(RestClient.create().get().uri("http://127.0.0.1:" + port + path));
    }

    /** Posts JSON, and returns the same as {@link #get}. */
    static String post(String port, String path, String json) {
        return send(RestClient.create()
                .post()
                .uri("http://127.0.0.1:" + port + path)
                .contentType(MediaType.APPLICATION_JSON)
                .body(json));
    }

    private static String send(RestClient.RequestHeadersSpec<?> request) {
        ResponseEntity<String> response = request.retrieve()
                .onStatus(HttpStatusCode::isError, (sent, received) -> {})
                .toEntity(String.class);
        return response.getStatusCode().value() + " " + Objects.requireNonNullElse(response.getBody(), "");
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + SOON.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("time over: %s", what).isNegative();
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}

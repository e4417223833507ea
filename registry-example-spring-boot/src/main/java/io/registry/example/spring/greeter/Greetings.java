package io.registry.example.spring.greeter;

import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Greets the caller with the name returned by the service {@code spring-visitor}. */
@RestController
class Greetings {

    private static final String VISITOR = "spring-visitor";

    private final DiscoveryClient services;
    private final RestClient visitor;
    private final Environment environment;
    private final GreetingProperties greeting;

    Greetings(
            DiscoveryClient services,
            @LoadBalanced RestClient.Builder byName,
            Environment environment,
            GreetingProperties greeting) {
        this.services = services;
        this.visitor = byName.clone().baseUrl("http://" + VISITOR).build();
        this.environment = environment;
        this.greeting = greeting;
    }

    @GetMapping("/greeting")
    String greeting() {
        return greeting.getWord() + " " + name() + " from " + environment.getProperty("local.server.port");
    }

    private @Nullable String name() {
        if (services.getInstances(VISITOR).isEmpty()) {
            return "stranger";
        }
        return visitor.get().uri("/name").retrieve().body(String.class);
    }
}

package io.registry.example.spring.greeter;

import io.registry.spring.Live;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Greets the caller with the name returned by the service {@code spring-visitor}. */
@RestController
class Greetings {

    private final DiscoveryClient services;
    private final Visitor visitor;
    private final Environment environment;
    private final Live<GreetingProperties> greeting;

    Greetings(DiscoveryClient services, Visitor visitor, Environment environment, Live<GreetingProperties> greeting) {
        this.services = services;
        this.visitor = visitor;
        this.environment = environment;
        this.greeting = greeting;
    }

    @GetMapping("/greeting")
    String greeting() {
        String name = services.getInstances(Visitor.SERVICE).isEmpty() ? "stranger" : visitor.name();
        return greeting.get().word() + " " + name + " from " + environment.getProperty("local.server.port");
    }
}

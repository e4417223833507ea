package io.registry.example.spring.visitor;

import org.springframework.web.service.annotation.GetExchange;

/** The client of the greeters' service. */
interface Greeter {

    String SERVICE = "spring-greeter";

    @GetExchange("/greeting")
    String greeting();
}

package io.registry.example.spring.greeter;

import org.springframework.web.service.annotation.GetExchange;

/** The client of the visitor's service. */
interface Visitor {

    String SERVICE = "spring-visitor";

    @GetExchange("/name")
    String name();
}

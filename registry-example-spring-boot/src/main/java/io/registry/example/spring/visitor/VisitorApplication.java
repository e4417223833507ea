package io.registry.example.spring.visitor;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.service.registry.ImportHttpServices;

/** Calls the greeters and serves its name to them. Spring Cloud takes the group of an HTTP interface for a service. */
@SpringBootApplication
@EnableScheduling
@ImportHttpServices(group = Greeter.SERVICE, types = Greeter.class)
public class VisitorApplication {

    /** The endpoint that the greeters call. */
    @RestController
    static class Name {

        @GetMapping("/name")
        String name() {
            return "visitor";
        }
    }
}

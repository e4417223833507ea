package io.registry.example.spring.visitor;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls the greeters and serves its name to them. */
@SpringBootApplication
@EnableScheduling
public class VisitorApplication {

    @Bean
    @LoadBalanced
    RestClient.Builder byName(RestClientBuilderConfigurer configurer) {
        return configurer.configure(RestClient.builder());
    }

    /** The endpoint that the greeters call. */
    @RestController
    static class Name {

        @GetMapping("/name")
        String name() {
            return "visitor";
        }
    }
}

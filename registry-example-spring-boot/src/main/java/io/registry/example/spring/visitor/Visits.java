package io.registry.example.spring.visitor;

import jakarta.annotation.PreDestroy;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClientException;

/**
 * Calls the service {@code spring-greeter} some 20 times a second.
 *
 * <p>Threading: the one thread of Spring's scheduler, and after it has ended the one that stops the application.
 */
@Component
class Visits {

    private static final Logger log = LoggerFactory.getLogger(Visits.class);

    private final DiscoveryClient services;
    private final Greeter greeter;
    private final Map<String, Integer> answers = new TreeMap<>();
    private int failed;

    Visits(DiscoveryClient services, Greeter greeter) {
        this.services = services;
        this.greeter = greeter;
    }

    @Scheduled(fixedDelay = 50)
    void visit() {
        if (services.getInstances(Greeter.SERVICE).isEmpty()) {
            return;
        }
        try {
            answers.merge(greeter.greeting(), 1, Integer::sum);
        } catch (RestClientException | IllegalStateException e) {
            failed++;
            log.warn("FAILED: {}", e.toString());
        }
    }

    @Scheduled(fixedRate = 1000)
    void report() {
        log.info(
                answers.isEmpty()
                        ? "waiting for " + Greeter.SERVICE
                        : "last second: " + answers + ", failed so far: " + failed);
        answers.clear();
    }

    @PreDestroy
    void sumUp() {
        log.info("failed: {}", failed);
    }
}

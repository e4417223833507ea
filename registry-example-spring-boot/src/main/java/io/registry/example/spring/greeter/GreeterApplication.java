package io.registry.example.spring.greeter;

import io.registry.spring.Live;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.web.service.registry.ImportHttpServices;

/** Serves greetings; any number of these may run, come and go. */
@SpringBootApplication
@EnableConfigurationProperties(GreetingProperties.class)
@ImportHttpServices(group = Visitor.SERVICE, types = Visitor.class)
public class GreeterApplication {

    private static final Logger log = LoggerFactory.getLogger(GreeterApplication.class);

    private final Live<GreetingProperties> greeting;

    GreeterApplication(Live<GreetingProperties> greeting) {
        this.greeting = greeting;
    }

    @EventListener
    void opened(WebServerInitializedEvent event) {
        log.info(
                "greeting on port {}; the word is {}; Ctrl-C ends this",
                event.getWebServer().getPort(),
                greeting.get().word());
    }
}

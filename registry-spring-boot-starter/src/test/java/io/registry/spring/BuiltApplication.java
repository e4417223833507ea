package io.registry.spring;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application of {@link AheadOfTimeIT}. Spring finds no generated code for a nested main class. */
@RestController
@EnableAutoConfiguration
@Import({WeighedService.class, Database.Switch.class})
@EnableConfigurationProperties(BuiltApplication.Greeting.class)
class BuiltApplication {

    @ConfigurationProperties("greeting")
    static class Greeting {
        private volatile String word = "none";

        public void setWord(String word) {
            this.word = word;
        }
    }

    private final Greeting greeting;

    BuiltApplication(Greeting greeting) {
        this.greeting = greeting;
    }

    @GetMapping("/word")
    String word() {
        return greeting.word;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(BuiltApplication.class, arguments);
    }
}

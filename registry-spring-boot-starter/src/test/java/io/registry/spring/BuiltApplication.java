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
@EnableConfigurationProperties({BuiltApplication.Greeting.class, BuiltApplication.Guests.class})
class BuiltApplication {

    @ConfigurationProperties("greeting")
    static class Greeting {
        private volatile String word = "none";

        public void setWord(String word) {
            this.word = word;
        }
    }

    @ConfigurationProperties("guests")
    record Guests(int count) {}

    private final Greeting greeting;
    private final Live<Guests> guests;

    BuiltApplication(Greeting greeting, Live<Guests> guests) {
        this.guests = guests;
        this.greeting = greeting;
    }

    @GetMapping("/word")
    String word() {
        return greeting.word + " " + guests.get().count();
    }

    public static void main(String[] arguments) {
        SpringApplication.run(BuiltApplication.class, arguments);
    }
}

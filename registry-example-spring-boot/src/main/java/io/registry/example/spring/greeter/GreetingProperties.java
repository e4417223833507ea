package io.registry.example.spring.greeter;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The entry {@code greeter.properties}. A text for which the constructor throws is rejected, and the old word stays. */
@ConfigurationProperties("greeting")
record GreetingProperties(@DefaultValue("hello") String word) {

    GreetingProperties {
        if (word.isBlank()) {
            throw new IllegalArgumentException("greeting.word: blank (expected: a word)");
        }
    }
}

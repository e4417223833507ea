package io.registry.example.spring.greeter;

import org.springframework.boot.context.properties.ConfigurationProperties;

/** Follows the entry {@code greeter.properties}. It is no record, because Spring Cloud rebinds only through setters. */
@ConfigurationProperties("greeting")
class GreetingProperties {

    private volatile String word = "hello";

    public String getWord() {
        return word;
    }

    public void setWord(String word) {
        this.word = word;
    }
}

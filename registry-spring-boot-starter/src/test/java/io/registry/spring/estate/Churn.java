package io.registry.spring.estate;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.client.ConfigFactory;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Short-lived clients, logins, entries and console streams. No name is used twice, so whatever the server keeps of them
 * adds up.
 */
final class Churn {

    private static final String GROUP = "CHURN";
    private static final String PADDING = "x".repeat(32 << 10);
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private final FaultyRegistry registry;
    private int rounds;

    Churn(FaultyRegistry registry) {
        this.registry = registry;
    }

    void run(int count) {
        for (int i = 0; i < count; i++) {
            round("churn-" + rounds++);
        }
    }

    int rounds() {
        return rounds;
    }

    /** A new client logs in and publishes an entry. Its listener and a stream see it, and leave without notice. */
    private void round(String name) {
        Properties client = registry.clientProperties();
        client.setProperty("project.name", name);
        String text = name + PADDING;
        try (ConfigService config = ConfigFactory.createConfigService(client)) {
            CompletableFuture<String> heard = new CompletableFuture<>();
            config.subscribe(name, GROUP, now -> now.ifPresent(entry -> heard.complete(entry.text())));
            config.publishConfig(name, GROUP, text, "text");
            assertThat(heard)
                    .as("the listener of %s", name)
                    .succeedsWithin(WAIT_MAX)
                    .isEqualTo(text);
            try (Stream<String> lines =
                    registry.watch("/v3/admin/cs/history/list?groupName=" + GROUP + "&dataId=" + name)) {
                assertThat(lines.anyMatch(line -> line.contains("\"totalCount\":1")))
                        .as("a stream shows the version of %s", name)
                        .isTrue();
                config.removeConfig(name, GROUP);
            }
        }
    }
}

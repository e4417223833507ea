package io.registry.spring.production;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The copies of the manual's blocks are true to it. */
class ProductionSettingsTest {

    @Test
    void theExampleHasTheSettings() throws IOException {
        assertThat(Path.of("../registry-example-spring-boot/src/main/resources/application.properties"))
                .content()
                .contains(Manual.block("spring-boot.md", "In production", "properties"));
    }

    @Test
    void theTestedChannelIsThatOfTheManual() throws IOException {
        assertThat(Path.of("src/test/java/io/registry/spring/production/Consumers.java"))
                .content()
                .containsIgnoringWhitespaces(Manual.block("grpc.md", "Repeating calls that have arrived", "java"));
    }
}

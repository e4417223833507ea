package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.client.ConfigFactory;
import io.registry.junit.Registry;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

/** The manual's recipe for testing an application that imports configuration. */
@DirtiesContext
@SpringBootTest(
        classes = WithImports.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = "spring.config.import=registry:orders.yaml")
@Tag("spring")
class ImportRecipeIT {

    static final Registry registry = Registry.started();

    static {
        Properties client = registry.clientProperties();
        try (ConfigService config = ConfigFactory.createConfigService(client)) {
            config.publishConfig("orders.yaml", "DEFAULT_GROUP", "shop.limit: 10", "yaml");
        }
        System.setProperty("registry.client.server-addr", registry.serverAddr());
        System.setProperty("registry.client.cache.directory", client.getProperty("registry.cache-directory"));
    }

    /** Other tests of this JVM have registries of their own. */
    @AfterAll
    static void end() {
        System.clearProperty("registry.client.server-addr");
        System.clearProperty("registry.client.cache.directory");
        registry.close();
    }

    @Test
    void theContextHasThePublishedEntry(@Autowired WithImports.Shop shop) {
        assertThat(shop.limit).isEqualTo(10);
    }
}

package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.client.RegistryClient;
import io.registry.junit.RegistryExtension;
import io.registry.spring.WithImports.App;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.web.client.RestClient;

/** Imports from a registry where everybody has to log in. */
@Tag("spring")
class ImportAccessIT {

    private static final String ADMIN = "the-password-of-nacos";
    private static final String PASSWORD = "the-password-of-orders";

    @RegisterExtension
    static final RegistryExtension SERVER =
            RegistryExtension.create("--registry.access.mode=required", "--registry.access.admin-password=" + ADMIN);

    private static void administer(HttpMethod method, String path) {
        RestClient.create()
                .method(method)
                .uri("http://" + SERVER.serverAddr() + "/nacos/v3/auth/" + path)
                .headers(headers -> headers.setBasicAuth("nacos", ADMIN))
                .retrieve()
                .toBodilessEntity();
    }

    private static void permission(HttpMethod method, String entries) {
        administer(method, "permission?role=orders&action=r&resource=public:DEFAULT_GROUP:config/" + entries);
    }

    @Test
    void deniedEntriesShowInTheHealthUntilTheyArePermitted(@TempDir Path cache) {
        administer(HttpMethod.POST, "user?username=orders&password=" + PASSWORD);
        administer(HttpMethod.POST, "role?role=orders&username=orders");
        permission(HttpMethod.POST, "a*");
        permission(HttpMethod.POST, "b*");
        try (ConfigService editor = RegistryClient.builder()
                        .serverAddr(SERVER.serverAddr())
                        .credentials("nacos", ADMIN)
                        .cacheDirectory(cache.resolve("editor"))
                        .buildConfig();
                ConfigurableApplicationContext context = SpringApplication.run(
                        WithImports.Application.class,
                        "--spring.main.web-application-type=none",
                        "--spring.config.import=optional:registry:a.yaml,optional:registry:b.yaml,optional:registry:c.yaml",
                        "--encrypt.key=key",
                        "--registry.client.server-addr=" + SERVER.serverAddr(),
                        "--registry.client.cache.directory=" + cache,
                        "--registry.client.username=orders",
                        "--registry.client.password=" + WithImports.cipher(PASSWORD))) {
            App app = new App(context);
            assertThat(context.getBean(RegistryClientProperties.class).toString())
                    .contains("username=orders")
                    .doesNotContain(PASSWORD);
            app.awaitHeldBack("c.yaml=denied");
            editor.publishConfig("a.yaml", "", "first: 1", "yaml");
            app.awaitValue("first", "1");

            permission(HttpMethod.DELETE, "a*");
            app.awaitHeldBack("a.yaml=denied");
            assertThat(app.heldBack()).doesNotContain("b.yaml");

            editor.publishConfig("a.yaml", "", "first: 2", "yaml");
            permission(HttpMethod.POST, "a*");
            app.awaitValue("first", "2");
            await("permitted again", () -> !app.heldBack().contains("a.yaml"));
        }
    }
}

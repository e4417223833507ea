package io.registry.spring;

import static io.registry.spring.Applications.await;
import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.client.RegistryClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.StandardEnvironment;

/** Starts applications without a web server that import entries of a real registry. */
abstract class WithImports {

    private static final AtomicInteger NUMBER = new AtomicInteger();

    @RegisterExtension
    final Logs logs = new Logs();

    @TempDir
    Path directory;

    final String namespace = "imports-" + NUMBER.incrementAndGet();
    private final List<ConfigurableApplicationContext> running = new ArrayList<>();

    @ConfigurationProperties("shop")
    static class Shop {
        volatile int limit;
        volatile List<String> items = List.of();

        public void setLimit(int limit) {
            this.limit = limit;
        }

        public void setItems(List<String> items) {
            this.items = items;
        }
    }

    static class Scoped {
        private final int size;

        Scoped(int size) {
            this.size = size;
        }

        int size() {
            return size;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(Shop.class)
    @ImportAutoConfiguration({
        RegistryClientAutoConfiguration.class,
        HealthAutoConfiguration.class,
        MetricsAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    static class Application {

        final List<Set<String>> changes = new CopyOnWriteArrayList<>();

        @Bean
        @RefreshScope
        Scoped scoped(@Value("${size:0}") int size) {
            return new Scoped(size);
        }

        @EventListener
        void changed(EnvironmentChangeEvent event) {
            changes.add(event.getKeys());
        }
    }

    /** A running application. */
    record App(ConfigurableApplicationContext context) {

        String get(String property) {
            return context.getEnvironment().getProperty(property, "unset");
        }

        Shop shop() {
            return context.getBean(Shop.class);
        }

        int size() {
            return context.getBean(Scoped.class).size();
        }

        Health health() {
            return Objects.requireNonNull(
                    context.getBean(RegistryHealthIndicator.class).health());
        }

        String heldBack() {
            return String.valueOf(health().getDetails().getOrDefault("heldBack", "nothing"));
        }

        List<Object> restartNeeded() {
            return new ArrayList<>((List<?>) health().getDetails().getOrDefault("restartNeeded", List.of()));
        }

        void awaitHeldBack(String text) {
            await("held back: " + text, () -> heldBack().contains(text));
        }

        void awaitValue(String property, String value) {
            await(property + "=" + value, () -> get(property).equals(value));
        }
    }

    static String cipher(String value) {
        return "{cipher}" + new EncryptorFactory().create("key").encrypt(value);
    }

    @AfterEach
    void stopAll() {
        SERVER.mend();
        running.forEach(ConfigurableApplicationContext::close);
    }

    App start(String imports, String... settings) {
        return start(application -> {}, imports, settings);
    }

    App start(Consumer<SpringApplication> setup, String imports, String... settings) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("spring.config.import", imports);
        all.put("spring.main.log-startup-info", "false");
        all.put("registry.client.server-addr", SERVER.serverAddr());
        all.put("registry.client.namespace", namespace);
        all.put("registry.client.cache.directory", directory.resolve("cache").toString());
        for (String setting : settings) {
            int at = setting.indexOf('=');
            all.put(setting.substring(0, at), setting.substring(at + 1));
        }
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        // The machine's variables would override imported properties of the same name.
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        application.setEnvironment(environment);
        application.addInitializers(context -> logs.attach());
        setup.accept(application);
        ConfigurableApplicationContext context = application.run(all.entrySet().stream()
                .filter(setting -> !setting.getValue().isEmpty())
                .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
                .toArray(String[]::new));
        running.add(context);
        return new App(context);
    }

    /** A new client each time, which no earlier outage delays. */
    void edit(Consumer<ConfigService> edit) {
        try (ConfigService editor = RegistryClient.builder()
                .serverAddr(SERVER.serverAddr())
                .namespace(namespace)
                .cacheDirectory(directory.resolve("editor"))
                .buildConfig()) {
            edit.accept(editor);
        }
    }

    void publish(String dataId, String text) {
        edit(editor -> editor.publishConfig(dataId, "", text, "text"));
    }

    /**
     * Expects a text to be applied, and returns the beans that the health names. That is complete once a change of only
     * a comment has followed.
     */
    List<Object> restartNeededAfter(App app, String dataId, String text) {
        for (String each : List.of(text, text + "\n#")) {
            int changes = logs.with("has changed").size();
            int rejections = logs.with("keeping the old values").size();
            publish(dataId, each);
            await(text, () -> {
                assertThat(logs.with("keeping the old values")).hasSize(rejections);
                return logs.with("has changed").size() > changes;
            });
        }
        return app.restartNeeded();
    }

    void awaitLog(String text) {
        await(text, () -> !logs.with(text).isEmpty());
    }

    /** Waits until the disk holds the texts as good, and stops the application. */
    void stop(App app, String dataId, String good) {
        ConfigService config = app.context.getBean(ConfigService.class);
        await(
                "marked as good",
                () -> config.getLastGood(dataId, "").orElseThrow().text().equals(good));
        app.context.close();
    }
}

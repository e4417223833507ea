package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.ConfigService;
import io.registry.api.error.RegistryException;
import io.registry.client.RegistryClient;
import io.registry.junit.RegistryExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.StandardEnvironment;

/** Applications without a web server that import entries of a real registry. */
class ImportIT {

    private static final AtomicInteger NUMBER = new AtomicInteger();

    @RegisterExtension
    static final RegistryExtension SERVER = RegistryExtension.create();

    @RegisterExtension
    final Logs logs = new Logs();

    @TempDir
    Path directory;

    private final String namespace = "imports-" + NUMBER.incrementAndGet();
    private final List<ConfigurableApplicationContext> running = new ArrayList<>();

    @ConfigurationProperties("shop")
    static class Shop {
        private volatile int limit;
        private volatile List<String> items = List.of();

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
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    static class Application {

        private final List<Set<String>> changes = new CopyOnWriteArrayList<>();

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
    private record App(ConfigurableApplicationContext context) {

        String get(String property) {
            return context.getEnvironment().getProperty(property, "unset");
        }

        Shop shop() {
            return context.getBean(Shop.class);
        }

        int size() {
            return context.getBean(Scoped.class).size();
        }

        void awaitValue(String property, String value) {
            await(property + "=" + value, () -> get(property).equals(value));
        }
    }

    @AfterEach
    void stopAll() {
        SERVER.mend();
        running.forEach(ConfigurableApplicationContext::close);
    }

    private App start(String imports, String... settings) {
        return start(application -> {}, imports, settings);
    }

    private App start(Consumer<SpringApplication> setup, String imports, String... settings) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("spring.config.import", imports);
        all.put("spring.main.log-startup-info", "false");
        all.put("registry.client.server-addr", SERVER.serverAddr());
        all.put("registry.client.namespace", namespace);
        all.put("registry.client.request-timeout", "60s");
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
    private void edit(Consumer<ConfigService> edit) {
        try (ConfigService editor = RegistryClient.builder()
                .serverAddr(SERVER.serverAddr())
                .namespace(namespace)
                .requestTimeout(Duration.ofSeconds(60))
                .cacheDirectory(directory.resolve("editor"))
                .buildConfig()) {
            edit.accept(editor);
        }
    }

    private void publish(String dataId, String text) {
        edit(editor -> editor.publishConfig(dataId, "", text, "text"));
    }

    private void awaitLog(String text) {
        await(text, () -> !logs.with(text).isEmpty());
    }

    /** Waits until the disk holds the texts as good, and stops the application. */
    private void stop(App app, String dataId, String good) {
        ConfigService config = app.context.getBean(ConfigService.class);
        await(
                "marked as good",
                () -> config.getLastGood(dataId, "").orElseThrow().text().equals(good));
        app.context.close();
    }

    @Test
    void entriesHaveThePrecedenceAndTheOriginsOfFiles() throws IOException {
        Path file = Files.writeString(directory.resolve("local.properties"), "d=file\ne=file");
        publish("orders.yaml", """
                spring.profiles.active: prod
                a: orders
                b: orders
                c: orders
                shop.items: [x, y]
                ---
                spring.config.activate.on-profile: prod
                b: document
                shop.items: [z]
                ---
                spring.config.activate.on-profile: test
                a: inactive
                """);
        publish("orders-prod.yaml", "e: profile\nf: profile");
        edit(editor -> editor.publishConfig("shared", "COMMON", "c=shared\nd=shared\ne=shared", "properties"));

        App app = start(
                "registry:orders.yaml,registry:shared?group=COMMON,optional:registry:none.yaml,file:" + file,
                "f=argument");

        assertThat(List.of("a", "b", "c", "d", "e", "f"))
                .map(app::get)
                .containsExactly("orders", "document", "shared", "file", "profile", "argument");
        assertThat(app.shop().items).containsExactly("z");
        assertThat(OriginLookup.getOrigin(
                        app.context.getEnvironment().getPropertySources().get("configurationProperties"), "b"))
                .hasToString("registry:DEFAULT_GROUP/orders.yaml - 8:4");
    }

    @Test
    void theEntryOfAProfileOverridesTheFileOfThatProfile() throws IOException {
        Files.writeString(directory.resolve("application.yaml"), "spring.config.import: registry:orders.yaml");
        Files.writeString(directory.resolve("application-prod.yaml"), "a: file\nb: file");
        publish("orders.yaml", "a: orders");
        publish("orders-prod.yaml", "b: profile");

        App app = start("", "spring.profiles.active=prod", "spring.config.location=file:" + directory + "/");

        assertThat(List.of("a", "b")).map(app::get).containsExactly("file", "profile");
    }

    @Test
    void encryptedValuesFollowChanges() {
        UnaryOperator<String> cipher =
                value -> "{cipher}" + new EncryptorFactory().create("key").encrypt(value);
        publish("orders.properties", "a=" + cipher.apply("1") + "\nb=" + cipher.apply("1"));
        App app = start("registry:orders.properties", "encrypt.key=key");

        publish("orders.properties", "a=2\nb=" + cipher.apply("2"));
        app.awaitValue("b", "2");
        publish("orders.properties", "a=2\nb=3");
        app.awaitValue("b", "3");

        publish("orders.properties", "shop.limit=" + cipher.apply("secret"));
        awaitLog("property=shop.limit");
        app.awaitValue("shop.limit", "unset");
    }

    @Test
    void theCloseWaitsForARunningChange() {
        publish("orders.yaml", "shop.limit: 1");
        App app = start("registry:orders.yaml");
        Thread closer = new Thread(app.context::close);
        CompletableFuture<Boolean> stillActive = new CompletableFuture<>();
        app.context.addApplicationListener(event -> {
            if (event instanceof EnvironmentChangeEvent) {
                closer.start();
                await("the close waits or has ended", () -> !closer.isAlive() || isWaitingForTheChange(closer));
                stillActive.complete(app.context.isActive());
            }
        });

        publish("orders.yaml", "shop.limit: 2");

        assertThat(stillActive.join()).isTrue();
        await("closed", () -> !closer.isAlive());
    }

    private static boolean isWaitingForTheChange(Thread closer) {
        return Arrays.stream(closer.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitChange"));
    }

    @Test
    void beansFollowChangesOfDocumentsAndEntries() {
        publish("fixed.properties", "fixed=old");
        publish("orders.yaml", "shop.limit: 1\nsize: 1\ngone: here");
        App app = start("registry:orders.yaml,registry:fixed.properties?refresh=false", "spring.profiles.active=prod");

        publish("fixed.properties", "fixed=new");
        publish("orders.yaml", """
                shop.limit: 1
                size: 2
                ---
                spring.config.activate.on-profile: prod
                shop: {limit: 2, items: [x]}
                ---
                spring.config.activate.on-profile: "!prod"
                size: 9
                """);
        awaitLog("orders.yaml has changed");
        assertThat(app.shop().limit).isEqualTo(2);
        assertThat(app.shop().items).containsExactly("x");
        assertThat(app.size()).isEqualTo(2);
        assertThat(app.get("gone")).isEqualTo("unset");
        assertThat(app.context.getBean(Application.class).changes)
                .containsExactly(
                        Set.of("size", "gone", "shop.limit", "shop.items[0]", "spring.config.activate.on-profile"));

        publish("orders.yaml", "shop.limit: 3");
        await("a document is gone", () -> app.shop().limit == 3);
        publish("orders-prod.yaml", "shop.limit: 4");
        await("a profile's entry is there", () -> app.shop().limit == 4);
        edit(editor -> editor.removeConfig("orders-prod.yaml", ""));
        await("and gone", () -> app.shop().limit == 3);

        publish("further.yaml", "further: 1");
        publish("orders.yaml", "shop.limit: 3\nspring.config.import: registry:further.yaml");
        app.awaitValue("further", "1");
        publish("further.yaml", "further: 2");
        app.awaitValue("further", "2");

        edit(editor -> editor.removeConfig("orders.yaml", ""));
        awaitLog("it was deleted");
        app.context.getBean(ContextRefresher.class).refresh();
        assertThat(app.shop().limit).isEqualTo(3);
        assertThat(app.get("fixed")).isEqualTo("old");
    }

    @Test
    void aChangeDuringTheStartIsNotMissed() {
        publish("orders.yaml", "shop.limit: 1");

        App app = start(
                application -> application.addInitializers(context -> publish("orders.yaml", "shop.limit: 2")),
                "registry:orders.yaml");

        await("changed", () -> app.shop().limit == 2);
    }

    @Test
    void aBadChangeLeavesTheOldValuesAlsoAfterRestarts() {
        String imports = "registry:orders.yaml,registry:other.yaml";
        String good = "shop.limit: 1\nsize: 1";
        publish("orders.yaml", good);
        publish("other.yaml", "other: 1");
        App app = start(imports);

        publish("orders.yaml", "shop.limit: 2\nsize: secret");
        awaitLog("NumberFormatException bean=scopedTarget.scoped");
        publish("orders.yaml", "shop.limit: secret\nsize: 2");
        awaitLog("property=shop.limit");
        publish("orders.yaml", "shop.limit: 2\nsize: secret: 2");
        awaitLog("line 2, column 13");
        publish("other.yaml", "other: 2");
        awaitLog("other.yaml has changed");
        assertThat(app.context.getBean(ContextRefresher.class).refresh()).isEmpty();
        assertThat(List.of(app.shop().limit, app.size())).containsExactly(1, 1);
        stop(app, "orders.yaml", good);

        App restarted = start(imports);
        assertThat(restarted.shop().limit).isEqualTo(1);
        assertThat(logs.with("ERROR starting with the last good text")).hasSize(1);
        stop(restarted, "orders.yaml", good);

        assertThatThrownBy(() -> start(imports, "registry.client.cache.directory=" + directory.resolve("new")))
                .hasMessageContaining("orders.yaml: ScannerException at line 2, column 13");

        SERVER.cut();
        assertThat(start(imports).shop().limit).isEqualTo(1);
        assertThat(logs.with("secret")).isEmpty();
    }

    @Test
    void anApplicationStartsFromItsDiskCopyAndCatchesUp() {
        String imports = "registry:orders.yaml,optional:registry:none.yaml";
        publish("orders.yaml", "shop.limit: 1");
        stop(start(imports, "spring.profiles.active=prod"), "orders.yaml", "shop.limit: 1");
        publish("orders.yaml", "shop.limit: 2");
        SERVER.cut();

        assertThatThrownBy(() -> start("optional:registry:new.yaml", "registry.import.timeout=0"))
                .hasMessageContainingAll("cannot import registry:DEFAULT_GROUP/new.yaml", "no disk copy");
        App app = start(imports, "spring.profiles.active=prod");
        assertThat(app.shop().limit).isEqualTo(1);
        assertThat(logs.with("WARN no server has answered")).hasSize(1);

        SERVER.mend();
        await("caught up", () -> app.shop().limit == 2);
    }

    @Test
    void aRequiredEntryMustExistUnlessTheClientIsDisabled() {
        assertThatThrownBy(() -> start("registry:orders.yaml"))
                .isInstanceOf(ConfigDataLocationNotFoundException.class)
                .hasMessageContaining("registry:DEFAULT_GROUP/orders.yaml does not exist in namespace " + namespace);

        App app = start("registry:orders.yaml", "registry.client.enabled=false");
        assertThat(app.context.getBeanNamesForType(ConfigService.class)).isEmpty();
    }

    @Test
    void aNamespaceThatAProfileSetsTooLateFailsTheStart() throws IOException {
        Files.writeString(directory.resolve("application-prod.properties"), "registry.client.namespace=prod");

        assertThatThrownBy(() -> start(
                        "optional:registry:orders.yaml",
                        "registry.client.namespace=",
                        "spring.profiles.active=prod",
                        "spring.config.additional-location=file:" + directory + "/"))
                .hasMessageContainingAll("registry.client: namespace prod at", "has used namespace public at");
    }

    @Test
    void withoutRefreshTheEnvironmentFollowsAndTheCloseEndsAll() {
        publish("orders.yaml", "shop.limit: 1");
        App app = start("registry:orders.yaml", "spring.cloud.refresh.enabled=false");
        ConfigService config = app.context.getBean(ConfigService.class);

        config.publishConfig("orders.yaml", "", "shop.limit: 2", "yaml");
        app.awaitValue("shop.limit", "2");
        assertThat(app.shop().limit).isEqualTo(1);

        app.context.close();
        assertThatThrownBy(() -> config.getConfig("orders.yaml")).isInstanceOf(RegistryException.class);
        await(
                "no thread is left",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("registry-config-refresh")));
    }
}

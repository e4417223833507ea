package io.registry.spring;

import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** With the oldest and the newest Spring, an application is registered, reports its health, follows an entry and leaves in order. */
@Tag("spring")
class SpringVersionsIT {

    /** Runs in a process of its own. */
    static final class Main {

        private Main() {}

        public static void main(String[] arguments) {
            SpringApplication.run(
                    new Class<?>[] {
                        Applications.Application.class, Words.class, WeighedService.class, Database.Switch.class
                    },
                    arguments);
        }
    }

    static class Word {
        private volatile String text = "none";

        public String getText() {
            return text;
        }

        public void setText(String text) {
            this.text = text;
        }
    }

    @RestController
    static class Words {
        private final BeanFactory beans;

        Words(BeanFactory beans) {
            this.beans = beans;
        }

        @Bean
        @ConfigurationProperties("plain")
        static Word plain() {
            return new Word();
        }

        @Bean
        @RefreshScope
        @ConfigurationProperties("scoped")
        static Word scoped() {
            return new Word();
        }

        @GetMapping("/words")
        String words() {
            return beans.getBean("plain", Word.class).getText() + " "
                    + beans.getBean("scoped", Word.class).getText();
        }
    }

    /** Runs in a process of its own, and prints each instance of its record. */
    @EnableConfigurationProperties({WithoutCloud.Shop.class, WithoutCloud.Pool.class})
    static final class WithoutCloud {

        @ConfigurationProperties("shop")
        record Shop(int limit) {}

        @ConfigurationProperties("pool")
        static class Pool {
            public void setSize(int size) {
                Assert.isTrue(size > 0, "too small");
            }
        }

        WithoutCloud(Live<Shop> shop) {
            shop.subscribe(now -> LoggerFactory.getLogger(WithoutCloud.class).warn("now {}", now));
        }

        public static void main(String[] arguments) {
            SpringApplication.run(WithoutCloud.class, arguments);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void withoutSpringCloudARecordFollowsAndBadValuesAreRejected(SpringVersion version, @TempDir Path directory)
            throws Exception {
        String classPath = Stream.of(version.classPath(directory).split(File.pathSeparator))
                .filter(jar -> !jar.contains("spring-cloud-"))
                .collect(Collectors.joining(File.pathSeparator));
        String entry = version + ".properties";
        Path output = directory.resolve("output");
        try (ConfigService editor =
                RegistryClient.builder().serverAddr(SERVER.serverAddr()).buildConfig()) {
            editor.publishConfig(entry, "", "shop.limit=1", "properties");
            Process application = SpringVersion.java(
                    output,
                    classPath,
                    WithoutCloud.class.getName(),
                    "--spring.main.web-application-type=none",
                    "--spring.main.keep-alive=true",
                    "--spring.config.import=registry:" + entry,
                    "--registry.client.cache.directory=" + directory,
                    "--registry.client.server-addr=" + SERVER.serverAddr());
            try {
                for (List<String> step : List.of(
                        List.of("shop.limit=1", "now Shop[limit=1]"),
                        List.of("shop.limit=1OO", "property=shop.limit"),
                        List.of("shop.limit=2\npool.size=0", "IllegalArgumentException bean=pool-"),
                        List.of("shop.limit=3", "now Shop[limit=3]"))) {
                    editor.publishConfig(entry, "", step.get(0), "properties");
                    Applications.await(step.get(1), () -> {
                        assertThat(application.isAlive())
                                .as(() -> SpringVersion.text(output))
                                .isTrue();
                        return SpringVersion.text(output).contains(step.get(1));
                    });
                }
                assertThat(SpringVersion.text(output)).doesNotContain("limit=2");
            } finally {
                application.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void anApplicationIsFoundAndLeaves(SpringVersion version, @TempDir Path directory) throws Exception {
        assertFoundAndLeaves(version, directory, "--spring.main.banner-mode=off");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"--management.server.port=0", "--spring.main.lazy-initialization=true"})
    void anApplicationWithAManagementPortOrLazyBeansIsFoundAndLeaves(String setting, @TempDir Path directory)
            throws Exception {
        assertFoundAndLeaves(SpringVersion.OLDEST, directory, setting);
    }

    @Test
    @Tag("long")
    void anOlderSpringBootIsNamed(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process application = SpringVersion.java(
                output,
                SpringVersion.classPath("3.3.13", "4.1.6", "4.1.6", directory),
                Main.class.getName(),
                "--spring.main.web-application-type=none",
                "--registry.client.enabled=false");
        try {
            Applications.await("ended", () -> !application.isAlive());

            assertThat(SpringVersion.text(output)).contains("Spring Boot: 3.3.13 (expected: 3.5 or later");
        } finally {
            application.destroyForcibly();
        }
    }

    private static void assertFoundAndLeaves(SpringVersion version, Path directory, String setting) throws Exception {
        String classPath = version.classPath(directory);
        Path output = directory.resolve("output");
        ConfigService editor =
                RegistryClient.builder().serverAddr(SERVER.serverAddr()).buildConfig();
        editor.publishConfig("older.properties", "", "word=grüß\nplain.text=old", "properties");
        Process application = SpringVersion.java(
                output,
                classPath,
                Main.class.getName(),
                setting,
                Database.IN_GROUP,
                "--server.port=0",
                "--management.endpoint.health.show-details=always",
                "--management.endpoints.web.exposure.include=health,serviceregistry,env",
                "--management.endpoint.env.show-values=always",
                "--spring.config.import=registry:older.properties",
                "--encrypt.key=key",
                "--registry.client.cache.directory=" + directory,
                "--server.address=127.0.0.1",
                "--spring.application.name=older",
                "--registry.client.server-addr=" + SERVER.serverAddr(),
                "--registry.registration.ip=127.0.0.1");
        try (editor;
                NamingService naming =
                        RegistryClient.builder().serverAddr(SERVER.serverAddr()).build()) {
            Applications.await("registered", () -> {
                assertThat(application.isAlive())
                        .as(() -> SpringVersion.text(output))
                        .isTrue();
                return !naming.selectInstances("older", true).isEmpty();
            });
            Instance found = naming.selectOneHealthyInstance("older");
            assertThat(RestClient.create()
                            .get()
                            .uri("http://" + found.address() + "/port")
                            .retrieve()
                            .body(String.class))
                    .isEqualTo(Integer.toString(found.port()));
            String actuator = found.metadata().getOrDefault("management.port", Integer.toString(found.port()));
            Applications.await(
                    "healthy",
                    () -> Applications.get(actuator, "/actuator/health/registry")
                            .matches("200 (?=.*\"status\":\"UP\").*\"registered\":\"1 of 1\".*"));
            Applications.await(
                    "up",
                    () -> Applications.get(actuator, "/actuator/serviceregistry")
                            .equals("200 UP"));

            assertThat(Applications.get(actuator, "/actuator/env/word")).contains("grüß");
            String port = Integer.toString(found.port());
            assertThat(Applications.get(port, "/words")).isEqualTo("200 old none");
            WeighedService.Check.assertOnlyTheHeavyInstanceIsChosen(naming, port);
            WeighedService.Check.assertADeadInstanceFailsNoCallAndIsAvoided(naming, port);
            Database.Check.assertTheInstanceFollowsIt(naming, "older", port);
            String secret = new EncryptorFactory().create("key").encrypt("new");
            editor.publishConfig("nested.properties", "", "scoped.text={cipher}" + secret, "properties");
            editor.publishConfig(
                    "older.properties",
                    "",
                    "word=changed\nspring.config.import=registry:nested.properties",
                    "properties");
            Applications.await(
                    "refreshed", () -> Applications.get(port, "/words").equals("200 none new"));
            Applications.await(
                    "changed",
                    () -> Applications.get(actuator, "/actuator/env/word").contains("changed"));

            application.destroy();
            application.waitFor();

            // No waiting here: the stop has waited.
            assertThat(naming.selectInstances("older", true)).isEmpty();
        } finally {
            application.destroyForcibly();
        }
    }
}

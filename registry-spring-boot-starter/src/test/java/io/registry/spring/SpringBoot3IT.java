package io.registry.spring;

import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** An application of Spring Boot 3.5 is registered, reports its health, follows an entry and leaves in order, as those of 4 do. */
@Tag("spring")
class SpringBoot3IT {

    /** What the starter brings; all of Spring is the application's. */
    private static final Pattern OWN = Pattern.compile(
            ".*(/classes|/test-classes|/registry-[^/]*\\.jar|/io/(grpc|perfmark)/.*|/com/google/.*|/org/jspecify/.*"
                    + "|/tools/jackson/core/jackson-core/.*)");

    /** Runs in a process of its own. */
    static final class Main {

        private Main() {}

        public static void main(String[] arguments) {
            SpringApplication.run(
                    new Class<?>[] {Applications.Application.class, Words.class, WeighedService.class}, arguments);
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

    @Test
    void anApplicationOfSpringBoot3IsFoundAndLeaves(@TempDir Path directory) throws Exception {
        assertFoundAndLeaves(directory, "--spring.main.banner-mode=off");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"--management.server.port=0", "--spring.main.lazy-initialization=true"})
    void anApplicationWithAManagementPortOrLazyBeansIsFoundAndLeaves(String setting, @TempDir Path directory)
            throws Exception {
        assertFoundAndLeaves(directory, setting);
    }

    private static void assertFoundAndLeaves(Path directory, String setting) throws Exception {
        String classPath = classPath(directory);
        assertThat(classPath).contains("spring-boot-3.5").doesNotContain("spring-boot-4");
        Path output = directory.resolve("output");
        ConfigService editor =
                RegistryClient.builder().serverAddr(SERVER.serverAddr()).buildConfig();
        editor.publishConfig("older.properties", "", "word=grüß\nplain.text=old", "properties");
        Process application = run(
                output,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath,
                Main.class.getName(),
                setting,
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
                assertThat(application.isAlive()).as(() -> text(output)).isTrue();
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
                            .matches("200 \\{\"status\":\"UP\".*\"registered\":\"1 of 1\".*"));
            Applications.await(
                    "up",
                    () -> Applications.get(actuator, "/actuator/serviceregistry")
                            .equals("200 UP"));

            assertThat(Applications.get(actuator, "/actuator/env/word")).contains("grüß");
            String port = Integer.toString(found.port());
            assertThat(Applications.get(port, "/words")).isEqualTo("200 old none");
            WeighedService.Check.assertOnlyTheHeavyInstanceIsChosen(naming, port);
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

    /** Returns that of the application: Spring of another generation, resolved by the Maven that runs the build. */
    private static String classPath(Path directory) throws Exception {
        Path result = directory.resolve("classpath");
        String home = System.getProperty("foreign.maven-home", "");
        List<String> command = new ArrayList<>(List.of(
                home.isEmpty() ? "mvn" : Path.of(home, "bin", "mvn").toString(),
                "-B",
                "-q",
                "-f",
                Path.of("src", "test", "resources", "boot3", "pom.xml").toString(),
                "org.apache.maven.plugins:maven-dependency-plugin:"
                        + System.getProperty("foreign.dependency-plugin", "3.8.1") + ":build-classpath",
                "-Dmdep.outputFile=" + result));
        String repository = System.getProperty("foreign.local-repository", "");
        if (!repository.isEmpty()) {
            command.add("-Dmaven.repo.local=" + repository);
        }
        Path output = directory.resolve("maven");
        assertThat(run(output, command.toArray(String[]::new)).waitFor())
                .as(() -> text(output))
                .isZero();
        return Stream.concat(
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .filter(entry -> OWN.matcher(entry).matches()),
                        Stream.of(Files.readString(result).strip()))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static Process run(Path output, String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private static String text(Path output) {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            return e.toString();
        }
    }
}

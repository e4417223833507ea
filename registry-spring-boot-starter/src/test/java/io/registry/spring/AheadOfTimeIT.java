package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.junit.Registry;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** The manual's recipe for AOT: what the Maven goal {@code process-aot} does, and then a run on the JVM. */
@Tag("spring")
@Tag("long")
class AheadOfTimeIT {

    @TempDir
    Path directory;

    @Test
    void anApplicationBuiltWithoutARegistryRegistersImportsAndRefreshes() throws Exception {
        String classes = directory.resolve("classes").toString();
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
        String imports = "--spring.config.import=registry:built.yaml";
        build(classPath, classes, imports);

        try (Registry registry = Registry.started()) {
            RegistryClient client = RegistryClient.builder()
                    .serverAddr(registry.serverAddr())
                    .cacheDirectory(directory.resolve("editor"));
            try (ConfigService editor = client.buildConfig();
                    NamingService naming = client.build()) {
                editor.publishConfig("built.yaml", "", "greeting.word: hello", "yaml");
                Process application = run(List.of(
                        "java",
                        "-cp",
                        classPath,
                        "-Dspring.aot.enabled=true",
                        BuiltApplication.class.getName(),
                        imports,
                        "--spring.application.name=built",
                        Database.IN_GROUP,
                        "--server.port=0",
                        "--server.address=127.0.0.1",
                        "--registry.client.cache.directory=" + directory.resolve("cache"),
                        "--registry.client.server-addr=" + registry.serverAddr()));
                try {
                    await("registered", () -> {
                        assertThat(application.isAlive()).as(this::output).isTrue();
                        return !naming.selectInstances("built", true).isEmpty();
                    });
                    String port = Integer.toString(
                            naming.selectOneHealthyInstance("built").port());
                    assertThat(output()).contains("AOT-processed");
                    assertThat(Applications.get(port, "/word")).isEqualTo("200 hello 0");
                    WeighedService.Check.assertOnlyTheHeavyInstanceIsChosen(naming, port);
                    WeighedService.Check.assertADeadInstanceFailsNoCallAndIsAvoided(naming, port);
                    Database.Check.assertTheInstanceFollowsIt(naming, "built", port);

                    editor.publishConfig("built.yaml", "", "guests.count: many", "yaml");
                    await("rejected", () -> output().contains("property=guests.count"));
                    editor.publishConfig("built.yaml", "", "greeting.word: welcome\nguests.count: 2", "yaml");
                    await("refreshed", () -> Applications.get(port, "/word").equals("200 welcome 2"));
                } finally {
                    application.destroyForcibly().waitFor();
                }
            }
        }
    }

    private void build(String classPath, String classes, String imports) throws Exception {
        Path sources = directory.resolve("sources");
        try (RefusingPort nobody = new RefusingPort()) {
            finish(List.of(
                    "java",
                    "-cp",
                    classPath,
                    SpringApplicationAotProcessor.class.getName(),
                    BuiltApplication.class.getName(),
                    sources.toString(),
                    directory.resolve("resources").toString(),
                    classes,
                    "example",
                    "built",
                    imports,
                    "--spring.cloud.loadbalancer.eager-load.clients=" + WeighedService.NAME,
                    "--registry.client.server-addr=" + nobody.address()));
        }
        List<String> compile = new ArrayList<>(List.of("javac", "-proc:none", "-cp", classPath, "-d", classes));
        try (Stream<Path> files = Files.walk(sources)) {
            files.filter(Files::isRegularFile).forEach(file -> compile.add(file.toString()));
        }
        finish(compile);
    }

    private void finish(List<String> command) throws Exception {
        assertThat(run(command).waitFor()).as(this::output).isZero();
    }

    /** Runs a tool of this JDK. */
    private Process run(List<String> command) throws IOException {
        List<String> all = new ArrayList<>(command);
        all.set(
                0,
                Path.of(System.getProperty("java.home"), "bin", command.get(0)).toString());
        all.add(1, (command.get(0).equals("javac") ? "-J" : "") + "-XX:TieredStopAtLevel=1");
        return new ProcessBuilder(all)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.registry.junit.RegistryExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples of the manual print what it shows, by the rules of {@link ShellExample}. */
@Tag("delivery")
class ManualIT {

    /** The mode {@code report} answers like {@code open}, and the guide to access control needs it. */
    @RegisterExtension
    static final RegistryExtension SERVER = RegistryExtension.create(
            "--registry.access.mode=report",
            "--registry.access.admin-password=PASSWORD",
            "--registry.config.cipher-aes=true");

    /** The pages share the server. The guide to access control comes first, while the access report is empty. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/security.md",
                "docs/changing-secrets.md",
                "docs/reference/access.md",
                "README.md",
                "README.zh.md",
                "docs/reference/http.md",
                "docs/configuration.md",
                "docs/gray-releases.md",
                "docs/nacos-clients.md",
                "docs/spring-boot.md",
                "docs/reference/services.md",
                "docs/traffic.md",
                "docs/command-line.md",
                "docs/secrets.md"
            })
    void theExamplesPrintWhatThePageShows(String page, @TempDir Path directory) throws Exception {
        List<ShellExample> examples = ShellExample.in(Page.read(page));

        assertThat(examples).isNotEmpty();
        for (ShellExample example : examples) {
            follow(example, SERVER.serverAddr(), directory);
        }
    }

    static void follow(ShellExample example, String serverAddr, Path directory)
            throws IOException, InterruptedException {
        // The guide to access control asks its reader to save this file.
        Files.writeString(directory.resolve("shop.password"), "not-a-real-password");
        List<String> command = example.commandFor(serverAddr);
        if (example.reads()) {
            // The history, for one, learns of a write after its response.
            await().pollDelay(Duration.ZERO)
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> check(example, run(command, directory)));
        } else {
            check(example, run(command, directory));
        }
    }

    private static void check(ShellExample example, String printed) {
        assertThat(example.shows(printed))
                .withFailMessage(
                        "%s: %s%nshown:   %s%nprinted: %s",
                        example.place(), example.command(), example.output(), printed)
                .isTrue();
    }

    static String run(List<String> command, Path directory) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        // A JVM prints the options that it finds in its environment.
        builder.environment().keySet().removeIf(name -> name.matches("REGISTRY_.*|.*JAVA.*_OPTIONS|JAVA_OPTS"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("REGISTRY_CLI_PASSWORD", "PASSWORD");
        Process process = builder.start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS))
                    .as("%s ends", command)
                    .isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}

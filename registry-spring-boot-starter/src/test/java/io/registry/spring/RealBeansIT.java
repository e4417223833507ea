package io.registry.spring;

import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes pools, executors, clients and log levels up, down and back while work runs through them. The oracle is a fresh
 * start with the same text as a local file. The application is compiled from the test resources and has a process of its
 * own, since its libraries would configure themselves in every other test.
 */
@Tag("spring")
@Tag("long")
class RealBeansIT {

    private static final Path SOURCES = Path.of("src", "test", "resources", "application");

    /** All others must follow, so that asking for a restart of everything would not pass. */
    private static final List<String> WAITING = List.of(
            "applicationTaskExecutor",
            // Its destroy callback would abort the transactions of its pool.
            "archive",
            "banner",
            // A condition of Spring Boot reads the URL of the database.
            "beanDefinitions",
            "cache",
            "dataSource",
            "eurekaInstanceConfigBean",
            "executor",
            "jdkExecutor",
            "listener");

    private record Step(String text, List<String> restartNeeded) {}

    @TempDir
    Path directory;

    private static String text(int size, int limit, String levels) {
        return """
                executor.core-pool-size=SIZE
                executor.max-pool-size=SIZE
                jdk-executor.core-pool-size=SIZE
                scoped-executor.core-pool-size=SIZE
                spring.task.execution.pool.core-size=SIZE
                spring.datasource.url=jdbc:h2:mem:shopSIZE
                spring.datasource.password=secretSIZE
                scoped-pool.jdbc-url=jdbc:h2:mem:reportsSIZE
                archive.url=jdbc:h2:mem:archiveSIZE
                cache.timeout=SIZE00000
                backlog=SIZE0
                banner=SIZE
                eureka.instance.metadata-map.size=SIZE
                """.replace("SIZE", Integer.toString(size)) + "shop.limit=" + limit + "\n" + levels;
    }

    @Test
    void theNewestSpringRunsWithTheValuesOfAFreshStartOrNamesTheBean() throws Exception {
        check(SpringVersion.NEWEST);
    }

    @Test
    void theOldestSpringRunsWithTheValuesOfAFreshStartOrNamesTheBean() throws Exception {
        check(SpringVersion.OLDEST);
    }

    private void check(SpringVersion version) throws Exception {
        String first = text(4, 4, "logging.level.sql=debug\nlogging.level.shop.quiet=info");
        List<Step> steps = List.of(
                new Step(first, List.of()),
                new Step(text(4, 5, "logging.level.sql=error\nlogging.level.root=error"), List.of()),
                new Step(text(8, 8, "logging.group.shop=shop.quiet\nlogging.level.shop=trace"), WAITING),
                new Step(text(2, 2, ""), WAITING),
                new Step(first, List.of()));
        for (int step = 0; step < steps.size(); step++) {
            Files.writeString(directory.resolve(step + ".properties"), steps.get(step).text);
        }

        run(version, steps.size());

        SoftAssertions softly = new SoftAssertions();
        for (int step = 0; step < steps.size(); step++) {
            List<String> named = lines(step + ".restartNeeded");
            List<String> expected = lines(step + ".fresh").stream()
                    .filter(line -> !named.contains(line.split("=", 2)[0]))
                    .toList();
            softly.assertThat(lines(step + ".running"))
                    .as("values at step %s", step)
                    .containsAll(expected);
            softly.assertThat(named)
                    .as("restartNeeded at step %s", step)
                    .containsExactlyInAnyOrderElementsOf(steps.get(step).restartNeeded);
        }
        softly.assertThat(lines("2.fresh"))
                .as("each value is changed")
                .isNotEmpty()
                .doesNotContainAnyElementsOf(lines("0.fresh"));
        softly.assertThat(lines("failures")).as("failed or lost work").isEmpty();
        softly.assertAll();
    }

    private void run(SpringVersion version, int steps) throws Exception {
        String classPath = directory + File.pathSeparator + version.classPath(directory, "-Preal-beans");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-parameters",
                                "-nowarn",
                                "-cp",
                                classPath,
                                "-d",
                                directory.toString(),
                                SOURCES.resolve("RealBeans.java").toString(),
                                SOURCES.resolve("Trial.java").toString()))
                .isZero();
        Path output = directory.resolve("output");
        Process application = SpringVersion.java(
                output,
                classPath,
                "-Dlogging.config=" + SOURCES.resolve("logback.xml"),
                "-Dspring.application.name=real-" + version.name().toLowerCase(Locale.ROOT),
                "-Dregistry.client.server-addr=" + SERVER.serverAddr(),
                "application.Trial",
                directory.toString(),
                Integer.toString(steps));
        try {
            assertThat(application.waitFor(10, TimeUnit.MINUTES) && application.exitValue() == 0)
                    .as(() -> SpringVersion.text(output))
                    .isTrue();
        } finally {
            application.destroyForcibly();
        }
    }

    private List<String> lines(String file) throws IOException {
        return Files.readAllLines(directory.resolve(file));
    }
}

package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the ways of use that the READMEs show. Each test has a network with only loopback, so the programs take the
 * addresses and ports that are shown. Uses that are the same in both languages run once.
 */
@Tag("delivery")
class ReadmeIT {

    private static final Duration SOON = Duration.ofSeconds(90);

    /** The JDK of the tests comes first. A user other than root may lack the directory of {@code ip}. */
    private static final String PATH =
            "PATH=" + Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH") + ":/usr/sbin";

    /** The programs end before the second compiler is of any use. */
    private static final String JVM = "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1";

    private static final String NEW_NETWORK = "unshare --map-root-user --net sh -c 'ip link set lo up && %s'";

    @TempDir
    private Path directory;

    private final List<Child> children = new ArrayList<>();
    private long network;

    /** The code of one README. */
    record Uses(String alone, String member, List<String> calls, String dependency, String java, String scrape) {

        static Uses in(Page page) {
            Function<String, List<String>> blocks = language ->
                    page.blocks(language).stream().map(Page.Block::content).toList();
            return new Uses(
                    blocks.apply("sh").get(0),
                    blocks.apply("sh").get(1),
                    blocks.apply("console"),
                    blocks.apply("xml").get(0),
                    blocks.apply("java").get(0),
                    blocks.apply("yaml").get(0));
        }

        List<ShellExample> curl() {
            return ShellExample.in(new Page("README", "```console\n" + String.join("", calls) + "```"));
        }
    }

    static Stream<Uses> readmes() {
        return Stream.of("README.md", "README.zh.md")
                .map(Page::read)
                .map(Uses::in)
                .distinct();
    }

    @BeforeEach
    void openNetwork() throws IOException {
        Child probe = startOutside(NEW_NETWORK.formatted("true"));
        assumeTrue(probe.awaitEnd() == 0, () -> "needs a network namespace: " + probe.output());
        Child holder = startOutside("exec " + NEW_NETWORK.formatted("echo open && exec cat"));
        holder.awaitOutput("open");
        network = holder.pid();
        Files.createSymbolicLink(
                directory.resolve("registry-server.jar"),
                Repository.root().resolve("registry-server/target/registry-server.jar"));
    }

    @AfterEach
    void endPrograms() {
        children.forEach(Child::close);
        children.forEach(Child::awaitEnd);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("readmes")
    void theJarServesTheJavaExampleAndCurl(Uses readme) throws Exception {
        String classPath = MavenProject.classPath(directory, readme.dependency());
        Files.writeString(directory.resolve("Example.java"), """
                import io.registry.api.NamingService;
                import io.registry.client.RegistryClient;
                class Example { public static void main(String[] args) { %s } }
                """.formatted(readme.java()));
        awaitReady(serve(readme.alone()), "127.0.0.1");

        String printed = run("java", "-Duser.home=" + directory, "-cp", classPath, "Example.java");

        assertThat(printed.lines()).contains("127.0.0.6");
        for (ShellExample call : readme.curl()) {
            assertThat(run(call, "127.0.0.1")).matches(call::shows, call.output());
        }
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("readmes")
    void prometheusScrapesTheServer(Uses readme) throws IOException {
        assumeTrue(startOutside("command -v prometheus").awaitEnd() == 0, "prometheus is not on the path");
        // By default, the first scrape comes after up to a minute.
        Files.writeString(directory.resolve("prometheus.yml"), "global: {scrape_interval: 2s}\n" + readme.scrape());
        start(List.of("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=series"));

        awaitReady(serve(readme.alone()), "127.0.0.1");

        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(get("http://127.0.0.1:9090/api/v1/query?query=registry_ready==1"))
                        .contains("\"job\":\"registry\""));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("readmes")
    void threeJarsFormACluster(Uses readme) {
        List<Child> members = Stream.of("N=1", "N=2", "N=3")
                .map(number -> serve(readme.member().replace("N=1", number)))
                .toList();
        for (int i = 0; i < members.size(); i++) {
            awaitReady(members.get(i), "127.0.0." + (i + 1));
        }
        ShellExample register = readme.curl().get(0);
        ShellExample list = readme.curl().get(1);

        assertThat(run(register, "127.0.0.1")).matches(register::shows, register.output());

        for (String other : List.of("127.0.0.2", "127.0.0.3")) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(run(list, other)).matches(list::shows, list.output()));
        }
    }

    /** The server replaces the shell, so that it ends with the test. */
    private Child serve(String commands) {
        return start(List.of("sh", "-c", commands.replace("java -jar", "exec java -jar")));
    }

    private void awaitReady(Child server, String host) {
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(500))
                .failFast(() -> {
                    assertThat(server.isAlive()).as(server::output).isTrue();
                })
                .untilAsserted(() -> assertThat(get("http://" + host + ":8848/nacos/actuator/health/readiness"))
                        .as(server::output)
                        .isEqualTo("{\"status\":\"UP\"}"));
    }

    private String get(String url) {
        return run("curl", "-q", "--noproxy", "*", "-sS", url);
    }

    private String run(ShellExample call, String host) {
        return run(call.commandFor(host + ":8848").toArray(String[]::new));
    }

    private String run(String... command) {
        Child child = start(List.of(command));
        assertThat(child.awaitEnd()).as(child::output).isZero();
        return child.output();
    }

    private Child start(List<String> command) {
        List<String> inside = new ArrayList<>(List.of(
                "nsenter", "--target=" + network, "--user", "--net", "--preserve-credentials", "env", PATH, JVM));
        inside.addAll(command);
        return track(inside);
    }

    private Child startOutside(String commands) {
        return track(List.of("env", PATH, JVM, "sh", "-c", commands));
    }

    private Child track(List<String> command) {
        Child child = Child.start(directory, command);
        children.add(child);
        return child;
    }
}

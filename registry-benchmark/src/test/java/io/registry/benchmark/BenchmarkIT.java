package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.junit.Registry;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The built jar against a real server. Only on Linux does every row have a figure. */
@EnabledOnOs(OS.LINUX)
@Tag("delivery")
@Tag("long")
class BenchmarkIT {

    private static final String PASSWORD = "pass:word&=,1";
    private static final String SIZES = "--warm-up 1 --rounds 1 --calls 40 --changes 1 --listeners 3"
            + " --apps 12 --services 3 --follows 3 --instances 2 --starting 1 --probes 2 --redeploy-percent 25"
            + " --redeploy-seconds 0 --redeployments 2 --idle-seconds 1 --warm-up-seconds 0 --floor --processes 2";

    @Test
    void everyDefaultScenarioGivesFiguresAndRemovesItsEntries(@TempDir Path directory) throws Exception {
        try (Registry registry = started()) {
            Outcome outcome = run(SIZES, registry, directory);

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            assertThat(outcome.err()).contains("ours: Cold start of 12 applications");
            List<String> lines = outcome.out().lines().toList();
            assertThat(lines.get(0)).contains(" cores, JDK ", "12 applications, 24 instances");
            assertThat(lines.subList(4, lines.size() - 6))
                    .hasSize(52)
                    .allMatch(row -> row.matches(
                            "\\| .+ \\| +\\d[-\\d,. ()]* \\| +" + (row.contains("gRPC") ? "[\\d,.]+" : "-") + " \\|"));
            assertThat(lines).anyMatch(line -> line.startsWith("ours: the warm-up ran out of time in round 1"));
            assertThat(configurationEntries(registry)).contains("\"totalCount\":0");
        }
    }

    @Test
    void theCallsOverHttpGiveFiguresInV3Too(@TempDir Path directory) throws Exception {
        try (Registry registry = started()) {
            Outcome outcome = run(
                    "--scenarios calls,memory --only http-query,http-register --http-api v3 --warm-up 0 --rounds 1"
                            + " --calls 40 --apps 2 --services 1 --follows 1 --idle-seconds 1 --processes 2",
                    registry,
                    directory);

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            assertThat(outcome.row("HTTP v3")).hasSize(6).allMatch(cell -> cell.matches("[\\d,.]+"));
        }
    }

    @Test
    void dubbosProcessesStartAndAreReplacedWithoutAFailedCall(@TempDir Path directory) throws Exception {
        try (Registry registry = started()) {
            Outcome outcome = run(
                    "--scenarios dubbo --dubbo-apps 3 --dubbo-replicas 2 --dubbo-interfaces 2 --dubbo-references 3"
                            + " --redeployments 2",
                    registry,
                    directory);

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            assertThat(outcome.out()).contains("6 processes of 3 applications, 6 interfaces");
            assertThat(outcome.row("Dubbo")).hasSize(24).allMatch(cell -> cell.matches("\\d[-\\d,. ()]*"));
            assertThat(outcome.row("Dubbo's cold start: failed calls")).containsExactly("0");
            assertThat(outcome.row("Dubbo's redeployment: failed calls")).containsExactly("0");
            assertThat(configurationEntries(registry)).contains("\"totalCount\":0");
        }
    }

    private static Registry started() {
        return Registry.started("--registry.access.mode=required", "--registry.access.admin-password=" + PASSWORD);
    }

    private static Outcome run(String options, Registry registry, Path directory) throws Exception {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        String arguments = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar target/registry-benchmark.jar " + options
                + " --login-each ours --login ours=nacos:" + PASSWORD + " --pids ours=" + registry.pid() + " ours="
                + registry.serverAddr();
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.command().addAll(List.of(arguments.split(" ", -1)));
        Process process =
                command.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new Outcome(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    private static String configurationEntries(Registry registry) throws IOException {
        String token = new HttpApi(
                        Server.parse("ours=" + registry.serverAddr(), false), Runnable::run, Duration.ofMinutes(1))
                .logIn(0, "nacos:" + PASSWORD);
        URI search = URI.create("http://" + registry.serverAddr()
                + "/nacos/v1/cs/configs?search=blur&dataId=&group=&pageNo=1&pageSize=10&accessToken=" + token);
        try (var in = search.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}

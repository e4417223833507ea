package io.registry.server.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.image.Image;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The image in a network of its own, on a read-only root and without capabilities. Needs no container engine.
 *
 * <p>{@code -Dtests.image.store=DIRECTORY} keeps the layers outside {@code target}, and {@code -Dtests.image.reuse}
 * takes the last image unchanged.
 */
@Tag("delivery")
@Tag("long")
class ImageIT {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final String CONFIGS = "http://127.0.0.1:8848/nacos/v1/cs/configs?dataId=a&group=b";

    private static Image image;

    private final Map<String, Path> mounts = new HashMap<>();
    private final Map<String, String> variables = new HashMap<>(Map.of("REGISTRY_ACCESS_MODE", "open"));
    private final List<Process> containers = new ArrayList<>();

    @TempDir
    private Path directory;

    private record Ended(int status, String output) {}

    @BeforeAll
    static void build() {
        Program.assume("ip");
        image = Image.assume();
    }

    @BeforeEach
    void mountData() throws IOException {
        volume("/data");
    }

    @AfterEach
    void stop() {
        containers.forEach(container -> container.destroyForcibly().onExit().join());
    }

    @Test
    void servesWithOnlyItsVolumeWritableAndKeepsItsDataOverARestart() throws Exception {
        Process first = serve();

        assertThat(proc(first, "status")).contains("Uid:\t10001\t", "CapEff:\t0000000000000000");
        assertThat(proc(first, "maps")).contains("/classes.aot", "native_epoll");
        assertThat(exec(first, "touch", "/tmp/file").output()).contains("Read-only file system");
        assertThat(output(first, "cat", "/data/admin-password")).isNotBlank();
        assertThat(output(first, "curl", "-fsS", "--data", "content=kept", CONFIGS))
                .isEqualTo("true");
        assertThat(output(first, "curl", "-fsSL", "http://127.0.0.1:8848/")).contains("<html");
        assertThat(output(first, "bin/registry", "--version")).contains(VersionTest.VERSION);
        first.destroy();
        Await.until("the stop", SOON, () -> !first.isAlive());
        assertThat(log()).contains("stopping").doesNotContain("class archive", "ERROR", "WARNING:", "\tat ");

        assertThat(output(serve(), "curl", "-fsS", CONFIGS)).isEqualTo("kept");
    }

    @Test
    void isHealthyWithMutualTlsOnAnotherAddressAndPortUntilItFreezes() throws Exception {
        TestCertificates certificates = TestCertificates.in(volume("/tls"));
        TestCertificates.Pair pair = certificates.issue("server");
        String certificate = "/tls/" + pair.certificate().getFileName();
        String key = "/tls/" + pair.key().getFileName();
        String url = "https://127.0.0.2:18848/nacos/actuator/health/readiness";

        Process container = serve(
                "--server.address=127.0.0.2",
                "--server.port=18848",
                "--registry.tls.http=required",
                "--registry.tls.grpc=required",
                "--registry.tls.client-auth=need",
                "--registry.tls.certificate=" + certificate,
                "--registry.tls.private-key=" + key,
                "--registry.tls.trust-certificate=/tls/"
                        + certificates.authority().getFileName());

        assertThat(output(container, "curl", "-fsSk", "--cert", certificate, "--key", key, url))
                .contains("UP");
        assertThat(exec(container, "curl", "-fsSk", url).status()).isNotZero();
        assertThat(proc(container, "maps")).contains("tcnative");
        output(container, "sh", "-c", "kill -STOP " + container.pid());
        Await.until("an unhealthy container", SOON, POLL, () -> !isHealthy(container));
    }

    @Test
    void keepsItsClassArchiveBesideAnAgentAndAFlightRecording() throws Exception {
        Path tmp = volume("/tmp");
        writeAgent(tmp.resolve("agent.jar"));
        variables.put(
                "JAVA_TOOL_OPTIONS",
                "-javaagent:/tmp/agent.jar -XX:StartFlightRecording=name=test -XX:+UseSerialGC -Xlog:class+load:file=/tmp/loaded");

        Process container = serve();

        assertThat(log()).doesNotContain("class archive");
        assertThat(log().lines())
                .filteredOn(line -> line.startsWith("agent has "))
                .map(line -> line.substring("agent has ".length()))
                .containsExactly("ldap", "ldaps", "dns", "EC", "ISO-2022-CN");
        assertThat(Files.readAllLines(tmp.resolve("loaded")))
                .filteredOn(line -> line.contains(RegistryNode.class.getName() + " source: "))
                .singleElement()
                .asString()
                .contains("shared objects file");
        output(container, "jcmd", String.valueOf(container.pid()), "JFR.dump", "filename=/tmp/server.jfr");
        assertThat(output(container, "jfr", "summary", "/tmp/server.jfr")).contains("jdk.ExecutionSample");
    }

    @Test
    void aReadOnlyTemporaryDirectoryIsNamedWithoutAStackTrace() throws Exception {
        variables.put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=/var/tmp");

        Process container = start();

        Await.until("the end", SOON, () -> !container.isAlive());
        assertThat(container.exitValue()).isOne();
        assertThat(log())
                .contains("not started: java.io.tmpdir: /var/tmp (expected: ")
                .doesNotContain("\tat ");
    }

    @Test
    void carriesItsLicencesAndStaysSmall() {
        Path root = image.root();
        assertThat(root.resolve("opt/registry/LICENSE")).hasSameTextualContentAs(Path.of("../LICENSE"));
        assertThat(root.resolve("opt/registry/THIRD-PARTY-NOTICES.txt"))
                .content(UTF_8)
                .contains("Apache Tomcat");
        assertThat(root.resolve("opt/java/openjdk/legal/java.base/LICENSE")).isNotEmptyFile();

        String bytes = Program.assume("sh").output("-c", "tar -czC \"$0\" . | wc -c", root.toString());
        System.out.println("the image has " + bytes + " bytes compressed");
        assertThat(Long.parseLong(bytes)).isLessThan(150_000_000);
    }

    private Path volume(String target) throws IOException {
        Path source = Files.createDirectory(directory.resolve(target.substring(1)));
        mounts.put(target, source);
        return source;
    }

    private static void writeAgent(Path jar) throws IOException {
        String name = ImageAgent.class.getName();
        String file = name.replace('.', '/') + ".class";
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry(JarFile.MANIFEST_NAME));
            out.write(("Premain-Class: " + name + "\n").getBytes(UTF_8));
            out.putNextEntry(new ZipEntry(file));
            Files.copy(Path.of("target/test-classes", file), out);
        }
    }

    private Process start(String... arguments) throws IOException {
        assertThat(Program.assume("chown").output("-R", image.user(), directory.toString()))
                .isEmpty();
        ProcessBuilder builder =
                Program.assume("unshare").with("--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh");
        List<String> command =
                Stream.concat(image.entryPoint().stream(), Stream.of(arguments)).toList();
        builder.command().addAll(image.command(mounts, variables, command));
        Process container =
                builder.redirectOutput(directory.resolve("log").toFile()).start();
        containers.add(container);
        return container;
    }

    private Process serve(String... arguments) throws IOException {
        Process container = start(arguments);
        Await.until("a healthy container", SOON, POLL, () -> {
            assertThat(container.isAlive()).as(this::log).isTrue();
            return log().contains("INFO") && isHealthy(container);
        });
        return container;
    }

    private String log() {
        return contentOf(directory.resolve("log").toFile(), UTF_8);
    }

    private static String proc(Process container, String file) throws IOException {
        return Files.readString(Path.of("/proc/" + container.pid(), file));
    }

    private static boolean isHealthy(Process container) {
        return exec(container, image.healthCheck().toArray(String[]::new)).status() == 0;
    }

    private static String output(Process container, String... command) {
        Ended ended = exec(container, command);
        assertThat(ended.status()).as(ended.output()).isZero();
        return ended.output();
    }

    private static Ended exec(Process container, String... command) {
        try {
            Process process = new ProcessBuilder(image.exec(container.pid(), Map.of(), List.of(command)))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Ended(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

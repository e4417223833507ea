package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.internal.GrpcUtil;
import io.registry.api.ConfigService;
import io.registry.client.ConfigFactory;
import io.registry.junit.Registry;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications with a gRPC of their own and no BOM use the shaded client, as Maven resolves it from the manual's lines.
 * The registry requires TLS.
 */
@Tag("sdk")
class ShadedClientIT {

    private static final String SHADED = dependency("registry-client-shaded");
    private static final String STARTER = dependency("registry-spring-boot-starter");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private static Path files;

    private static final List<Registry> started = new ArrayList<>();

    @BeforeAll
    static void startRegistry() {
        String selfSign = "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -subj /CN=test"
                + " -addext subjectAltName=IP:127.0.0.1";
        Child openssl = Child.start(files, List.of("sh", "-c", selfSign));
        assumeTrue(openssl.awaitEnd() == 0, () -> "needs openssl: " + openssl.output());
        started.add(Registry.started(
                "--registry.tls.grpc=required",
                "--registry.tls.certificate=" + files.resolve("certificate"),
                "--registry.tls.private-key=" + files.resolve("key")));
        try (ConfigService config = ConfigFactory.createConfigService(clientProperties())) {
            config.publishConfig("shop.properties", "DEFAULT_GROUP", "limit=10", "properties");
        }
    }

    @AfterAll
    static void stopRegistry() {
        started.forEach(Registry::close);
    }

    /** The plain client needs gRPC 1.63, and with it a newer Guava. */
    @Test
    void theClientWorksBesideAnOldGrpc(@TempDir Path directory) throws Exception {
        String classPath = MavenProject.classPath(directory, SHADED + grpc("1.45.1"));
        List<String> arguments = new ArrayList<>();
        clientProperties().forEach((name, value) -> arguments.add("-D" + name + "=" + value));
        arguments.add(ShadedApplication.class.getName());

        assertThat(classPath).contains("guava-31.").doesNotContain("jackson", "registry-proto");
        assertThat(run(directory, classPath, arguments)).contains("limit=10", "connected with gRPC 1.45.1");
    }

    @Test
    @Tag("long")
    void theStarterWorksBesideTheNewestGrpc(@TempDir Path directory) throws Exception {
        String newest = GrpcUtil.IMPLEMENTATION_VERSION;
        String classPath = MavenProject.classPath(directory, STARTER + SHADED + grpc(newest));
        List<String> arguments = List.of(
                ShadedApplication.WithStarter.class.getName(),
                "--spring.config.import=registry:shop.properties",
                "--registry.client.server-addr=" + started.get(0).serverAddr(),
                "--registry.client.tls.trust=" + files.resolve("certificate"),
                "--registry.client.cache.directory=" + directory);

        assertThat(classPath).doesNotContain("registry-client-" + MavenProject.VERSION);
        assertThat(run(directory, classPath, arguments)).contains("limit=10", "connected with gRPC " + newest);
    }

    private static Properties clientProperties() {
        Properties properties = started.get(0).clientProperties();
        properties.setProperty(
                "registry.tls-trust", files.resolve("certificate").toString());
        return properties;
    }

    private static String dependency(String artifact) {
        return Page.read("docs/client.md").blocks("xml").stream()
                .map(Page.Block::content)
                .filter(block -> block.contains(">" + artifact + "<"))
                .findFirst()
                .orElseThrow();
    }

    private static String grpc(String version) {
        return "<dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><version>" + version
                + "</version></dependency>";
    }

    private static List<String> run(Path directory, String libraries, List<String> arguments) {
        Path classes = Repository.root().resolve("registry-example/target/test-classes");
        List<String> command = new ArrayList<>(List.of("java", "-cp", classes + File.pathSeparator + libraries));
        command.addAll(arguments);
        try (Child application = Child.start(directory, command)) {
            assertThat(application.awaitEnd()).as(application::output).isZero();
            return application.output().lines().toList();
        }
    }
}

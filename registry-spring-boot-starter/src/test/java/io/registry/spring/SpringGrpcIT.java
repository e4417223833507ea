package io.registry.spring;

import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Providers and a consumer with Spring Boot's starters for gRPC. They run in another process, which has those. */
@Tag("spring")
@Tag("long")
class SpringGrpcIT {

    private static final Path SOURCE = Path.of("src", "test", "resources", "application", "GrpcDeployment.java");

    @TempDir
    Path directory;

    /** The providers at even addresses also have a web server. */
    @Test
    void noCallFailsInARollingDeployment() throws Exception {
        List<String> seen = deploy();
        seen.forEach(System.out::println);

        assertThat(seen.stream().filter(line -> line.startsWith("calls ")).map(line -> line.split("=", 2)[0]))
                .containsExactly(
                        "calls HTTP 127.0.0.2",
                        "calls HTTP 127.0.0.4",
                        "calls gRPC 127.0.0.2",
                        "calls gRPC 127.0.0.3",
                        "calls gRPC 127.0.0.4",
                        "calls gRPC 127.0.0.5");
        assertThat(seen.stream().filter(line -> !line.startsWith("calls ")))
                .containsExactly(
                        "127.0.0.2 stops, listed=false",
                        "127.0.0.3 stops, listed=false",
                        "named channel: by weight",
                        "target: by weight",
                        "round_robin: in turns",
                        "sick: db");
        assertThat(SpringVersion.text(directory.resolve("output")))
                .doesNotContain("LoadBalancerCacheManager not available", "provider set aside");
    }

    private List<String> deploy() throws Exception {
        String classPath = directory + File.pathSeparator + SpringVersion.NEWEST.classPath(directory, "-Pgrpc");
        String[] options = {"-proc:none", "-parameters", "-cp", classPath, "-d", directory.toString(), SOURCE.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();
        Path output = directory.resolve("output");
        Path seen = directory.resolve("seen");
        Process application = SpringVersion.java(
                output,
                classPath,
                "-Dservice=grpc-stock",
                "-Dregistry.client.server-addr=" + SERVER.serverAddr(),
                "-Dregistry.client.cache.directory=" + directory.resolve("cache"),
                "application.GrpcDeployment",
                seen.toString());
        try {
            assertThat(application.waitFor(10, TimeUnit.MINUTES) && application.exitValue() == 0)
                    .as(() -> SpringVersion.text(output))
                    .isTrue();
        } finally {
            application.destroyForcibly();
        }
        return Files.readAllLines(seen);
    }
}

package io.registry.server.testkit.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The image of {@code docker/Dockerfile}, built by buildah on stand-ins for its base images.
 *
 * @param root the file system, which tests share and must not change
 */
public record Image(
        Path root,
        Map<String, String> environment,
        List<String> entryPoint,
        String workingDirectory,
        String user,
        List<String> healthCheck) {

    private static final Path SCRIPTS = Path.of("src/test/scripts").toAbsolutePath();

    /**
     * Builds the image from the packaged jar, or skips the test where that is impossible. The layers stay in
     * {@code tests.image.store}; with {@code tests.image.reuse}, its last image is taken as it is.
     */
    public static Image assume() {
        String refusal = Program.assume("unshare").output("--mount", "--net", "true");
        assumeTrue(refusal.isEmpty(), "the image needs root and namespaces: " + refusal);
        Path store =
                Path.of(System.getProperty("tests.image.store", "target/image")).toAbsolutePath();
        Path latest = store.resolve("latest");
        try {
            if (System.getProperty("tests.image.reuse") == null || !Files.exists(latest)) {
                build(Files.createDirectories(store));
            }
            return read(latest.toRealPath());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns a command line that becomes {@code command} in a new container with a read-only root, in the caller's
     * network.
     *
     * @param mounts files and directories of this machine, by their path in the container
     * @param variables added to those of the image
     */
    public List<String> command(Map<String, Path> mounts, Map<String, String> variables, List<String> command) {
        List<String> line = script("run-image", root.toString(), user, workingDirectory);
        new TreeMap<>(mounts)
                .forEach((target, source) ->
                        line.addAll(List.of(target, source.toAbsolutePath().toString())));
        line.add("--");
        line.addAll(withVariables(variables, command));
        return line;
    }

    /** Returns a command line that runs {@code command} in the container of a process, like {@code docker exec}. */
    public List<String> exec(long pid, Map<String, String> variables, List<String> command) {
        String[] ids = user.split(":", -1);
        List<String> line =
                new ArrayList<>(List.of("nsenter", "--target=" + pid, "--mount", "--net", "--root", "--wd"));
        line.addAll(List.of("--setuid=" + ids[0], "--setgid=" + ids[1], "env", "--ignore-environment"));
        line.addAll(withVariables(variables, command));
        return line;
    }

    private List<String> withVariables(Map<String, String> variables, List<String> command) {
        Map<String, String> all = new LinkedHashMap<>(environment);
        all.putAll(variables);
        return Stream.concat(
                        all.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()), command.stream())
                .toList();
    }

    private static void build(Path store) throws IOException {
        Program.assume("buildah");
        Program.assume("debootstrap");
        Process process = new ProcessBuilder(script("build-image", store.toString(), jdk().toString()))
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    private static Path jdk() throws IOException {
        Path installed = Path.of(System.getProperty("java.home")).resolve("..").toRealPath();
        try (Stream<Path> homes = Files.list(installed)) {
            for (Path home : homes.sorted().toList()) {
                if (Files.exists(home.resolve("bin/jlink"))
                        && Files.readString(home.resolve("release")).contains("Temurin-25")) {
                    return home;
                }
            }
        }
        return abort("the image needs Temurin's JDK 25 in " + installed);
    }

    private static Image read(Path directory) {
        JsonNode config =
                JsonMapper.shared().readTree(directory.resolve("image.json")).requiredAt("/Docker/config");
        Map<String, String> environment = new LinkedHashMap<>();
        for (String variable : strings(config.required("Env"))) {
            String[] parts = variable.split("=", 2);
            environment.put(parts[0], parts[1]);
        }
        List<String> check = strings(config.requiredAt("/Healthcheck/Test"));
        return new Image(
                directory.resolve("root"),
                environment,
                strings(config.required("Entrypoint")),
                config.required("WorkingDir").asString(),
                config.required("User").asString(),
                check.subList(1, check.size()));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    private static List<String> script(String name, String... arguments) {
        List<String> line = new ArrayList<>(
                List.of("unshare", "--mount", "bash", SCRIPTS.resolve(name).toString()));
        line.addAll(List.of(arguments));
        return line;
    }
}

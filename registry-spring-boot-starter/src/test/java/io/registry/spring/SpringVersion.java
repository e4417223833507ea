package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ends of the supported range, which the manual names. Applications with them run in processes of their own. */
enum SpringVersion {
    OLDEST("3.5.0", "4.3.0", "4.3.0"),
    NEWEST("4.2.0", "5.1.0", "5.0.3");

    /** What the starter brings; all of Spring is the application's. */
    private static final Pattern OWN = Pattern.compile(
            ".*(/classes|/test-classes|/registry-[^/]*\\.jar|/io/(grpc|perfmark)/.*|/com/google/.*|/org/jspecify/.*"
                    + "|/tools/jackson/core/jackson-core/.*)");

    private final String boot;
    private final String cloud;
    private final String eureka;

    SpringVersion(String boot, String cloud, String eureka) {
        this.boot = boot;
        this.cloud = cloud;
        this.eureka = eureka;
    }

    /** Returns that of the application: Spring of another generation, resolved by the Maven that runs the build. */
    String classPath(Path directory, String... mavenOptions) throws Exception {
        return classPath(boot, cloud, eureka, directory, mavenOptions);
    }

    static String classPath(String boot, String cloud, String eureka, Path directory, String... mavenOptions)
            throws Exception {
        Path result = directory.resolve("classpath");
        String home = System.getProperty("foreign.maven-home", "");
        List<String> command = new ArrayList<>(List.of(
                home.isEmpty() ? "mvn" : Path.of(home, "bin", "mvn").toString(),
                "-B",
                "-q",
                "-Dboot=" + boot,
                "-Dcloud=" + cloud,
                "-Deureka=" + eureka,
                "-f",
                Path.of("src", "test", "resources", "application", "pom.xml").toString(),
                "org.apache.maven.plugins:maven-dependency-plugin:"
                        + System.getProperty("foreign.dependency-plugin", "3.8.1") + ":build-classpath",
                "-Dmdep.outputFile=" + result));
        command.addAll(List.of(mavenOptions));
        String repository = System.getProperty("foreign.local-repository", "");
        if (!repository.isEmpty()) {
            command.add("-Dmaven.repo.local=" + repository);
        }
        Path output = directory.resolve("maven");
        assertThat(run(output, command).waitFor()).as(() -> text(output)).isZero();
        String spring = Files.readString(result).strip();
        assertThat(spring).contains("spring-boot-" + boot + ".jar", "spring-cloud-context-" + cloud + ".jar");
        return Stream.concat(
                        Stream.of(spring),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .filter(entry -> OWN.matcher(entry).matches()))
                .collect(Collectors.joining(File.pathSeparator));
    }

    static Process java(Path output, String classPath, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath));
        command.addAll(List.of(arguments));
        return run(output, command);
    }

    private static Process run(Path output, List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    static String text(Path output) {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            return e.toString();
        }
    }
}

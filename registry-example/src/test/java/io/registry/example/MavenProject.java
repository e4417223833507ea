package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** A user's project, which depends on the libraries of this build. */
final class MavenProject {

    static final String VERSION = System.getProperty("tests.project.version");

    private static final List<String> INSTALLED = List.of(
            "registry",
            "registry-api",
            "registry-proto",
            "registry-client",
            "registry-client-shaded",
            "registry-spring-boot-starter");

    private MavenProject() {}

    /** Returns the class path that Maven gives to a project with these dependencies. */
    static String classPath(Path directory, String dependencies) throws IOException, URISyntaxException {
        Files.writeString(directory.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>shop</groupId><artifactId>orders</artifactId><version>1</version>
                  <dependencies>%s</dependencies>
                </project>
                """.formatted(dependencies));
        String plugin = Pattern.compile("<dependency-plugin.version>(.+)</")
                .matcher(Files.readString(Repository.root().resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        List<String> command = List.of(
                "env",
                "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1",
                "mvn",
                "-B",
                "-q",
                "-Dmaven.repo.local=" + install(directory),
                "-Dmdep.outputFile=classpath",
                "org.apache.maven.plugins:maven-dependency-plugin:" + plugin + ":build-classpath");
        try (Child maven = Child.start(directory, command)) {
            assertThat(maven.awaitEnd()).as(maven::output).isZero();
        }
        return Files.readString(directory.resolve("classpath"));
    }

    /**
     * Returns a local repository with the poms and jars that {@code mvn install} would copy. All other groups are links to
     * the developer's local repository, so that Maven need not download them again.
     */
    private static Path install(Path directory) throws IOException, URISyntaxException {
        Path slf4j = Path.of(
                Logger.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        Path developers = slf4j.resolveSibling("../../../..").normalize();
        Path local = directory.resolve("repository");
        linkAllBut("io", developers, local);
        linkAllBut("registry", developers.resolve("io"), local.resolve("io"));
        for (String artifact : INSTALLED) {
            boolean parent = artifact.equals("registry");
            Path target = Repository.root().resolve(parent ? "target" : artifact + "/target");
            Path installed = Files.createDirectories(local.resolve("io/registry/" + artifact + "/" + VERSION));
            String name = artifact + "-" + VERSION;
            Files.copy(target.resolve(".flattened-pom.xml"), installed.resolve(name + ".pom"));
            if (!parent) {
                Files.copy(target.resolve(name + ".jar"), installed.resolve(name + ".jar"));
            }
        }
        return local;
    }

    private static void linkAllBut(String name, Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.filter(each -> !each.endsWith(name)).toList()) {
                Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
            }
        }
    }
}

package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.client.runtime.ClientVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whatever spells the project's version agrees with the root pom. */
class VersionTest {

    private static final Path ROOT = Path.of("..");

    static final String VERSION = Pattern.compile("<revision>(.+)</revision>")
            .matcher(read(ROOT.resolve("pom.xml")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);

    /** A Maven or Gradle dependency, an image tag, a file's name, the output of --version, the user agent. */
    private static final Pattern SPELLED = Pattern.compile("(?:"
            + "<artifactId>registry[a-z-]*</artifactId>\\s*<version>"
            + "|\\bregistry[a-z-]*[:-]|registry-server |Registry-Java-Client:v"
            + ")(\\d+\\.\\d+\\.\\d+(?:-[A-Z]+\\d*)?)");

    @Test
    void clientSendsThePomVersion() {
        assertThat(ClientVersion.TEXT).isEqualTo("Registry-Java-Client:v" + VERSION);
    }

    @Test
    void manualNamesOnlyThePomVersion() throws IOException {
        List<String> spelled = new ArrayList<>();
        for (String directory : List.of(".", "docs", "docs/reference", "docs/internals", "docs/zh")) {
            try (Stream<Path> files = Files.list(ROOT.resolve(directory))) {
                files.filter(file -> file.toString().endsWith(".md"))
                        .forEach(page -> SPELLED.matcher(read(page))
                                .results()
                                .forEach(match -> spelled.add(page.getFileName() + ": " + match.group(1))));
            }
        }

        assertThat(spelled).isNotEmpty().allMatch(each -> each.endsWith(": " + VERSION), VERSION);
    }

    @Test
    void chartHasThePomVersion() {
        assertThat(read(ROOT.resolve("docker/chart/Chart.yaml")).lines())
                .contains("version: " + VERSION, "appVersion: " + VERSION);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

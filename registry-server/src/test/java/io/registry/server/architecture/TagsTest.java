package io.registry.server.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps {@code mvn test -Pquick} quick. It reads sources, since importing all test classes would itself be slow. */
class TagsTest {

    private static final Pattern STARTS = Pattern.compile(String.join(
            "|",
            "(TestServer|TestCluster|AccessServer|RegistryServer)(\\.|::)(start|prepare)",
            "SharedServer\\.class",
            "LogFixture(\\.|::)(open|launch)",
            "new (GroupFixture|RaftLog)\\("));

    private static final Pattern TAGGED = Pattern.compile("(?m)^@Tag\\(\"(node|slow|long)\"\\)");

    @Test
    void classesThatStartANodeOrARaftLogAreTagged() throws IOException {
        List<Path> tagged = new ArrayList<>();
        List<Path> untagged = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith("Test.java")).toList()) {
                String source = Files.readString(file);
                if (STARTS.matcher(source).find()) {
                    (TAGGED.matcher(source).find() ? tagged : untagged).add(file);
                }
            }
        }

        assertThat(tagged).hasSizeGreaterThan(40);
        assertThat(untagged).as("classes that need the tag node or slow").isEmpty();
    }
}

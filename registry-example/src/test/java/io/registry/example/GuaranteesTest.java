package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each promise of {@code docs/guarantees.md} links to a test that exists and runs. */
class GuaranteesTest {

    private static final String PAGE = Page.read("docs/guarantees.md").text();

    /** A link to a source file, whose text is the class, any nested class, and the method. {@code .ci/run} reads these. */
    private static final Pattern TEST_LINK = Pattern.compile("\\[([^]]+)]\\(([^)]+\\.java)\\)");

    static List<Arguments> namedTests() {
        return TEST_LINK
                .matcher(PAGE)
                .results()
                .map(link -> Arguments.of(link.group(1), link.group(2)))
                .toList();
    }

    @Test
    void eachPromiseNamesATest() {
        List<String> parts = List.of(
                PAGE.substring(0, PAGE.indexOf("\n## What is not promised")).split("\n- ", -1));

        assertThat(parts.subList(1, parts.size()))
                .hasSizeBetween(1, 25)
                .allSatisfy(promise -> assertThat(promise).containsPattern(TEST_LINK));
    }

    @ParameterizedTest
    @MethodSource("namedTests")
    void theLinkedFileHasTheNamedTest(String name, String link) throws IOException {
        Path file = Repository.root().resolve("docs").resolve(link);
        String source = Files.readString(file);
        List<String> tests = Pattern.compile("(?s)@(?:Parameterized)?Test\\b.*?void (\\w+)\\(")
                .matcher(source)
                .results()
                .map(method -> file.getFileName().toString().replace(".java", ".") + method.group(1))
                .toList();

        String[] parts = name.split("\\.", -1);
        assertThat(tests).contains(parts[0] + "." + parts[parts.length - 1]);
        assertThat(List.of(parts).subList(1, parts.length - 1))
                .allSatisfy(nested -> assertThat(source).containsPattern("@Nested\\s+class " + nested + " "));
        assertThat(source).doesNotContain("@Disabled");
    }
}

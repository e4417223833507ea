package io.registry.server.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each test is in the suites that it belongs to. This reads sources, since importing all test classes would be slow. */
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

    @Test
    void eachProcessTestSlowTestAndLongTestHasOneSubject() throws IOException {
        List<String> subjects = listOfTheScript("subjects");
        Map<Path, List<String>> found = new TreeMap<>();
        for (Path file : testsOfAllModules()) {
            String source = Files.readString(file);
            boolean slow = source.contains("@Tag(\"slow\")") && !source.contains("\n@Tag(\"contract\")");
            if (slow || file.toString().endsWith("IT.java") || source.contains("@Tag(\"long\")")) {
                found.put(
                        file,
                        subjects.stream()
                                .filter(each -> source.contains("\n@Tag(\"" + each + "\")"))
                                .toList());
            }
        }

        assertThat(found.entrySet().stream().filter(each -> each.getValue().size() != 1))
                .as("classes that need exactly one of the tags %s", subjects)
                .isEmpty();
        assertThat(found.values().stream().flatMap(List::stream).distinct()).containsAll(subjects);
    }

    @Test
    void eachSubjectRunsAtNight() throws IOException {
        assertThat(Files.readString(Path.of("../.github/workflows/nightly.yml")))
                .containsIgnoringWhitespaces("[\"" + String.join("\",\"", listOfTheScript("subjects")) + "\"]");
    }

    /** Maven passes over a name that matches nothing, and over a long class. */
    @Test
    void theClassesOfTheQuickSuiteExistAndAreNotLong() throws IOException {
        List<String> inTheGate = new ArrayList<>();
        for (Path file : testsOfAllModules()) {
            if (!Files.readString(file).contains("\n@Tag(\"long\")")) {
                inTheGate.add(file.getFileName().toString().replace(".java", ""));
            }
        }

        assertThat(listOfTheScript("quick_classes"))
                .filteredOn(name -> !inTheGate.contains(name))
                .isEmpty();
    }

    @Test
    void eachMainSourceOfEachModuleHasAnOwner() throws IOException {
        List<Owners> table = owners();

        assertThat(filesOfAllModules("src/main").stream().map(TagsTest::fromTheRoot))
                .hasSizeGreaterThan(1000)
                .filteredOn(path -> table.stream().noneMatch(line -> line.matches(path)))
                .as("files that need a line in .ci/owners")
                .isEmpty();
    }

    @Test
    void theOwnersAreTheSubjects() throws IOException {
        List<String> expected = new ArrayList<>(listOfTheScript("subjects"));
        expected.addAll(List.of("gate", "quick"));

        assertThat(owners()).allMatch(line -> !line.subjects().isEmpty());
        assertThat(owners().stream().flatMap(line -> line.subjects().stream()).distinct())
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    /** A line of {@code .ci/owners}. */
    private record Owners(Pattern paths, List<String> subjects) {
        boolean matches(String path) {
            return paths.matcher(path).matches();
        }
    }

    private static List<Owners> owners() throws IOException {
        return Files.readAllLines(Path.of("../.ci/owners")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" +", -1)))
                .map(words -> new Owners(
                        Pattern.compile(words.get(0).replace(".", "\\.").replace("*", ".*")),
                        words.subList(1, words.size())))
                .toList();
    }

    private static String fromTheRoot(Path file) {
        return Path.of("..").relativize(file).toString().replace(File.separatorChar, '/');
    }

    private static List<String> listOfTheScript(String name) throws IOException {
        Matcher list =
                Pattern.compile("(?m)^" + name + "=\\(([^)]+)\\)").matcher(Files.readString(Path.of("../.ci/run")));
        assertThat(list.find()).as(".ci/run lists %s", name).isTrue();
        return List.of(list.group(1).split("\\s+", -1));
    }

    private static List<Path> testsOfAllModules() throws IOException {
        return filesOfAllModules("src/test/java").stream()
                .filter(each -> each.toString().matches(".*(Test|IT)\\.java"))
                .toList();
    }

    private static List<Path> filesOfAllModules(String directory) throws IOException {
        List<Path> all = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path sources : modules.map(each -> each.resolve(directory))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.filter(Files::isRegularFile).forEach(all::add);
                }
            }
        }
        return all;
    }
}

package io.registry.example;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the tests read of the repository: where it is, which pages it names, and which commands its manual shows. */
final class Repository {

    /** The plain programs. */
    static final String PROGRAMS = "java -jar registry-example/target/registry-example.jar ";

    /** The applications of Spring Boot. */
    static final String SPRING = "java -jar registry-example-spring-boot/target/registry-example-spring-boot.jar ";

    private static final Pattern PAGE_NAME = Pattern.compile("docs/[\\w/-]+\\.md(#[\\w-]+)?");

    private Repository() {}

    /** Returns the directory of the README, where the commands of the manual are to be typed. */
    static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(directory.resolve("registry-example"))) {
            Path parent = directory.getParent();
            if (parent == null) {
                throw new IllegalStateException(
                        "no directory of the modules above " + Path.of("").toAbsolutePath());
            }
            directory = parent;
        }
        return directory;
    }

    /** Returns the pages, with any anchors, that shipped files name: code, messages, sample settings, the chart. */
    static Set<String> namedPages() throws IOException {
        List<Path> places = new ArrayList<>(List.of(root().resolve("docker"), root().resolve("docs")));
        try (Stream<Path> modules = Files.list(root())) {
            modules.flatMap(module ->
                            Stream.of("src/main", "src/release", "bin").map(module::resolve))
                    .filter(Files::isDirectory)
                    .forEach(places::add);
        }
        Set<String> pages = new TreeSet<>();
        for (Path place : places) {
            try (Stream<Path> files = Files.walk(place)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    // This charset also reads binary files.
                    PAGE_NAME
                            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .results()
                            .forEach(name -> pages.add(name.group()));
                }
            }
        }
        return pages;
    }

    /** Returns the commands of the section "Example programs" that begin like this, by the program they run. */
    static Map<String, List<String>> commands(String run) {
        String page = Page.read("docs/client.md").text();
        int start = page.indexOf("\n## Example programs\n");
        String section = page.substring(start + 1).split("\n## ", 2)[0];
        Map<String, List<String>> commands = new LinkedHashMap<>();
        for (String line : section.lines().map(String::strip).toList()) {
            if (line.startsWith(run)) {
                List<String> words = List.of(line.split(" +"));
                if (commands.put(words.get(3), words) != null) {
                    throw new IllegalStateException("shown twice: " + words.get(3));
                }
            }
        }
        return commands;
    }
}

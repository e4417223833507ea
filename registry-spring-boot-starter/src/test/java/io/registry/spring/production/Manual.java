package io.registry.spring.production;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads what the manual recommends for production. */
final class Manual {

    private Manual() {}

    /** Returns the first block of a language after a heading of a page. */
    static String block(String page, String heading, String language) throws IOException {
        Matcher block = Pattern.compile("## " + heading + "\n.*?```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("..", "docs", page)));
        assertThat(block.find()).as("a block of %s in %s", language, page).isTrue();
        return block.group(1);
    }

    /** Returns the manual's settings, with its retries, and further ones, as the arguments of an application on a free local port. */
    static List<String> arguments(String registry, Path cache, String... more) throws IOException {
        return Stream.of(
                        (block("spring-boot.md", "In production", "properties")
                                        + block(
                                                "reference/spring-boot.md",
                                                "Repeating a GET that has arrived",
                                                "properties"))
                                .lines()
                                .filter(line -> !line.isBlank() && !line.startsWith("#")),
                        Stream.of(
                                "server.port=0",
                                "server.address=127.0.0.1",
                                "registry.client.server-addr=" + registry,
                                "registry.client.cache.directory=" + cache),
                        Stream.of(more))
                .flatMap(settings -> settings.map(each -> "--" + each))
                .toList();
    }
}

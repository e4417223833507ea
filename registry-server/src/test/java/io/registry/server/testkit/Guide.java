package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A section of the manual, whose commands a test runs as they are written. */
public record Guide(String text) {

    /** Returns what stands between a heading, such as {@code ## Install}, and the next heading of any level. */
    public static Guide section(String page, String heading) {
        try {
            String all = Files.readString(Path.of("..", "docs", page));
            assertThat(all).as(page).contains(heading + "\n");
            return new Guide(all.substring(all.indexOf(heading + "\n") + heading.length())
                    .split("\n##+ ", 2)[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the content of the first code block that has a text. */
    public String block(String part) {
        return Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .filter(block -> block.contains(part))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no block has " + part));
    }

    /** Returns the only line that begins so, without its indentation and the prompt {@code $}. */
    public String line(String start) {
        List<String> found = text.lines()
                .map(line -> line.strip().replaceFirst("^\\$ ", ""))
                .filter(line -> line.startsWith(start))
                .toList();
        assertThat(found).as("the lines that begin with %s", start).hasSize(1);
        return found.get(0);
    }
}

package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.network.VirtualHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Hands out the {@code sh} blocks of {@code docs/production.md} in their order. A {@code text} block shows the output of
 * the block before it. White space is ignored there, and {@code …} stands for any text.
 */
final class ProductionGuide {

    private static final Pattern BLOCK =
            Pattern.compile("(?s)\n```sh\n(.*?)\n```(?:(?:(?!\n```).)*+\n```text\n(.*?)\n```)?");
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);

    /** Commands, and the output that the page shows for them. */
    record Block(String commands, String shown) {

        /** Runs the commands once on each host. All must succeed. Returns the output on the last host. */
        String runOn(VirtualHost... hosts) {
            String output = "";
            for (VirtualHost host : hosts) {
                output = host.run(commands);
                assertShows(output);
            }
            return output;
        }

        /** Repeats commands that only read, until they print what the page shows. */
        void awaitOn(VirtualHost host) {
            Instant end = Instant.now().plus(WAIT_MAX);
            String output = host.attempt(commands).output();
            while (!shows(output) && Instant.now().isBefore(end)) {
                output = host.attempt("sleep 2\n" + commands).output();
            }
            assertShows(output);
        }

        private void assertShows(String output) {
            assertThat(shows(output))
                    .withFailMessage("%s%nshown:%n%s%nprinted:%n%s", commands, shown, output)
                    .isTrue();
        }

        private boolean shows(String output) {
            String expected = Stream.of(shown.replaceAll("\\s", "").split("…+", -1))
                    .map(Pattern::quote)
                    .collect(Collectors.joining(".*?"));
            return output.replaceAll("\\s", "").matches(expected);
        }
    }

    private final Deque<Block> blocks = new ArrayDeque<>();

    ProductionGuide() throws IOException {
        BLOCK.matcher(Files.readString(Path.of("..", "docs", "production.md")))
                .results()
                .forEach(block -> blocks.add(new Block(block.group(1), block.group(2) == null ? "…" : block.group(2))));
    }

    /** Returns the next block, which must have these words, so that a change of the page cannot send it to a wrong host. */
    Block next(String words) {
        Block block = blocks.remove();
        assertThat(block.commands()).contains(words);
        return block;
    }

    void assertFinished() {
        assertThat(blocks).as("the blocks that have not run").isEmpty();
    }
}

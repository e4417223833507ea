package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.testkit.Unique;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs commands in this JVM, always with an address, so that none reaches the default port. */
public record Shell(Map<String, String> environment) {

    /** {@code target} is where the command said that it writes to, or empty; {@code err} lacks that line. */
    public record Ended(int code, String out, String err, String target) {
        public Ended is(int expected) {
            assertThat(code).as(out + err).isEqualTo(expected);
            return this;
        }
    }

    /** Works in a new namespace. */
    public static Shell at(String addresses) {
        return new Shell(Map.of(
                ServerOptions.SERVER,
                addresses,
                "REGISTRY_CLI_NAMESPACE",
                Unique.name("cli").replaceAll("\\W", "-")));
    }

    String namespace() {
        return environment.getOrDefault("REGISTRY_CLI_NAMESPACE", "");
    }

    public Shell with(String variable, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(variable, value);
        return new Shell(more);
    }

    /** Splits the words at spaces, but not the further arguments. */
    public Ended run(String words, Object... more) {
        return execute(InputStream.nullInputStream(), Set.of(), new ByteArrayOutputStream(), words, more);
    }

    Ended piped(byte[] input, String words, Object... more) {
        return execute(new ByteArrayInputStream(input), Set.of(), new ByteArrayOutputStream(), words, more);
    }

    Ended atTerminal(String typed, String words, Object... more) {
        return execute(
                new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
                Set.of(Terminal.Channel.values()),
                new ByteArrayOutputStream(),
                words,
                more);
    }

    /** Returns the output of a command that must succeed. */
    public String ok(String words, Object... more) {
        return run(words, more).is(0).out();
    }

    /** Starts a command on a thread of its own. Cancelling the result interrupts it. */
    Future<Ended> begin(ByteArrayOutputStream out, String words, Object... more) {
        FutureTask<Ended> task =
                new FutureTask<>(() -> execute(InputStream.nullInputStream(), Set.of(), out, words, more));
        new Thread(task).start();
        return task;
    }

    private Ended execute(
            InputStream in, Set<Terminal.Channel> attached, ByteArrayOutputStream out, String words, Object... more) {
        List<String> arguments = Stream.concat(
                        Stream.of(words.split(" ")), Stream.of(more).map(Object::toString))
                .toList();
        Map<String, String> variables = new HashMap<>(environment);
        // A test names a proxy or a member of its server in this way, and its login is meant for that address.
        if (arguments.contains("--server")) {
            variables.remove(ServerOptions.SERVER);
        }
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Commands.run(
                arguments.toArray(String[]::new),
                new Terminal(
                        in,
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        variables,
                        attached));
        Matcher target = Pattern.compile("(?m)^writing to (.*)\\R").matcher(err.toString(StandardCharsets.UTF_8));
        return new Ended(
                code,
                out.toString(StandardCharsets.UTF_8),
                target.replaceFirst(""),
                target.find(0) ? target.group(1) : "");
    }
}

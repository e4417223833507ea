package io.registry.server.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.network.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs programs in one network namespace. They see neither the user's home nor their variables, and so no real cluster.
 *
 * @param directory their home and working directory, which keeps their logs
 */
record Host(Place place, Path directory) {

    record Result(int status, String output) {}

    ProcessBuilder prepare(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(place.command(command)).directory(directory.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("HOME", directory.toString());
        return builder;
    }

    /** Starts a program whose output is appended to {@code NAME.log}. */
    Process start(String name, List<String> command) {
        return start(prepare(command)
                .redirectOutput(
                        Redirect.appendTo(directory.resolve(name + ".log").toFile())));
    }

    /** Runs a line of the shell. */
    Result attempt(String line) {
        Process process = start(prepare(List.of("sh", "-ec", line)));
        try {
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Result(process.onExit().join().exitValue(), output.strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a line of the shell that must succeed, and returns its output. */
    String run(String line) {
        Result result = attempt(line);
        assertThat(result.status()).as("%s: %s", line, result.output()).isZero();
        return result.output();
    }

    Path write(String name, String text) {
        Path file = directory.resolve(name);
        try {
            Files.createDirectories(file.getParent());
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Process start(ProcessBuilder builder) {
        try {
            return builder.redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

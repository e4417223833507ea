package io.registry.server.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A program of this machine, which a test needs. */
public record Program(Path path) {

    /** Skips the test if the program is missing. */
    public static Program assume(String name) {
        String directories = Objects.requireNonNull(System.getenv("PATH")) + File.pathSeparator + "/usr/sbin";
        Optional<Path> found = Stream.of(directories.split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), name + " is not on the path");
        return new Program(found.orElseThrow());
    }

    /** Prepares a process whose errors are part of its output. */
    public ProcessBuilder with(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(path.toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        return builder;
    }

    /** Runs the program to its end and returns what it has printed, whatever its status. */
    public String output(String... arguments) {
        try {
            return new String(with(arguments).start().getInputStream().readAllBytes(), UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

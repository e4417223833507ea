package io.registry.server.boot;

import java.io.Console;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Detects whether standard output is an interactive terminal. */
final class Terminal {

    /** Marker files of container engines, which collect the output even from a terminal. */
    private static final List<Path> CONTAINER = List.of(Path.of("/.dockerenv"), Path.of("/run/.containerenv"));

    private Terminal() {}

    /** True if a person sees the output and no log collector stores it. */
    @SuppressWarnings("SystemConsoleNull") // A non-null console is checked with isTerminal.
    static boolean isWatched() {
        Console console = System.console();
        return console != null && isTerminal(console) && CONTAINER.stream().noneMatch(Files::exists);
    }

    /** Before Java 22 a console implies a terminal. */
    private static boolean isTerminal(Console console) {
        try {
            return (boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (NoSuchMethodException e) {
            return true;
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }
}

package io.registry.server.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Searches the files of a running server. */
public final class FileSearch {
    private FileSearch() {}

    /** Returns the files that hold an ASCII text. One that vanishes meanwhile counts, since it may have been renamed. */
    public static List<Path> holding(String text, Path root) {
        File[] children = root.toFile().listFiles();
        if (children != null) {
            return Stream.of(children)
                    .flatMap(child -> holding(text, child.toPath()).stream())
                    .toList();
        }
        try {
            return Files.readString(root, StandardCharsets.ISO_8859_1).contains(text) ? List.of(root) : List.of();
        } catch (NoSuchFileException e) {
            return List.of(root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.registry.server.cli.config;

import io.registry.client.cache.OwnerOnly;
import io.registry.server.archive.ArchiveMetadata;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Printable;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.storage.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes the files of a {@link Folder}, and nothing outside it. They may hold passwords, so they are private. For one thread. */
final class FolderWriter {

    /** {@code name} is the path of the file in the folder, with a slash. */
    record Written(String name, boolean changed) {}

    private final Path root;
    private final boolean isOneGroup;
    private final boolean portable;

    /** The names in each directory, as the file system spells them. */
    private final Map<Path, Set<String>> names = new HashMap<>();

    /** With {@code portable}, all files get {@link PortableNames}. Otherwise only those keep one that have it. */
    FolderWriter(Path root, boolean isOneGroup, boolean portable) {
        this.portable = portable;
        this.root = root;
        this.isOneGroup = isOneGroup;
    }

    Written write(String group, String dataId, String text) throws IOException {
        // The group .git would reach the settings and hooks of a repository.
        if (Folder.isSkipped(group + "/") || dataId.equalsIgnoreCase(".git")) {
            throw new CommandFailure("the name of a hidden or system directory");
        }
        if (isOneGroup && Folder.isMetadata(dataId)) {
            throw new CommandFailure("the name of the folder's metadata");
        }
        Path directory = isOneGroup ? root : spelled(root, group);
        Files.createDirectories(directory);
        Path file = spelled(directory, dataId);
        return new Written(root.relativize(file).toString().replace(File.separatorChar, '/'), replace(file, text));
    }

    void describe(List<Map<String, String>> items, List<String> notWritten) throws IOException {
        String comments = notWritten.stream()
                .map(name -> Folder.NOT_WRITTEN + Printable.line(name) + "\n")
                .collect(Collectors.joining());
        replace(child(root, ArchiveMetadata.V2.file), comments + ArchiveMetadata.describe(items));
    }

    /** Renames what has the plain name if the portable one is wanted, so that no entry gets a second file. */
    private Path spelled(Path directory, String name) throws IOException {
        String encoded = PortableNames.encode(name);
        Set<String> present = namesIn(directory);
        if (!encoded.equals(name) && present.contains(name)) {
            if (present.contains(encoded)) {
                throw new CommandFailure("both " + name + " and " + encoded + " exist (expected: only one of them)");
            }
            if (portable) {
                Files.move(child(directory, name), child(directory, encoded));
                present.remove(name);
            }
        }
        return child(directory, portable || present.contains(encoded) ? encoded : name);
    }

    private Set<String> namesIn(Path directory) throws IOException {
        Set<String> present = names.get(directory);
        if (present == null) {
            present = Folder.children(directory).stream()
                    .map(each -> String.valueOf(each.getFileName()))
                    .collect(Collectors.toCollection(HashSet::new));
            names.put(directory, present);
        }
        return present;
    }

    private Path child(Path directory, String name) throws IOException {
        Path path;
        try {
            path = directory.resolve(name).normalize();
        } catch (InvalidPathException e) {
            throw new CommandFailure("no name of a file here: " + e.getReason());
        }
        if (!directory.equals(path.getParent()) || !name.equals(String.valueOf(path.getFileName()))) {
            throw new CommandFailure("no name of a file");
        }
        if (Files.isSymbolicLink(path)) {
            throw new CommandFailure(path + " is a link, which is not followed");
        }
        Set<String> present = namesIn(directory);
        if (!present.contains(name) && Files.exists(path)) {
            throw new CommandFailure("this file system cannot keep " + name + " apart from "
                    + present.stream()
                            .filter(name::equalsIgnoreCase)
                            .findFirst()
                            .orElse("another name"));
        }
        present.add(name);
        return path;
    }

    /** An interrupted run leaves no half of a text, which a later apply would publish. */
    private static boolean replace(Path file, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (Files.isRegularFile(file)
                && Files.size(file) == bytes.length
                && Arrays.equals(Files.readAllBytes(file), bytes)) {
            return false;
        }
        Path temporary = file.resolveSibling(".pull~");
        PrivateFiles.create(temporary).close();
        try {
            if (Terminal.WINDOWS) {
                OwnerOnly.restrict(temporary, "rw-------");
            }
            Files.move(Files.write(temporary, bytes), file, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}

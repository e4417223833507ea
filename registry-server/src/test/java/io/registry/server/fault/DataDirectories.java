package io.registry.server.fault;

import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** What happens to the disks of stopped members. A data directory itself stays, because it may be a mount point. */
final class DataDirectories {

    private DataDirectories() {}

    /** Deletes all that the member has written. */
    static void empty(TestServer member) {
        try (Stream<Path> files = Files.list(member.dataDirectory())) {
            for (Path file : files.toList()) {
                if (!file.endsWith("cluster.conf")) {
                    FileSystemUtils.deleteRecursively(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void loseLog(TestServer member) {
        try {
            FileSystemUtils.deleteRecursively(member.dataDirectory().resolve("raft"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the member's disk with an empty one; returns the old one, as after a life longer than any test. */
    static Path takeOut(TestServer member) {
        Path disk = copy(member, "old-disk");
        try {
            replace(disk.resolve("cluster.properties"), "(?m)^index=.*$", "index=100000000");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        empty(member);
        return disk;
    }

    /** Returns a snapshot of the member's disk, which replaces the one before. */
    static Path snapshot(TestServer member) {
        return copy(member, "snapshot");
    }

    private static Path copy(TestServer member, String name) {
        Path disk = member.dataDirectory().resolveSibling(name);
        try {
            FileSystemUtils.deleteRecursively(disk);
            FileSystemUtils.copyRecursively(member.dataDirectory(), disk);
            // It stands for the disk itself, not for a copy.
            replace(disk.resolve("node.properties"), "(?m)^place=.*$", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return disk;
    }

    static void putIn(Path disk, TestServer member) {
        empty(member);
        try {
            FileSystemUtils.copyRecursively(disk, member.dataDirectory());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the cluster id that a member has stored; empty if it has none. It may be running. */
    static String clusterId(TestServer member) {
        try {
            List<String> lines = Files.readAllLines(member.dataDirectory().resolve("cluster.properties"));
            return lines.stream()
                    .filter(line -> line.startsWith("cluster="))
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void replace(Path file, String pattern, String replacement) throws IOException {
        Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
    }
}

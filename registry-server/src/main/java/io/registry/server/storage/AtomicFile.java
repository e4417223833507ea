package io.registry.server.storage;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces files atomically: even after a crash, a reader sees the complete old or new content. Methods return after
 * syncing to disk. Only the process's user can read the files.
 */
public final class AtomicFile {

    private static final Logger LOG = LoggerFactory.getLogger(AtomicFile.class);

    private AtomicFile() {}

    @FunctionalInterface
    public interface Content {

        /** Must not close the stream. */
        void writeTo(OutputStream out) throws IOException;
    }

    public static void write(Path file, byte[] content) throws IOException {
        write(file, out -> out.write(content));
    }

    /** A failure names the file, which that of a full disk does not by itself. */
    public static void write(Path file, Content content) throws IOException {
        Path beside = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            try (FileChannel channel = PrivateFiles.create(beside)) {
                content.writeTo(Channels.newOutputStream(channel));
                channel.force(true);
            } catch (FileSystemException named) {
                throw named;
            } catch (IOException e) {
                FileSystemException named = new FileSystemException(file.toString(), null, e.getMessage());
                named.initCause(e);
                throw named;
            }
            replace(beside, file);
        } catch (IOException | RuntimeException e) {
            // It would keep a full disk full.
            try {
                Files.deleteIfExists(beside);
            } catch (IOException kept) {
                e.addSuppressed(kept);
            }
            throw e;
        }
    }

    /** Renames a file that is already synced, replacing the target. */
    public static void replace(Path file, Path name) throws IOException {
        Files.move(file, name, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        Path directory = name.toAbsolutePath().getParent();
        if (directory != null) {
            syncDirectory(directory);
        }
    }

    /** A rename is durable only after its directory is synced, which Windows does not support. */
    public static void syncDirectory(Path directory) {
        if (File.separatorChar != '/') {
            return;
        }
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        } catch (IOException e) {
            LOG.debug("the file system cannot sync a directory: directory={}", directory, e);
        }
    }
}

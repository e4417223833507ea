package io.registry.server.storage;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes files so that a reader, also after a crash, sees the old content or the new, whole. Only our user is a reader. */
public final class AtomicFile {

    private static final Logger LOG = LoggerFactory.getLogger(AtomicFile.class);

    private AtomicFile() {}

    /** What a file is to hold. */
    @FunctionalInterface
    public interface Content {

        /** Writes it; does not close the stream. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Writes a file; on disk when it returns. */
    public static void write(Path file, byte[] content) throws IOException {
        write(file, out -> out.write(content));
    }

    /** Writes a file; on disk when it returns. */
    public static void write(Path file, Content content) throws IOException {
        Path beside = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = PrivateFiles.create(beside)) {
            content.writeTo(Channels.newOutputStream(channel));
            channel.force(true);
        }
        replace(beside, file);
    }

    /** Gives a file that is on disk the name of another one, in the place of that; on disk when it returns. */
    public static void replace(Path file, Path name) throws IOException {
        Files.move(file, name, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        Path directory = name.toAbsolutePath().getParent();
        if (directory != null && File.separatorChar == '/') {
            sync(directory);
        }
    }

    /** The name is in the directory, which is written apart from the file. Windows has no way to ask for it. */
    private static void sync(Path directory) {
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        } catch (IOException e) {
            LOG.debug("not a file system that writes a directory when asked: directory={}", directory, e);
        }
    }
}

package io.registry.server.raft.disk;

import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards the file in which Ratis stores its term and vote. When writing it fails, as on a full disk, Ratis still puts the
 * empty new file in the place of the old one, and can never open the log again. A second link keeps the last good file.
 * It is renewed before any other member learns of a new term or vote, so falling back on it breaks no promise.
 *
 * <p><b>Threading</b>: thread-safe. Costs one system call while nothing has changed.
 */
public final class VoteFile {

    private static final Logger LOG = LoggerFactory.getLogger(VoteFile.class);

    private record Version(@Nullable Object key, FileTime modified) {}

    private final Path directory;
    private final Path file;
    private final Path kept;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Version keptVersion;

    /** {@code directory} is that of the log's segments. */
    public VoteFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve("raft-meta");
        this.kept = directory.resolve("raft-meta.kept");
    }

    /** Undoes a failed write. Call before Ratis opens the log. */
    public void recover() throws IOException {
        if (isEmpty(file) && Files.exists(kept)) {
            AtomicFile.replace(kept, file);
            LOG.warn("restored term and vote, which a failed write had emptied: file={}", file);
        }
        // The same happens to the members, which the log and the members' file also have.
        Path members = directory.resolve("raft-meta.conf");
        if (isEmpty(members)) {
            Files.delete(members);
        }
        if (Files.exists(file)) {
            keep();
        }
    }

    /** Keeps the present term and vote, or throws if they are not stored. */
    public void keep() throws IOException {
        lock.lock();
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            Version version = new Version(attributes.fileKey(), attributes.lastModifiedTime());
            if (!version.equals(keptVersion)) {
                link();
                keptVersion = version;
            }
        } finally {
            lock.unlock();
        }
    }

    private void link() throws IOException {
        Path next = directory.resolve("raft-meta.next");
        Files.deleteIfExists(next);
        try {
            // Unlike a copy, a link needs no space.
            Files.createLink(next, file);
        } catch (UnsupportedOperationException | FileSystemException noLinks) {
            AtomicFile.write(next, Files.readAllBytes(file));
        }
        if (isEmpty(next)) {
            throw new UnusableLogException(file + ": empty after a failed write (expected: the term and the vote; "
                    + UnusableLogException.REMEDY + ")");
        }
        AtomicFile.replace(next, kept);
        // Renaming does nothing if both names are links to one file.
        Files.deleteIfExists(next);
    }

    private static boolean isEmpty(Path path) throws IOException {
        return Files.exists(path) && Files.size(path) == 0;
    }
}

package io.registry.server.storage;

import io.registry.distro.model.NodeId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.UUID;

/**
 * The node's id, generated at its first start, and its generation ({@code incarnation}), which rises at every start.
 * Both are stored in the data directory, which is locked while the node runs, in one file with the {@link LogMark}.
 *
 * <p>The other members refuse a generation below one that they have seen, so it follows the clock: a count would go back
 * with a reverted disk. Only a start on a file without a count of starts just counts on.
 *
 * <p>A copy of the directory would duplicate the id. Copies are detected by the inode of the lock file, on file systems
 * that have inodes. A clone of the disk keeps the inode, and is {@linkplain #markAsClone marked} once its original has
 * answered. That mark is in the same file, so it ends with a new id, and with a new copy of the original.
 */
public final class NodeIdentity implements LogMark, AutoCloseable {

    /** What to do with a clone. No setting clears its mark, because a setting can be left in place. */
    public static final String CLONE_REMEDY = "one server for each member; to add a member, give this server a new data"
            + " directory; to move the member here, stop the other server for good, copy its data directory in place of"
            + " this one, and start once with --registry.data-dir-moved=true";

    private static final String FILE = "node.properties";
    private static final String ID = "id";
    private static final String INCARNATION = "incarnation";
    private static final String STARTS = "starts";
    private static final String PLACE = "place";
    private static final String LOG_INDEX = "log-index";
    private static final String CLONE_OF = "clone-of";
    private static final String LOCK = "lock";

    /** A generation above this is a time. */
    private static final long STARTS_MAX = 1_000_000_000;

    private final Path directory;
    private final NodeId id;
    private final long incarnation;
    private final long starts;
    private final FileChannel channel;
    private final FileLock lock;
    private volatile OptionalLong reached;
    private volatile String cloneOf = "";

    private NodeIdentity(
            Path directory,
            NodeId id,
            long incarnation,
            long starts,
            OptionalLong reached,
            FileChannel channel,
            FileLock lock) {
        this.reached = reached;
        this.directory = directory;
        this.id = id;
        this.incarnation = incarnation;
        this.starts = starts;
        this.channel = channel;
        this.lock = lock;
    }

    /**
     * Locks a data directory, creating it if needed.
     *
     * @param moved whether the operator confirms that the directory was moved and the original is no longer used
     * @throws IOException if it is unwritable, in use, a copy or a clone, or its identity is unreadable; the message
     *     names the remedy
     */
    public static NodeIdentity take(Path directory, boolean moved, long wallMillis) throws IOException {
        try {
            return open(directory, moved, wallMillis);
        } catch (FileSystemException e) {
            String why = e instanceof AccessDeniedException denied && !Files.notExists(directory)
                    ? PrivateFiles.denial(denied)
                    : PrivateFiles.reason(e)
                            + " (expected: a directory that the user of this process may write; set registry.data-dir)";
            throw new IOException("registry.data-dir: " + directory + " cannot be used: " + why, e);
        }
    }

    /** Locks the directory of a stopped node, or a copy of it, and changes nothing in it. */
    public static NodeIdentity inspect(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        FileChannel channel =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileLock lock = lock(channel, directory);
            Properties properties = read(file);
            return new NodeIdentity(
                    directory,
                    new NodeId(properties.getProperty(ID)),
                    number(file, properties, INCARNATION).orElse(0),
                    starts(file, properties),
                    number(file, properties, LOG_INDEX),
                    channel,
                    lock);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static NodeIdentity open(Path directory, boolean moved, long wallMillis) throws IOException {
        PrivateFiles.makeDirectory(directory);
        FileChannel channel =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileLock lock = lock(channel, directory);
            PrivateFiles.checkUsable(directory);
            Path file = directory.resolve(FILE);
            Properties properties = Files.exists(file) ? read(file) : new Properties();
            if (properties.containsKey(CLONE_OF)) {
                throw new IOException("registry.data-dir: " + directory + " is a clone of the data directory of "
                        + properties.getProperty(CLONE_OF) + ", as an earlier start has found (expected: "
                        + CLONE_REMEDY + ")");
            }
            String id = properties.getProperty(ID, newId().value());
            long incarnation = Math.max(
                    number(file, properties, INCARNATION).orElse(0) + 1,
                    properties.containsKey(STARTS) ? wallMillis / 1000 : 0);
            String place = place(directory.resolve(LOCK));
            String before = properties.getProperty(PLACE, place);
            if (!before.equals(place) && !moved) {
                throw new IOException("registry.data-dir: " + directory + " is a copy (expected: the directory itself;"
                        + " where the original is used no more, start once with --registry.data-dir-moved=true)");
            }
            OptionalLong reached = number(file, properties, LOG_INDEX);
            NodeIdentity identity = new NodeIdentity(
                    directory, new NodeId(id), incarnation, starts(file, properties) + 1, reached, channel, lock);
            identity.write(identity.id, reached);
            PrivateFiles.closeDirectory(directory, file);
            return identity;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** A stored file without this count has counted its starts in the generation. */
    private static long starts(Path file, Properties properties) throws IOException {
        long generation = number(file, properties, INCARNATION).orElse(0);
        return number(file, properties, STARTS).orElse(generation > STARTS_MAX ? 1 : generation);
    }

    private void write(NodeId node, OptionalLong logIndex) throws IOException {
        String text = ID + "=" + node.value() + "\n" + INCARNATION + "=" + incarnation + "\n" + STARTS + "=" + starts
                + "\n" + PLACE + "="
                + place(directory.resolve(LOCK)) + "\n"
                + (logIndex.isPresent() ? LOG_INDEX + "=" + logIndex.getAsLong() + "\n" : "")
                + (cloneOf.isEmpty() ? "" : CLONE_OF + "=" + cloneOf + "\n");
        AtomicFile.write(directory.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
    }

    public static NodeId newId() {
        return new NodeId(UUID.randomUUID().toString());
    }

    /** Stores this identity in another directory, which is a copy then. */
    public void copyTo(Path other) throws IOException {
        AtomicFile.write(other.resolve(FILE), Files.readAllBytes(directory.resolve(FILE)));
    }

    /** Stores another id for the next start. */
    public void replaceId(NodeId next) throws IOException {
        write(next, reached);
    }

    private static FileLock lock(FileChannel channel, Path directory) throws IOException {
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            throw new IOException("registry.data-dir: " + directory + " is in use by another process (expected: a"
                    + " directory of this node alone; set registry.data-dir)");
        }
        return lock;
    }

    private static String place(Path lock) throws IOException {
        try {
            return Files.getAttribute(lock, "unix:ino").toString();
        } catch (UnsupportedOperationException e) {
            return "";
        }
    }

    private static Properties read(Path file) throws IOException {
        Properties properties = new Properties();
        if (Files.exists(file)) {
            properties.load(new ByteArrayInputStream(Files.readAllBytes(file)));
        }
        if (!properties.containsKey(ID)) {
            throw new IOException(file + ": has no " + ID
                    + " (expected: the data directory of a node, with this file in ASCII without a byte-order mark)");
        }
        return properties;
    }

    private static OptionalLong number(Path file, Properties properties, String key) throws IOException {
        String text = properties.getProperty(key);
        try {
            return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw new IOException(file + ": " + key + "=" + text + " (expected: a whole number; restore the file)", e);
        }
    }

    @Override
    public OptionalLong reached() {
        return reached;
    }

    @Override
    public void reach(long index) throws IOException {
        write(id, OptionalLong.of(index));
        reached = OptionalLong.of(index);
    }

    @Override
    public void markAsClone(String original) throws IOException {
        cloneOf = original;
        write(id, reached);
    }

    public NodeId id() {
        return id;
    }

    /** Returns the generation, which starts at 1. */
    public long incarnation() {
        return incarnation;
    }

    /** Returns how often the node has started, this time included. */
    public long starts() {
        return starts;
    }

    @Override
    public void close() throws IOException {
        lock.release();
        channel.close();
    }
}

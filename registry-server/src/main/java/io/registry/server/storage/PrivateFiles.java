package io.registry.server.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts files and directories to the process's user regardless of the umask, because they hold password hashes and
 * signing keys. File systems without POSIX permissions use their defaults.
 *
 * <p>An existing data directory is restricted too. If that is not safe, a warning is logged.
 */
public final class PrivateFiles {

    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);

    private static final String MODE = "unix:mode";
    private static final int RIGHTS = 07777;
    private static final int OF_GROUP_AND_OTHERS = 077;
    private static final int OF_OTHERS = 07;

    /** The setgid bit marks a directory that is deliberately shared with a group, as Kubernetes volumes are. */
    private static final int SETGID = 02000;

    /** The entries that a node creates in its data directory. */
    private static final Pattern OURS =
            Pattern.compile("lock|raft|removed|flight|admin-password|(node|cluster)\\.properties|ephemeral\\.snapshot.*"
                    + "|(ldap|oidc)-last-contact|.*\\.tmp");

    /** The entries that a node reads at startup. */
    private static final List<String> NEEDED = List.of("raft", "cluster.properties", "ephemeral.snapshot");

    /** Other entries that do not indicate a shared directory. */
    private static final Set<String> TOLERATED = Set.of("cluster.conf", "lost+found");

    private PrivateFiles() {}

    /** Creates a directory and missing parents. Leaves an existing directory unchanged. */
    public static void makeDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Path above = directory.toAbsolutePath().getParent();
            if (above != null) {
                Files.createDirectories(above);
            }
            Files.createDirectories(directory, rights(directory, "rwx------"));
        }
    }

    /** Detects required files that a run as another user, such as root in a container, has made inaccessible. */
    static void checkUsable(Path directory) throws AccessDeniedException {
        for (String name : NEEDED) {
            Path entry = directory.resolve(name);
            if (Files.exists(entry) && !(Files.isReadable(entry) && Files.isWritable(entry))) {
                throw new AccessDeniedException(entry.toString());
            }
        }
    }

    /** Creates a file for writing, replacing an existing one. */
    public static FileChannel create(Path file) throws IOException {
        Files.deleteIfExists(file);
        return FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), rights(file, "rw-------"));
    }

    /** Describes a failure. Most of these exceptions have only the file name as their message. */
    public static String reason(FileSystemException failure) {
        String why = failure.getReason();
        if (why == null) {
            why = failure instanceof AccessDeniedException
                    ? "permission denied"
                    : failure instanceof FileAlreadyExistsException
                            ? "not a directory"
                            : failure.getClass().getSimpleName();
        }
        return failure.getFile() + ": " + why;
    }

    /**
     * Describes a denied file of an existing data directory, with its owner and the remedy. Another directory is none,
     * because the server would start without its data.
     */
    public static String denial(AccessDeniedException failure) {
        return reason(failure) + ownerOf(Path.of(failure.getFile()).toAbsolutePath())
                + " (expected: a data directory in which the user of this process may read and write everything;"
                + " if the server has run as another user, give the directory back with chown -R)";
    }

    /** A file that is missing or hidden is denied because of a directory above it. */
    private static String ownerOf(Path file) {
        for (Path each = file; each != null; each = each.getParent()) {
            try {
                return ", and " + (each.equals(file) ? "it" : each) + " belongs to "
                        + Files.getOwner(each).getName();
            } catch (IOException e) {
                LOG.debug("the owner is unknown: file={}", each, e);
            }
        }
        return "";
    }

    private static FileAttribute<?>[] rights(Path file, String rights) {
        return hasPosixPermissions(file)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(rights))}
                : new FileAttribute<?>[0];
    }

    private static boolean hasPosixPermissions(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    /**
     * Restricts the data directory and the node's files in it. If the directory has another owner or unrelated content,
     * it keeps its mode, with a warning if other users can access it.
     *
     * @param written a file that this process created, which identifies its user
     */
    static void closeDirectory(Path directory, Path written) throws IOException {
        if (!hasPosixPermissions(directory)) {
            return;
        }
        IOException open = close(directory);
        if (open != null) {
            LOG.warn("others may read files of the data directory: cause={}", open.toString());
        }
        boolean shared = (mode(directory) & SETGID) != 0;
        boolean own = Files.getAttribute(directory, "unix:uid").equals(Files.getAttribute(written, "unix:uid"));
        IOException problem = own && holdsNothingElse(directory)
                ? restrict(directory, shared ? OF_OTHERS : OF_GROUP_AND_OTHERS)
                : null;
        int mode = mode(directory);
        if ((mode & OF_GROUP_AND_OTHERS) != 0 && !shared) {
            LOG.warn(
                    "data directory is accessible to other users, but the node's files are not: directory={}"
                            + " mode={} (expected: 700, and no unrelated files){}",
                    directory,
                    Integer.toOctalString(mode),
                    problem == null ? "" : " cause=" + problem);
        }
    }

    /** Restricts the node's files in the data directory, including those that libraries created. */
    public static void closeContents(Path directory) {
        IOException problem = hasPosixPermissions(directory) ? close(directory) : null;
        if (problem != null) {
            LOG.debug("others may read files of the data directory; see the warning at startup", problem);
        }
    }

    /** Returns a failure that left a file accessible, or null. */
    private static @Nullable IOException close(Path directory) {
        Closing closing = new Closing();
        try {
            for (Path entry : entries(directory)) {
                if (OURS.matcher(entry.getFileName().toString()).matches()) {
                    Files.walkFileTree(entry, closing);
                }
            }
        } catch (IOException e) {
            return e;
        }
        return closing.problem;
    }

    private static boolean holdsNothingElse(Path directory) throws IOException {
        return entries(directory).stream()
                .map(entry -> entry.getFileName().toString())
                .allMatch(name -> OURS.matcher(name).matches() || TOLERATED.contains(name));
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static int mode(Path file) throws IOException {
        return (int) Files.getAttribute(file, MODE) & RIGHTS;
    }

    /** Clears permission bits; returns the failure, or null. */
    private static @Nullable IOException restrict(Path file, int rights) {
        int mode = OF_OTHERS;
        try {
            mode = mode(file);
            if ((mode & rights) != 0) {
                Files.setAttribute(file, MODE, mode & ~rights);
            }
            return null;
        } catch (NoSuchFileException e) {
            // Ratis renames and deletes its files concurrently.
            return null;
        } catch (IOException e) {
            // Tolerate group access to a file of another user in our group, as on a reused volume.
            return (mode & OF_OTHERS) == 0 ? null : e;
        }
    }

    private static final class Closing extends SimpleFileVisitor<Path> {

        private @Nullable IOException problem;

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return close(directory);
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            return close(file);
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) {
            problem = e instanceof NoSuchFileException ? problem : e;
            return FileVisitResult.CONTINUE;
        }

        private FileVisitResult close(Path file) {
            IOException left = restrict(file, OF_GROUP_AND_OTHERS);
            problem = left == null ? problem : left;
            return FileVisitResult.CONTINUE;
        }
    }
}

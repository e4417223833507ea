package io.registry.client.cache;

import io.registry.api.model.Config;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.server.ServerAddress;
import io.registry.proto.payload.ConfigRequest.Entry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disk copies of configuration entries: one file per entry, which only its owner can read and which is replaced
 * atomically. A file has the lines data id, group, type, MD5 and modification time, and then the text. An empty
 * file with the suffix {@code .absent} records that an entry does not exist.
 *
 * <p>Changes of several entries go into a journal first, which is deleted once all their files are replaced. A read
 * replays the journals that a crash or a failure has left, so it finds all of such changes or none.
 *
 * <p><b>Threading</b>: for the client loop. Files are read and written on the I/O thread, in the order of the calls.
 */
public final class ConfigFiles {

    private static final Logger log = LoggerFactory.getLogger(ConfigFiles.class);

    private static final int HEADER_LINES = 5;
    private static final String ABSENT = ".absent";
    private static final String JOURNAL = ".journal";
    /** A directory of their own, since each read lists it. */
    private static final String JOURNALS = "journals";
    /** An application may ask for any number of names. After so many new records of absence, only as many remain. */
    private static final int ABSENCES_KEPT = 1_000;

    /** A pending write, which makes a new file only if {@code create} is set. */
    private record Change(ConfigVersion version, boolean create) {}

    private final ClientRuntime runtime;
    private final Path directory;

    /** Only the latest change of each entry, so that a slow disk does not fill the memory. Guarded by itself. */
    private final Map<Entry, Change> pending = new HashMap<>();

    /** What could not be written. It is part of each later write. Used on the I/O thread. */
    private final Map<Entry, ConfigVersion> unwritten = new HashMap<>();

    /** Suppresses repeated warnings until a write succeeds. Used on the I/O thread. */
    private boolean failing;
    /** Counts the records of absence, from the first, which also prunes. Used on the I/O thread. */
    private long absences;

    /**
     * Keeps the files below {@code parent}, apart from those of other servers.
     *
     * @param labels keeps them apart from those of other clients too, which a gray release may not be meant for; or empty
     */
    public ConfigFiles(
            ClientRuntime runtime, Path parent, String endpoint, List<ServerAddress> servers, String labels) {
        this.runtime = runtime;
        String registry = ServiceFiles.registry(endpoint, servers);
        this.directory = parent.resolve(labels.isEmpty() ? registry : registry + "+" + ServiceFiles.digest(labels));
    }

    public Path directory() {
        return directory;
    }

    /** Writes the copies of entries together, or replaces them by records of absence. */
    public void save(Map<Entry, ConfigVersion> states) {
        schedule(states, true);
    }

    /** As {@link #save}, but only for an entry that has a copy. */
    public void update(Entry key, ConfigVersion version) {
        schedule(Map.of(key, version), false);
    }

    /** Writes what has failed before, as far as it is still in use. {@code used} runs on the I/O thread. */
    public void retry(Predicate<Entry> used) {
        runtime.files().execute(() -> {
            unwritten.keySet().removeIf(used.negate());
            flush();
        });
    }

    /** Reads an entry's copy. The result completes on the loop; it is empty if the copy is missing or damaged. */
    public CompletableFuture<Optional<ConfigVersion>> load(Entry key) {
        CompletableFuture<Optional<ConfigVersion>> result = new CompletableFuture<>();
        runtime.files().execute(() -> {
            newestFirst(directory.resolve(JOURNALS), "*" + JOURNAL).forEach(this::replay);
            Optional<ConfigVersion> copy = Optional.ofNullable(read(key));
            runtime.loop().execute(() -> result.complete(copy));
        });
        return result;
    }

    private void schedule(Map<Entry, ConfigVersion> states, boolean create) {
        if (states.isEmpty()) {
            return;
        }
        synchronized (pending) {
            states.forEach((key, version) -> pending.merge(
                    key, new Change(version, create), (old, now) -> new Change(version, old.create || create)));
        }
        runtime.files().execute(this::flush);
    }

    private void flush() {
        Map<Entry, Change> changes;
        synchronized (pending) {
            changes = Map.copyOf(pending);
            pending.clear();
        }
        changes.forEach((key, change) -> {
            if (change.create || unwritten.containsKey(key) || modifiedMillis(key) != 0) {
                unwritten.put(key, change.version);
            }
        });
        if (unwritten.isEmpty()) {
            return;
        }
        try {
            createDirectory(directory);
            Path journal = directory.resolve(JOURNALS).resolve(StateFile.name(unwritten.keySet()) + JOURNAL);
            if (unwritten.size() > 1) {
                StateFile.write(journal, unwritten);
            }
            unwritten.entrySet().removeIf(state -> tryToWrite(state.getKey(), state.getValue()));
            if (unwritten.isEmpty()) {
                Files.deleteIfExists(journal);
                failing = false;
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    private boolean tryToWrite(Entry key, ConfigVersion version) {
        try {
            write(key, version);
            return true;
        } catch (IOException e) {
            warn(e);
            return false;
        }
    }

    private void warn(IOException failure) {
        if (!failing) {
            failing = true;
            log.warn("cannot update the disk copy: directory={} cause={}", directory, failure.toString());
        }
    }

    /** A copy that was written after the journal is the journal's, or a later one. */
    private void replay(Path journal) {
        long writtenMillis = journal.toFile().lastModified();
        try {
            for (Map.Entry<Entry, ConfigVersion> state : StateFile.read(journal).entrySet()) {
                if (modifiedMillis(state.getKey()) <= writtenMillis) {
                    write(state.getKey(), state.getValue());
                }
            }
            Files.deleteIfExists(journal);
        } catch (IOException e) {
            warn(e);
        }
    }

    /** Returns 0 for an entry without a copy. */
    private long modifiedMillis(Entry key) {
        return Math.max(
                file(key).toFile().lastModified(), absence(file(key)).toFile().lastModified());
    }

    private void write(Entry key, ConfigVersion version) throws IOException {
        Path file = file(key);
        Config config = version.config();
        if (config == null) {
            // First, so that a full disk does not keep a deleted text.
            Files.deleteIfExists(file);
            createDirectory(directory);
            if (absences++ % ABSENCES_KEPT == 0) {
                prune(directory, "*" + ABSENT, ABSENCES_KEPT);
            }
            Files.write(absence(file), new byte[0]);
            return;
        }
        String content = String.join(
                "\n",
                config.dataId(),
                config.group(),
                config.type(),
                config.md5(),
                Long.toString(version.modifiedMillis()),
                config.text());
        replace(file, content.getBytes(StandardCharsets.UTF_8));
        Files.deleteIfExists(absence(file));
    }

    /** Returns nothing if the directory cannot be read. */
    static List<Path> newestFirst(Path directory, String glob) {
        Map<Path, Long> written = new HashMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            for (Path each : files) {
                // Unlike Files, this tolerates a file that another process has just deleted.
                written.put(each, each.toFile().lastModified());
            }
        } catch (IOException | DirectoryIteratorException e) {
            return List.of();
        }
        return written.entrySet().stream()
                .sorted(Map.Entry.<Path, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    static void prune(Path directory, String glob, int kept) throws IOException {
        for (Path each : newestFirst(directory, glob).stream().skip(kept).toList()) {
            Files.deleteIfExists(each);
        }
    }

    private static void createDirectory(Path directory) throws IOException {
        Files.createDirectories(directory);
        OwnerOnly.restrict(directory, "rwx------");
    }

    static void replace(Path file, byte[] content) throws IOException {
        Path directory = file.resolveSibling("");
        createDirectory(directory);
        Path unfinished = Files.createTempFile(directory, null, ".unfinished");
        try {
            OwnerOnly.restrict(unfinished, "rw-------");
            Files.write(unfinished, content, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private @Nullable ConfigVersion read(Entry key) {
        Path file = file(key);
        try {
            String[] parts = Files.readString(file).split("\n", HEADER_LINES + 1);
            if (parts.length <= HEADER_LINES
                    || !parts[4].matches("\\d{1,18}")
                    || !ConfigVersion.md5(parts[HEADER_LINES]).equals(parts[3])) {
                throw new IOException("the file is damaged");
            }
            Config config = new Config(key.dataId(), key.group(), parts[HEADER_LINES], parts[2], parts[3], true);
            return new ConfigVersion(config, Long.parseLong(parts[4]));
        } catch (NoSuchFileException e) {
            return Files.exists(absence(file)) ? ConfigVersion.ABSENT : null;
        } catch (IOException e) {
            log.warn("skipping unreadable disk copy: dataId={} file={} cause={}", key.dataId(), file, e.toString());
            return null;
        }
    }

    private static Path absence(Path file) {
        return file.resolveSibling(file.getFileName() + ABSENT);
    }

    private Path file(Entry key) {
        return directory.resolve(name(key));
    }

    /** Names may be too long for a file, or differ only in case, as may those of namespaces. */
    static String name(Entry key) {
        return ServiceFiles.digest(key.tenant() + "\n" + key.group() + "\n" + key.dataId());
    }
}

package io.registry.client.cache;

import io.registry.api.model.Config;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.server.ServerAddress;
import io.registry.proto.payload.ConfigRequest.Entry;
import java.io.IOException;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disk copies of configuration entries: one file per entry, which only its owner can read and which is replaced
 * atomically. A file has the lines data id, group, type, MD5 and modification time, and then the text. An empty
 * file with the suffix {@code .absent} records that an entry does not exist.
 *
 * <p><b>Threading</b>: for the client loop. Files are read and written on the I/O thread, in the order of the calls.
 */
public final class ConfigFiles {

    private static final Logger log = LoggerFactory.getLogger(ConfigFiles.class);

    private static final int HEADER_LINES = 5;
    private static final String ABSENT = ".absent";
    /** An application may ask for any number of names. After so many new records of absence, only as many remain. */
    private static final int ABSENCES_KEPT = 1_000;

    /** A pending write, which makes a new file only if {@code create} is set. */
    private record Change(ConfigVersion version, boolean create) {}

    private final ClientRuntime runtime;
    private final Path directory;

    /** Only the latest change of each entry, so that a slow disk does not fill the memory. */
    private final Map<Entry, Change> pending = new ConcurrentHashMap<>();

    private final Set<Entry> failed = ConcurrentHashMap.newKeySet();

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

    /** Writes an entry's copy, or replaces it by a record of absence. */
    public void save(Entry key, ConfigVersion version) {
        schedule(key, new Change(version, true));
    }

    /** As {@link #save}, but only for an entry that has a copy. */
    public void update(Entry key, ConfigVersion version) {
        schedule(key, new Change(version, false));
    }

    /** Returns the entries whose copy could not be changed since the last call. */
    public List<Entry> takeFailed() {
        List<Entry> taken = List.copyOf(failed);
        taken.forEach(failed::remove);
        return taken;
    }

    /** Reads an entry's copy. The result completes on the loop; it is empty if the copy is missing or damaged. */
    public CompletableFuture<Optional<ConfigVersion>> load(Entry key) {
        CompletableFuture<Optional<ConfigVersion>> result = new CompletableFuture<>();
        runtime.files().execute(() -> {
            Optional<ConfigVersion> copy = Optional.ofNullable(read(key));
            runtime.loop().execute(() -> result.complete(copy));
        });
        return result;
    }

    private void schedule(Entry key, Change change) {
        pending.merge(key, change, (old, now) -> new Change(now.version, old.create || now.create));
        runtime.files().execute(() -> flush(key));
    }

    private void flush(Entry key) {
        Change change = pending.remove(key);
        if (change == null) {
            return;
        }
        Path file = file(key);
        if (!change.create && !Files.exists(file) && !Files.exists(absence(file))) {
            return;
        }
        Config config = change.version.config();
        try {
            if (config == null) {
                // First, so that a full disk does not keep a deleted text.
                Files.deleteIfExists(file);
                writeAbsence(file);
            } else {
                write(file, config, change.version.modifiedMillis());
                Files.deleteIfExists(absence(file));
            }
            failing = false;
        } catch (IOException e) {
            failed.add(key);
            if (!failing) {
                failing = true;
                log.warn("cannot update the disk copy: dataId={} file={} cause={}", key.dataId(), file, e.toString());
            }
        }
    }

    private void writeAbsence(Path file) throws IOException {
        createDirectory();
        if (absences++ % ABSENCES_KEPT == 0) {
            pruneAbsences();
        }
        Files.write(absence(file), new byte[0]);
    }

    private void pruneAbsences() throws IOException {
        Map<Path, Long> written = new HashMap<>();
        try (DirectoryStream<Path> records = Files.newDirectoryStream(directory, "*" + ABSENT)) {
            for (Path each : records) {
                // Unlike Files, this tolerates a file that another process has just deleted.
                written.put(each, each.toFile().lastModified());
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
        List<Map.Entry<Path, Long>> oldest = written.entrySet().stream()
                .sorted(Map.Entry.<Path, Long>comparingByValue().reversed())
                .skip(ABSENCES_KEPT)
                .toList();
        for (Map.Entry<Path, Long> each : oldest) {
            Files.deleteIfExists(each.getKey());
        }
    }

    private void createDirectory() throws IOException {
        Files.createDirectories(directory);
        OwnerOnly.restrict(directory, "rwx------");
    }

    private void write(Path file, Config config, long modifiedMillis) throws IOException {
        createDirectory();
        Path unfinished = Files.createTempFile(directory, null, ".unfinished");
        try {
            OwnerOnly.restrict(unfinished, "rw-------");
            String content = String.join(
                    "\n",
                    config.dataId(),
                    config.group(),
                    config.type(),
                    config.md5(),
                    Long.toString(modifiedMillis),
                    config.text());
            Files.writeString(unfinished, content, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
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

    /** Names may be too long for a file, or differ only in case, as may those of namespaces. */
    private Path file(Entry key) {
        return directory.resolve(ServiceFiles.digest(key.tenant() + "\n" + key.group() + "\n" + key.dataId()));
    }
}

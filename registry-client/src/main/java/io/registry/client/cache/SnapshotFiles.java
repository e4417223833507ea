package io.registry.client.cache;

import io.registry.api.model.Config;
import io.registry.api.model.ConfigSnapshot;
import io.registry.client.runtime.ClientRuntime;
import io.registry.proto.payload.ConfigRequest.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration snapshots of one application. Each set of entries has a file of its own, so versions and profiles
 * with other entries keep theirs. A file is only ever replaced whole, so processes need no lock, and the last one wins.
 *
 * <p><b>Threading</b>: for the client loop. Files are read and written on the I/O thread, in the order of the calls.
 */
public final class SnapshotFiles {

    private static final Logger log = LoggerFactory.getLogger(SnapshotFiles.class);

    /** Applications without a name share them. */
    private static final int KEPT = 16;

    private static final String SUFFIX = ".snapshot";

    private final ClientRuntime runtime;
    private final Path directory;
    private final String prefix;

    /** The latest snapshot for each file, until it is written. */
    private final Map<Path, Map<Entry, ConfigVersion>> pending = new ConcurrentHashMap<>();

    /** Suppresses repeated warnings until a write succeeds. Used on the I/O thread. */
    private boolean failing;

    public SnapshotFiles(ClientRuntime runtime, Path directory, String namespace, String application) {
        this.runtime = runtime;
        this.directory = directory;
        this.prefix = ServiceFiles.digest(namespace + "\n" + application) + "-";
    }

    public void save(Map<Entry, ConfigVersion> states) {
        pending.put(directory.resolve(prefix + StateFile.name(states.keySet()) + SUFFIX), states);
        retry();
    }

    /** Writes what is not written yet, as after a full disk, or on Windows while another process read the file. */
    public void retry() {
        if (!pending.isEmpty()) {
            runtime.files().execute(() -> pending.forEach(this::write));
        }
    }

    private void write(Path file, Map<Entry, ConfigVersion> states) {
        try {
            StateFile.write(file, states);
            pending.remove(file, states);
            ConfigFiles.prune(directory, prefix + "*" + SUFFIX, KEPT);
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                failing = true;
                log.warn("cannot update the snapshot: file={} cause={}", file, e.toString());
            }
        }
    }

    /** Reads those that are not damaged, the newest first. The result completes on the loop. */
    public CompletableFuture<List<ConfigSnapshot>> load() {
        CompletableFuture<List<ConfigSnapshot>> result = new CompletableFuture<>();
        runtime.files().execute(() -> {
            List<ConfigSnapshot> found = new ArrayList<>();
            for (Path file : ConfigFiles.newestFirst(directory, prefix + "*" + SUFFIX)) {
                try {
                    Map<String, Optional<Config>> entries = new HashMap<>();
                    StateFile.read(file)
                            .forEach((key, state) ->
                                    entries.put(key.group() + "/" + key.dataId(), Optional.ofNullable(state.config())));
                    found.add(new ConfigSnapshot(entries));
                } catch (IOException e) {
                    log.warn("skipping unreadable snapshot: file={} cause={}", file, e.toString());
                }
            }
            runtime.loop().execute(() -> result.complete(found));
        });
        return result;
    }
}

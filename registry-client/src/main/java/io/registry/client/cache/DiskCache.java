package io.registry.client.cache;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceInfo;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.server.ServerAddress;
import io.registry.proto.codec.KnownHosts;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.json.InstanceJson;
import io.registry.proto.json.ServiceInfoJson;
import io.registry.proto.payload.WireService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last view of each service in a file, so that a client can start without a server. Files are replaced
 * atomically. The modification time shows when the content was last confirmed: while connected, the client touches the
 * files of its subscriptions every minute. Files untouched for {@link #KEPT} are ignored, and later deleted.
 *
 * <p>Each registry has its own directory, named after its servers.
 *
 * <p><b>Threading</b>: for the client loop, except {@link #load}. Files are written on the I/O thread.
 */
public final class DiskCache {

    private static final Logger log = LoggerFactory.getLogger(DiskCache.class);

    /** The batching window for writes. The files are only needed at the next start. */
    private static final Duration GATHER = Duration.ofSeconds(5);

    /** An outage of one night. After that, other services may well have taken the addresses. */
    static final Duration KEPT = Duration.ofHours(12);

    /** The number of confirmations between cleanups: one day at one per minute. */
    private static final int CONFIRMED_BETWEEN = 24 * 60;

    private static final String REGISTRIES = "registries";
    private static final String UNFINISHED = ".unfinished";

    private final ClientRuntime runtime;
    private final Path ofNamespace;
    private final Path directory;

    /** Unwritten views. */
    private Map<ServiceKey, ServiceView> dirty = new LinkedHashMap<>();

    private boolean scheduled;
    private int confirmed;
    private volatile boolean failed;

    /**
     * Creates a cache.
     *
     * @param ofNamespace the namespace's directory, created on first write
     * @param endpoint the URL of a server list; empty if the servers are configured
     * @param servers the registry's servers, in any order
     */
    public DiskCache(ClientRuntime runtime, Path ofNamespace, String endpoint, List<ServerAddress> servers) {
        this.runtime = runtime;
        this.ofNamespace = ofNamespace;
        this.directory = ofNamespace.resolve(REGISTRIES).resolve(ServiceFiles.registry(endpoint, servers));
    }

    /** Schedules a view for writing. */
    public void save(ServiceView view) {
        dirty.put(view.info().service(), view);
        if (!scheduled) {
            scheduled = true;
            runtime.loop().after(GATHER, () -> {
                // Not in flush(): an early flush would let a second timer start beside this one.
                scheduled = false;
                flush();
            });
        }
    }

    /** Touches the files of views received from a server, and occasionally deletes old files. */
    public void confirm(Collection<ServiceView> views) {
        List<ServiceView> written = views.stream()
                .filter(ServiceView::fromServer)
                .filter(view -> !dirty.containsKey(view.info().service()))
                .toList();
        boolean tidy = confirmed++ % CONFIRMED_BETWEEN == 0;
        if (!scheduled) {
            // Retry failed writes.
            flush();
        }
        runtime.files().execute(() -> {
            FileTime now = FileTime.from(Instant.now());
            for (ServiceView view : written) {
                try {
                    Files.setLastModifiedTime(
                            directory.resolve(ServiceFiles.name(view.info().service())), now);
                } catch (NoSuchFileException e) {
                    runtime.loop().execute(() -> save(view));
                } catch (IOException e) {
                    failed(e);
                }
            }
            if (tidy) {
                deleteOld();
            }
        });
    }

    /** Starts writing all pending views. */
    public void flush() {
        Map<ServiceKey, ServiceView> now = dirty;
        if (!now.isEmpty()) {
            runtime.files().execute(() -> write(now));
            dirty = new LinkedHashMap<>();
        }
    }

    /** Reads the cache on the calling thread, skipping unreadable and expired files. */
    public List<WireService> load() {
        List<WireService> services = new ArrayList<>();
        Instant oldest = Instant.MAX;
        // Newest first, in case two files describe the same service.
        List<Map.Entry<Path, FileTime>> newestFirst = files(directory).entrySet().stream()
                .filter(each -> !each.getKey().toString().endsWith(UNFINISHED) && !isExpired(each.getValue()))
                .sorted(Map.Entry.<Path, FileTime>comparingByValue().reversed())
                .toList();
        for (Map.Entry<Path, FileTime> each : newestFirst) {
            Path file = each.getKey();
            try {
                services.add(ServerDecoder.httpService(Files.readAllBytes(file), KnownHosts.none()));
                oldest = each.getValue().toInstant();
            } catch (MalformedBodyException | IOException e) {
                log.warn("skipping unreadable cache file: file={} cause={}", file, e.getMessage());
            }
        }
        if (!services.isEmpty()) {
            log.info("read from the cache: directory={} services={} oldest={}", directory, services.size(), oldest);
        }
        return services;
    }

    private static boolean isExpired(FileTime confirmed) {
        return confirmed.toInstant().isBefore(Instant.now().minus(KEPT));
    }

    /** Deletes expired files, including those of other registries. */
    private void deleteOld() {
        for (Path each : entries(ofNamespace.resolve(REGISTRIES))) {
            files(each).forEach((file, time) -> {
                if (isExpired(time)) {
                    try {
                        Files.deleteIfExists(file);
                    } catch (IOException e) {
                        failed(e);
                    }
                }
            });
        }
    }

    /** Returns a directory's files with their modification times. */
    private Map<Path, FileTime> files(Path of) {
        Map<Path, FileTime> found = new LinkedHashMap<>();
        for (Path each : entries(of)) {
            try {
                BasicFileAttributes is = Files.readAttributes(each, BasicFileAttributes.class);
                if (is.isRegularFile()) {
                    found.put(each, is.lastModifiedTime());
                }
            } catch (NoSuchFileException e) {
                log.debug("cache file was deleted: file={}", each);
            } catch (IOException e) {
                failed(e);
            }
        }
        return found;
    }

    private List<Path> entries(Path of) {
        try (Stream<Path> all = Files.list(of)) {
            return all.toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (IOException | UncheckedIOException e) {
            failed(e);
            return List.of();
        }
    }

    private void write(Map<ServiceKey, ServiceView> views) {
        views.forEach((service, view) -> {
            String name = ServiceFiles.name(service);
            try {
                Files.createDirectories(directory);
                Path unfinished =
                        directory.resolve(name + "." + ProcessHandle.current().pid() + UNFINISHED);
                Files.write(unfinished, encoded(view.info()));
                Files.move(
                        unfinished,
                        directory.resolve(name),
                        StandardCopyOption.ATOMIC_MOVE,
                        StandardCopyOption.REPLACE_EXISTING);
            } catch (IOException e) {
                failed(e);
                // Retry with the next flush, within a minute. The stale file is not touched meanwhile.
                runtime.loop().execute(() -> dirty.putIfAbsent(service, view));
            }
        });
    }

    static byte[] encoded(ServiceInfo info) {
        List<byte[]> hosts = new ArrayList<>(info.instances().size());
        for (Instance instance : info.instances()) {
            hosts.add(InstanceJson.encode(instance, info.service()));
        }
        byte[] head = ServiceInfoJson.head(
                info.service().groupedName(), info.service().group(), "", 10_000);
        byte[] joined = ServiceInfoJson.joinHosts(hosts);
        byte[] tail = ServiceInfoJson.tail(info.referenceMillis(), info.allHealthyByThreshold());
        byte[] all = new byte[head.length + joined.length + tail.length];
        System.arraycopy(head, 0, all, 0, head.length);
        System.arraycopy(joined, 0, all, head.length, joined.length);
        System.arraycopy(tail, 0, all, head.length + joined.length, tail.length);
        return all;
    }

    private void failed(Exception e) {
        if (!failed) {
            failed = true;
            log.warn("disk cache failed: directory={} cause={}", directory, e.toString());
        }
    }
}

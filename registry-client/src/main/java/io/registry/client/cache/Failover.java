package io.registry.client.cache;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.text.SavedText;
import io.registry.client.runtime.ClientRuntime;
import io.registry.proto.codec.KnownHosts;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.payload.WireService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an operator override services with local files in the disk cache's format. They apply while the file {@value
 * #SWITCH} in the same directory contains {@code 1}.
 *
 * <p><b>Threading</b>: any thread may read. The directory is polled on the I/O thread.
 */
public final class Failover {

    /** The same file name as in nacos-client. */
    static final String SWITCH = "00-00---000-VIPSRV_FAILOVER_SWITCH-000---00-00";

    private static final Logger log = LoggerFactory.getLogger(Failover.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final ClientRuntime runtime;
    private final Path directory;
    private final String namespace;
    private volatile Map<ServiceKey, List<Instance>> services = Map.of();
    private volatile boolean on;
    private volatile boolean closed;

    public Failover(ClientRuntime runtime, Path directory, String namespace) {
        this.runtime = runtime;
        this.directory = directory;
        this.namespace = namespace;
    }

    /** Polls the directory until {@link #close}. */
    public void start() {
        if (!closed) {
            runtime.loop().after(INTERVAL, this::start);
            runtime.files().execute(this::reload);
        }
    }

    public void close() {
        closed = true;
    }

    /** Returns the override for a service, or null. */
    public @Nullable List<Instance> instances(ServiceKey service) {
        return on ? services.get(service) : null;
    }

    /** Returns all overrides. */
    public Map<ServiceKey, List<Instance>> all() {
        return on ? services : Map.of();
    }

    private void reload() {
        boolean now = isOn();
        if (now) {
            services = read();
        }
        if (now != on) {
            log.warn("failover {}: directory={} services={}", now ? "on" : "off", directory, services.size());
            on = now;
        }
        if (!now) {
            services = Map.of();
        }
    }

    private boolean isOn() {
        try {
            return Files.isRegularFile(directory.resolve(SWITCH))
                    && SavedText.plain(Files.readAllBytes(directory.resolve(SWITCH)))
                            .strip()
                            .equals("1");
        } catch (IOException e) {
            return on;
        }
    }

    private Map<ServiceKey, List<Instance>> read() {
        Map<ServiceKey, List<Instance>> read = new HashMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.endsWith(SWITCH)) {
                    continue;
                }
                try {
                    byte[] json = SavedText.of(Files.readAllBytes(file)).getBytes(StandardCharsets.UTF_8);
                    WireService service = ServerDecoder.httpService(json, KnownHosts.none());
                    read.put(
                            new ServiceKey(namespace, service.group(), service.name()),
                            service.hosts().instances());
                } catch (MalformedBodyException | IOException e) {
                    log.warn("skipping unreadable failover file: file={} cause={}", file, e.getMessage());
                }
            }
        } catch (IOException e) {
            log.warn("failover directory cannot be read: directory={} cause={}", directory, e.toString());
            return services;
        }
        // Callers recognize an unchanged list by its identity.
        services.forEach((service, known) -> read.replace(service, known, known));
        return read;
    }
}

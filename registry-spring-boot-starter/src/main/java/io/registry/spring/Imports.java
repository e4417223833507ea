package io.registry.spring;

import io.registry.api.ConfigService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Config;
import io.registry.client.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The entries that an application imports, and the client that reads them. Each is read once, so a refresh by Spring
 * Cloud needs no registry and never sees a text that was rejected.
 *
 * <p><b>Threading</b>: the starting thread, and then one refresh at a time, add entries. Any thread may close.
 */
final class Imports implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Imports.class);

    private static final String DISABLED = "no registry, since registry.client.enabled is false";
    private static final Duration READ_AGAIN = Duration.ofMillis(200);

    private final EntryParser parser;
    private final Duration timeout;
    private final String source;
    /** Null if the client is disabled; all entries are empty then. */
    private final @Nullable ConfigService service;

    private final Map<String, ImportedEntry> entries = new ConcurrentHashMap<>();
    /** Spring drops what is logged while it imports, so these lines wait. */
    private final Queue<Runnable> unlogged = new ConcurrentLinkedQueue<>();

    private volatile Consumer<ImportedEntry> onEntry = entry -> {};

    Imports(Binder settings, EntryParser parser) {
        Optional<ClientSettings> client = ClientSettings.bind(settings);
        this.parser = parser;
        this.timeout = settings.bindOrCreate(ImportProperties.PREFIX, ImportProperties.class)
                .timeout();
        this.source = client.map(Imports::source).orElse(DISABLED);
        this.service = client.map(enabled -> ConfigFactory.createConfigService(enabled.properties()))
                .orElse(null);
    }

    private static String source(ClientSettings client) {
        return "namespace " + client.namespace() + " at " + client.servers();
    }

    /** Says where the entries come from. */
    String source() {
        return source;
    }

    boolean isEnabled() {
        return service != null;
    }

    ConfigService service() {
        return Objects.requireNonNull(service, DISABLED);
    }

    EntryParser parser() {
        return parser;
    }

    /** Returns the entry of a location, which the first call reads. */
    ImportedEntry entry(ImportLocation location) {
        ImportedEntry known = entries.get(location.name());
        if (known != null) {
            known.namedBy(location);
            return known;
        }
        ImportedEntry entry = new ImportedEntry(location, isEnabled() ? read(location) : EntryText.ABSENT);
        entry.namedBy(location);
        // A later refresh must ask again for a required entry that is absent now.
        if (location.optional() || !entry.text().isAbsent() || !isEnabled()) {
            entries.put(location.name(), entry);
            onEntry.accept(entry);
        }
        return entry;
    }

    /** Passes on each entry, and those that a refresh adds later. */
    void forEachEntry(Consumer<ImportedEntry> consumer) {
        onEntry = consumer;
        entries.values().forEach(consumer);
    }

    private EntryText read(ImportLocation location) {
        Optional<Config> current = current(location);
        if (current.isPresent() && current.get().fromDisk()) {
            unlogged.add(() -> log.warn("no server has answered, using the disk copy: {}", location.name()));
            // The newest copy may be well-formed, and still be one that the application could not bind.
            Optional<EntryText> good = lastGood(location).filter(text -> !text.isAbsent());
            if (good.isPresent()) {
                return good.get();
            }
        }
        try {
            return parser.parse(location, current);
        } catch (MalformedEntryException e) {
            unlogged.add(() -> log.error("starting with the last good text: {}", e.getMessage()));
            return lastGood(location)
                    .filter(text -> location.optional() || !text.isAbsent())
                    .orElseThrow(() -> e);
        }
    }

    /** Without a disk copy it is worth waiting: the registry may be starting too, or this machine may be busy. */
    private Optional<Config> current(ImportLocation location) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return service().getConfig(location.dataId(), location.group());
            } catch (RegistryException e) {
                if (!e.isRetryable()
                        || System.nanoTime() - deadline >= 0
                        || Thread.currentThread().isInterrupted()) {
                    throw new IllegalStateException(
                            "cannot import " + location.name() + " from " + source + ": " + e.getMessage(), e);
                }
                LockSupport.parkNanos(READ_AGAIN.toNanos());
            }
        }
    }

    /** Another application may have marked a text as good that this one cannot parse. */
    private Optional<EntryText> lastGood(ImportLocation location) {
        try {
            return Optional.of(parser.parse(location, service().getLastGood(location.dataId(), location.group())));
        } catch (RegistryException | MalformedEntryException e) {
            unlogged.add(() -> log.debug("no good copy: {}", e.getMessage()));
            return Optional.empty();
        }
    }

    /** Logs what has happened while reading. */
    void log() {
        for (Runnable line = unlogged.poll(); line != null; line = unlogged.poll()) {
            line.run();
        }
    }

    /** Fails if settings that Spring read after the imports name another registry, as those of a profile may. */
    void checkSource(Environment environment) {
        String settled = ClientSettings.bind(Binder.get(environment))
                .map(Imports::source)
                .orElse(source);
        if (!settled.equals(source)) {
            throw new IllegalStateException("registry.client: " + settled + ", but spring.config.import has used "
                    + source + " (expected: the import in the same document as these settings, or these settings"
                    + " in environment variables or arguments)");
        }
    }

    @Override
    public void close() {
        if (service != null) {
            service.close();
        }
    }
}

package io.registry.spring.internal.config;

import io.registry.api.ClientStatus;
import io.registry.api.ConfigService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Config;
import io.registry.client.ConfigFactory;
import io.registry.spring.internal.ImportLocation;
import io.registry.spring.internal.MalformedEntryException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The entries that an application imports, and the client that reads them. Each is read once, so a refresh by Spring
 * Cloud needs no registry and never sees a text that was rejected.
 *
 * <p>If a start cannot use the registry's state of one entry, it takes the {@link GoodCopies} of all, since any of the
 * others may have changed in the same commit. That includes those which Spring has loaded already: see {@link #settle}.
 *
 * <p><b>Threading</b>: the starting thread, and then one refresh at a time, add entries. Any thread may close.
 */
public final class Imports implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Imports.class);

    private static final String DISABLED = "no registry, since registry.client.enabled is false";
    private static final Duration READ_AGAIN = Duration.ofMillis(200);
    /** How often a start looks for changes, which a steady writer would never let end. */
    private static final int PASSES_MAX = 10;
    /** The client's properties that decide whom it talks to, how safely, and as whom. */
    private static final Pattern DECISIVE =
            Pattern.compile("(?i)server|endpoint|contextPath|port-?offset|namespace|username|password|tls");
    /** Those that have no effect on imports. */
    private static final Pattern IRRELEVANT = Pattern.compile("naming.*|project\\.name");

    /** The client that some settings ask for. {@code source} says where it reads. */
    public record Client(String source, Properties properties) {}

    private final Function<Binder, Optional<Client>> clients;
    private final EntryParser parser;
    private final Duration timeout;
    private final String source;
    private final Properties properties;
    /** Null if the client is disabled; all entries are empty then. */
    private final @Nullable ConfigService service;

    private final Map<String, ImportedEntry> entries = new ConcurrentHashMap<>();
    /** Spring drops what is logged while it imports, so these lines wait. */
    private final Queue<Runnable> unlogged = new ConcurrentLinkedQueue<>();

    /** Whether reads no longer wait for a registry: one has done so in vain, or the start is over. */
    private volatile boolean impatient;

    private volatile boolean started;

    /** Null if the client is disabled. */
    private final @Nullable GoodCopies copies;
    /** The optional entries that a server has denied, for which no copy stands in. */
    private final Set<String> denied = ConcurrentHashMap.newKeySet();
    /** Why the start uses the good copies; null if it does not. */
    private volatile @Nullable String fallback;
    /** Whether a good copy has replaced a later state. */
    private volatile boolean wentBack;

    /**
     * Creates imports that have read nothing.
     *
     * @param clients reads the settings; it returns nothing to import nothing
     */
    public Imports(Function<Binder, Optional<Client>> clients, Binder settings, EntryParser parser) {
        Optional<Client> client = clients.apply(settings);
        this.clients = clients;
        this.parser = parser;
        this.timeout = settings.bindOrCreate(ImportProperties.PREFIX, ImportProperties.class)
                .timeout();
        this.source = client.map(Client::source).orElse(DISABLED);
        this.properties = client.map(Client::properties).orElseGet(Properties::new);
        this.service = client.isPresent() ? ConfigFactory.createConfigService(properties) : null;
        this.copies = service == null ? null : new GoodCopies(service, parser);
    }

    /** Says where the entries come from. */
    public String source() {
        return source;
    }

    public boolean isEnabled() {
        return service != null;
    }

    ConfigService service() {
        return Objects.requireNonNull(service, DISABLED);
    }

    GoodCopies copies() {
        return Objects.requireNonNull(copies, DISABLED);
    }

    public EntryParser parser() {
        return parser;
    }

    /**
     * Returns the entry of a location, which the first call reads.
     *
     * @param dispensable whether the application may start without an entry that cannot be read
     */
    public ImportedEntry entry(ImportLocation location, boolean dispensable) {
        ImportedEntry entry = entries.get(location.name());
        if (entry == null) {
            entry = new ImportedEntry(location, isEnabled() ? read(location, dispensable) : EntryText.ABSENT);
            entries.put(location.name(), entry);
        }
        entry.namedBy(location);
        return entry;
    }

    /** Returns all entries that were read, also for a change that was then held back. */
    List<ImportedEntry> entries() {
        return List.copyOf(entries.values());
    }

    void forget(ImportedEntry entry) {
        entries.remove(entry.location().name());
    }

    /**
     * From now on, an entry that cannot be read holds back the change that imports it.
     *
     * @return whether the application has started from a snapshot
     */
    boolean started() {
        boolean fromSnapshot = fallback != null && copies().hasSnapshot();
        fallback = null;
        started = true;
        impatient = true;
        return fromSnapshot;
    }

    private EntryText read(ImportLocation location, boolean dispensable) {
        copies().add(location);
        Optional<Config> current;
        try {
            current = current(location);
        } catch (RegistryException e) {
            Optional<EntryText> good = e.isRetryable() ? goodCopy(location) : Optional.empty();
            if (good.isPresent()) {
                fallback = e.getMessage();
                unlogged.add(() -> log.warn("using the last good text: {}", e.getMessage()));
                return good.get();
            }
            if (!dispensable || (started && e.isRetryable())) {
                throw unreadable(location, e.getMessage(), e);
            }
            denied.add(location.name());
            unlogged.add(() -> log.warn("going on without the optional {}: {}", location.name(), e.getMessage()));
            return EntryText.ABSENT;
        }
        // An absence does not say where it comes from.
        if (current.map(Config::fromDisk).orElseGet(() -> !isConnected())) {
            if (started) {
                throw unreadable(location, "no server has answered", null);
            }
            fallback = "no server has answered for " + location.name();
            current.ifPresent(copy -> unlogged.add(() -> logDiskCopy(location)));
        }
        Optional<EntryText> good = fallback == null ? Optional.empty() : goodCopy(location);
        try {
            EntryText text = good.orElseGet(() -> parser.parse(location, current));
            wentBack |= !text.is(current.orElse(null));
            return text;
        } catch (MalformedEntryException e) {
            EntryText text = goodCopy(location).orElseThrow(() -> e);
            fallback = e.getMessage();
            wentBack = true;
            unlogged.add(() -> log.error("starting with the last good text: {}", e.getMessage()));
            return text;
        }
    }

    private Optional<EntryText> goodCopy(ImportLocation location) {
        return started ? Optional.empty() : copies().find(location, !location.optional());
    }

    private boolean isConnected() {
        return service().status().state() == ClientStatus.State.CONNECTED;
    }

    private IllegalStateException unreadable(ImportLocation location, @Nullable String why, @Nullable Exception cause) {
        return new IllegalStateException("cannot import " + location.name() + " from " + source + ": " + why, cause);
    }

    /** The client logs the error of a server that refuses the read, but Spring has dropped that line the first time. */
    private void logDiskCopy(ImportLocation location) {
        log.warn("no server has answered, using the disk copy: {}", location.name());
        try {
            if (isConnected()) {
                service().getConfig(location.dataId(), location.group());
            }
        } catch (RegistryException e) {
            log.warn("cannot read {}: {}", location.name(), e.getMessage());
        }
    }

    /** Without a disk copy it is worth waiting: the registry may be starting too, or this machine may be busy. */
    private Optional<Config> current(ImportLocation location) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return service().getConfig(location.dataId(), location.group());
            } catch (RegistryException e) {
                if (e.isRetryable() && System.nanoTime() - deadline >= 0) {
                    impatient = true;
                }
                if (!e.isRetryable()
                        || impatient
                        || goodCopy(location).isPresent()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(READ_AGAIN.toNanos());
            }
        }
    }

    /**
     * Keeps the beans from being created with half of a change set. Fails if the good copies cannot be used whole.
     *
     * @param change gives the application other texts, or returns why it cannot
     */
    void settle(Function<Map<ImportedEntry, EntryText>, Optional<?>> change, Predicate<ImportedEntry> isImported) {
        Map<ImportedEntry, EntryText> later = changedMeanwhile();
        if (!later.isEmpty()) {
            change.apply(later)
                    .ifPresent(failure -> log.debug("starting with the texts as they were first read: {}", failure));
        }
        if (fallback == null) {
            return;
        }
        Map<ImportedEntry, EntryText> earlier = unlikeCopies(isImported);
        if (!earlier.isEmpty()) {
            wentBack = true;
            Optional<?> failure = change.apply(earlier);
            log();
            if (failure.isPresent() || !unlikeCopies(isImported).isEmpty()) {
                throw inPart("the application cannot go back to the good copies of " + earlier.keySet());
            }
        }
        List<ImportedEntry> uncopied = entries().stream()
                .filter(entry -> isImported.test(entry) && !entry.text().isAbsent())
                .filter(entry -> !copies().isInSnapshot(entry))
                .toList();
        if (wentBack && copies().hasSnapshot() && !uncopied.isEmpty()) {
            throw inPart("the application has never run with " + uncopied);
        }
    }

    /** Returns the good copies of the entries that have another text. */
    private Map<ImportedEntry, EntryText> unlikeCopies(Predicate<ImportedEntry> isImported) {
        Map<ImportedEntry, EntryText> unlike = new HashMap<>();
        for (ImportedEntry entry : entries()) {
            if (isImported.test(entry) && !denied.contains(entry.location().name())) {
                copies().find(entry.location(), entry.state().required())
                        .filter(good -> !good.isSameAs(entry.text()))
                        .ifPresent(good -> unlike.put(entry, good));
            }
        }
        return unlike;
    }

    private IllegalStateException inPart(String obstacle) {
        return new IllegalStateException(fallback + "; " + obstacle
                + ", so it might start with a part of a change set (expected: all entries readable and well-formed)");
    }

    /**
     * Returns the texts that have changed since they were read, if they belong to one state of the registry. Entries are
     * read one by one, so a change set may have fallen between two of them. None has if a further pass finds no change.
     */
    private Map<ImportedEntry, EntryText> changedMeanwhile() {
        Map<ImportedEntry, EntryText> changed = new HashMap<>();
        if (entries.size() < 2 || impatient || fallback != null) {
            return changed;
        }
        try {
            for (int pass = 0; pass < PASSES_MAX; pass++) {
                boolean same = true;
                for (ImportedEntry entry : entries()) {
                    same &= readAgain(entry, changed);
                }
                if (same) {
                    return changed;
                }
            }
        } catch (RegistryException | MalformedEntryException e) {
            log.debug("starting with the texts as they were first read: {}", e.getMessage());
        }
        return Map.of();
    }

    /** Returns whether an entry is as it was last read. One that may not be read stays as it is. */
    private boolean readAgain(ImportedEntry entry, Map<ImportedEntry, EntryText> changed) {
        Optional<Config> now;
        try {
            now = service()
                    .getConfig(entry.location().dataId(), entry.location().group());
        } catch (RegistryException e) {
            if (e.isRetryable()) {
                throw e;
            }
            return true;
        }
        if (changed.getOrDefault(entry, entry.text()).is(now.orElse(null))) {
            return true;
        }
        changed.put(entry, parser.parse(entry.location(), now));
        return false;
    }

    /** Logs what has happened while reading. */
    void log() {
        for (Runnable line = unlogged.poll(); line != null; line = unlogged.poll()) {
            line.run();
        }
    }

    /** Ends the imports of Spring Cloud's bootstrap file, once they are read. */
    public void endUnfollowed() {
        log();
        if (isEnabled() && fallback != null && !unlikeCopies(any -> true).isEmpty()) {
            throw inPart("Spring Cloud's bootstrap file has imported other entries already");
        }
        log.warn(
                "changes of {} arrive only with /actuator/refresh, since Spring Cloud's bootstrap file imports them"
                        + " (expected: spring.config.import in application.properties or application.yaml)",
                entries.keySet());
        close();
    }

    /** Fails if the final settings ask for another connection than the one that the entries came over. */
    void checkSettings(Environment environment) {
        Optional<Client> client = clients.apply(Binder.get(environment));
        String settled = client.map(Client::source).orElse(DISABLED);
        if (!settled.equals(source)) {
            throw tooLate(settled + ", but spring.config.import has used " + source);
        }
        Properties wanted = client.map(Client::properties).orElseGet(Properties::new);
        List<String> differing = Stream.of(wanted, properties)
                .flatMap(each -> each.stringPropertyNames().stream())
                .filter(name -> !Objects.equals(wanted.get(name), properties.get(name)))
                .filter(IRRELEVANT.asMatchPredicate().negate())
                .distinct()
                .sorted()
                .toList();
        if (differing.stream().anyMatch(DECISIVE.asPredicate())) {
            throw tooLate("other values of " + differing + " than spring.config.import has used");
        }
        if (!differing.isEmpty()) {
            log.warn("ignoring client settings for imports, since they were set after the import: {}", differing);
        }
    }

    private static IllegalStateException tooLate(String found) {
        return new IllegalStateException("registry.client: " + found + " (expected: these settings in local files,"
                + " system properties, environment variables or arguments; an imported entry, a profile that it"
                + " activates and @DynamicPropertySource come too late)");
    }

    @Override
    public void close() {
        if (service != null) {
            service.close();
        }
    }
}

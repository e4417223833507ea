package io.registry.client;

import io.registry.api.ClientFigures;
import io.registry.api.ClientStatus;
import io.registry.api.ConfigService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.ConfigListener;
import io.registry.api.listen.ConfigOutcome;
import io.registry.api.model.Config;
import io.registry.api.model.ConfigSnapshot;
import io.registry.client.cache.ConfigVersion;
import io.registry.client.config.ConfigWrites;
import io.registry.client.runtime.Outcome;
import io.registry.proto.payload.ConfigRequest.Entry;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Validates each configuration call and turns it into a task for the loop.
 *
 * <p><b>Threading</b>: any thread.
 */
final class DefaultConfigService implements ConfigService {

    /** How long a close waits for running calls. */
    private static final Duration LEAVE_MAX = Duration.ofMillis(500);

    /** How long a read waits for the disk copy after it has given up on the servers. */
    private static final Duration DISK_MAX = Duration.ofSeconds(5);

    private final ClientOptions options;
    private final SharedCores cores;
    private final ClientCore core;
    private final Calls calls;

    /** The unanswered writes. Used on the loop. */
    private final Set<CompletableFuture<?>> writes = new HashSet<>();

    DefaultConfigService(ClientOptions options, SharedCores cores) {
        if (options.transport() != Transport.GRPC) {
            throw ClientOptions.invalid("transport", "http", "grpc, since configuration is not supported over HTTP");
        }
        this.options = options;
        this.cores = cores;
        this.core = cores.acquire(options);
        this.calls = new Calls(core, "configuration service");
    }

    @Override
    public Optional<Config> getConfig(String dataId, String group) {
        Entry key = key(dataId, group);
        Duration max = core.callMax().plus(DISK_MAX);
        return calls.await(calls.start(() -> core.configs().read(key, core.callMax()), max), max);
    }

    @Override
    public void markGood(Config config) {
        Entry key = key(config.dataId(), config.group());
        ConfigVersion version = unaltered(config);
        calls.await(calls.start(() -> {
            core.configs().markGood(key, version);
            return CompletableFuture.completedFuture(null);
        }));
    }

    private static ConfigVersion unaltered(Config config) {
        if (!ConfigVersion.md5(config.text()).equals(config.md5())
                || config.type().contains("\n")) {
            throw ClientOptions.invalid("config", "an altered one", "an entry as it was read");
        }
        return new ConfigVersion(config, 0);
    }

    @Override
    public void saveSnapshot(ConfigSnapshot snapshot) {
        Map<Entry, ConfigVersion> states = new HashMap<>();
        snapshot.entries().forEach((name, state) -> {
            String[] parts = name.split("/", 2);
            if (parts.length != 2) {
                throw ClientOptions.invalid("snapshot", name, "names such as GROUP/dataId");
            }
            states.put(
                    key(parts[1], parts[0]),
                    state.map(DefaultConfigService::unaltered).orElse(ConfigVersion.ABSENT));
        });
        calls.await(calls.start(() -> {
            core.snapshots().save(states);
            return CompletableFuture.completedFuture(null);
        }));
    }

    @Override
    public List<ConfigSnapshot> loadSnapshots() {
        return calls.await(calls.start(() -> core.snapshots().load(), DISK_MAX), DISK_MAX);
    }

    @Override
    public Optional<Config> getLastGood(String dataId, String group) {
        Entry key = key(dataId, group);
        return calls.await(calls.start(() -> core.configs().lastGood(key), DISK_MAX), DISK_MAX);
    }

    @Override
    public void publishConfig(String dataId, String group, String text, String type) {
        publish(key(dataId, group), text, type, ConfigWrites.ANY);
    }

    @Override
    public boolean createConfig(String dataId, String group, String text, String type) {
        return publish(key(dataId, group), text, type, ConfigWrites.ABSENT);
    }

    @Override
    public boolean replaceConfig(Config expected, String text) {
        Entry key = key(expected.dataId(), expected.group());
        if (expected.md5().isBlank()) {
            throw ClientOptions.invalid("md5", "blank", "that of the text to replace");
        }
        RequestValidator.configText(text, expected.type(), options.maxMessageBytes());
        ConfigWrites.Shown before = shown(key);
        if (!before.exists()) {
            return false;
        }
        if (publish(key, text, expected.type(), expected.md5())) {
            return true;
        }
        // The expected text was shown all along, so it is not the plain one. A caller that tries again would never end.
        if (before.exactOn() != null && before.md5().equals(expected.md5()) && before.equals(shown(key))) {
            throw new RegistryException(
                    ErrorCode.ILLEGAL_STATE,
                    "cannot replace configuration " + key.group() + "/" + key.dataId()
                            + ": this client reads a gray release (expected: a client that reads the base text)");
        }
        return false;
    }

    private ConfigWrites.Shown shown(Entry key) {
        return calls.await(calls.start(() -> core.configWrites().shown(key)));
    }

    private boolean publish(Entry key, String text, String type, String replaces) {
        RequestValidator.configText(text, type, options.maxMessageBytes());
        // Hashed here, so that a long text does not hold up the loop.
        Config config = new Config(key.dataId(), key.group(), text, type, ConfigVersion.md5(text), false);
        return write(() -> core.configWrites().publish(key, config, replaces));
    }

    @Override
    public void removeConfig(String dataId, String group) {
        Entry key = key(dataId, group);
        write(() -> core.configWrites().remove(key));
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private <T> T write(Supplier<CompletableFuture<T>> task) {
        return calls.await(calls.start(() -> {
            CompletableFuture<T> write = task.get();
            writes.add(write);
            Outcome.of(write, (result, failure) -> writes.remove(write));
            return write;
        }));
    }

    @Override
    public void subscribe(String dataId, String group, ConfigListener listener) {
        calls.await(addListener(key(dataId, group), listener));
    }

    @Override
    public CompletionStage<Void> subscribeAsync(String dataId, String group, ConfigListener listener) {
        return calls.stage(() -> addListener(key(dataId, group), listener));
    }

    private CompletableFuture<Void> addListener(Entry key, ConfigListener listener) {
        Executor executor = listener.executor();
        Runnable after = listener.afterChanges();
        boolean fromDisk = listener.acceptsDiskCopy();
        return calls.start(
                () -> core.configs().subscribe(this, key, listener, executor, after, fromDisk, core.callMax()));
    }

    @Override
    public void unsubscribe(String dataId, String group, ConfigListener listener) {
        Entry key = key(dataId, group);
        calls.await(calls.start(() -> {
            core.configs().unsubscribe(this, key, listener);
            return CompletableFuture.completedFuture(null);
        }));
    }

    @Override
    public void reportOutcome(String dataId, String group, Optional<Config> state, ConfigOutcome outcome) {
        Entry key = key(dataId, group);
        String md5 = state.map(Config::md5).orElse("");
        Objects.requireNonNull(outcome.state(), "state of the outcome");
        core.loop().execute(() -> core.configs().report(this, key, md5, outcome));
    }

    @Override
    public ClientStatus status() {
        return calls.isClosed()
                ? new ClientStatus(ClientStatus.State.CLOSED, "", 0, 0, 0, 0, Map.of())
                : core.configs().status(this);
    }

    @Override
    public ClientFigures figures() {
        return core.figures();
    }

    @Override
    public void close() {
        if (calls.close(this::leave, LEAVE_MAX)) {
            // Another service may keep the core alive, which would send the writes that wait for a connection.
            core.loop().execute(() -> List.copyOf(writes).forEach(write -> write.cancel(false)));
            cores.release(options);
        }
    }

    private CompletableFuture<Void> leave() {
        core.configs().unsubscribeAll(this);
        return CompletableFuture.completedFuture(null);
    }

    private Entry key(String dataId, String group) {
        return RequestValidator.configKey(options.namespace(), dataId, group);
    }
}

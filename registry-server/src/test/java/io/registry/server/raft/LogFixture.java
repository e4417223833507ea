package io.registry.server.raft;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.NodeId;
import io.registry.server.core.ManualTime;
import io.registry.server.core.event.Failures;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.settings.HeapShares;
import io.registry.server.storage.LogMark;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SteadyWriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A log of one member over a directory, with a loop and threads of its own. */
final class LogFixture implements AutoCloseable {

    static final ServiceKey SERVICE = new ServiceKey("public", "DEFAULT_GROUP", "orders");

    /** A member that stands alone. */
    static final ClusterMember NODE = new ClusterMember(new NodeId("node-1"), "127.0.0.1:8848", "127.0.0.1:9849", "");

    final PersistentStore store = new PersistentStore();
    final List<PersistentChange> changes = new CopyOnWriteArrayList<>();
    final List<String> unusable = new CopyOnWriteArrayList<>();
    final AtomicLong skippedNanos = new AtomicLong();
    final RaftLog log;
    CompletableFuture<@Nullable Void> started = new CompletableFuture<>();

    private final ScheduledExecutorService loopThread = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService blocking = Executors.newSingleThreadExecutor();
    private final ExecutorService peers = Executors.newCachedThreadPool();

    private LogFixture(RaftConfig config, LogMark mark, Consumer<PersistentChange> first) throws IOException {
        RegistryLoop loop = new RegistryLoop(loopThread, 100_000);
        log = new RaftLog(
                config,
                new HeapShares(Runtime.getRuntime().maxMemory()).largeProposals(),
                new HeldBack("here", new ManualTime()),
                mark,
                loop,
                () -> System.nanoTime() + skippedNanos.get(),
                store,
                first.andThen(changes::add),
                blocking,
                peers,
                GroupFixture.HOSTS,
                peers,
                unusable::add,
                syncNanos -> {});
    }

    /** Begins like that of a new directory, or of one that an older version has written. */
    static final class Mark implements LogMark {

        private volatile OptionalLong reached = OptionalLong.empty();

        /** The address of the original; empty unless the directory was found to be a clone. */
        volatile String cloneOf = "";

        @Override
        public OptionalLong reached() {
            return reached;
        }

        @Override
        public void reach(long index) {
            reached = OptionalLong.of(index);
        }

        @Override
        public void markAsClone(String original) {
            cloneOf = original;
        }
    }

    static RaftConfig config(Path directory) {
        return new RaftConfig(directory, "test", NODE, 0, 20_000, null);
    }

    /** Begins to open a log; {@link #started} completes when it is loaded. */
    static LogFixture launch(RaftConfig config) throws IOException {
        return launch(config, new Mark());
    }

    /** As {@link #launch(RaftConfig)}, for a node that remembers how far its log had reached. */
    static LogFixture launch(RaftConfig config, LogMark mark) throws IOException {
        LogFixture fixture = new LogFixture(config, mark, change -> {});
        fixture.started = fixture.log.start();
        return fixture;
    }

    /** Begins to open a log whose thread for files stays busy until the fixture is closed. */
    static LogFixture launchStalled(RaftConfig config) throws IOException {
        LogFixture fixture = new LogFixture(config, new Mark(), change -> {});
        var unused = fixture.blocking.submit(() -> new CompletableFuture<>().get());
        fixture.started = fixture.log.start();
        return fixture;
    }

    /** Opens a log and waits until it is loaded. */
    static LogFixture open(RaftConfig config) {
        return open(config, change -> {});
    }

    /** As {@link #open(RaftConfig)}; {@code first} is notified of each change before it is stored here. */
    static LogFixture open(RaftConfig config, Consumer<PersistentChange> first) {
        LogFixture fixture;
        try {
            fixture = new LogFixture(config, new Mark(), first);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            fixture.log.start().orTimeout(60, TimeUnit.SECONDS).join();
            return fixture;
        } catch (RuntimeException e) {
            fixture.close();
            throw e;
        }
    }

    static LogFixture open(Path directory) {
        return open(config(directory));
    }

    /** Proposes a command and waits for the answer. */
    CommandResult propose(PersistentCommand command) {
        return log.propose(command)
                .toCompletableFuture()
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    /** Puts bytes into the log that are no command of this server. */
    void submitRaw(byte[] entry) throws IOException {
        var unused = log.member().submit(entry);
    }

    /** Registers instances on the given ports, many at once. */
    void register(int firstPort, int count) throws InterruptedException {
        Semaphore inFlight = new Semaphore(64);
        CompletableFuture<?>[] answers = new CompletableFuture<?>[count];
        for (int i = 0; i < count; i++) {
            inFlight.acquire();
            answers[i] = log.propose(put(firstPort + i))
                    .whenComplete((answer, failure) -> inFlight.release())
                    .toCompletableFuture();
        }
        CompletableFuture.allOf(answers).orTimeout(60, TimeUnit.SECONDS).join();
    }

    static PersistentCommand put(int port) {
        Instance instance = Instance.builder("10.0.0.1", port).ephemeral(false).build();
        return new NamingCommand.PutInstance(SERVICE, instance);
    }

    /** Returns a command that sets a configuration text of so many bytes, different for each version. */
    static PersistentCommand text(String dataId, int bytes, int version) {
        return new ConfigCommand.PutConfig(
                new ConfigKey("", "g", dataId),
                new ConfigEntry("x".repeat(bytes), "md5-" + version, "text", "", "", 0, 0, version),
                Precondition.ANY);
    }

    /** Returns the size of all files below a directory, of which some may vanish meanwhile. */
    static long bytes(Path directory) {
        File[] children = directory.toFile().listFiles();
        return children == null
                ? directory.toFile().length()
                : Stream.of(children).mapToLong(child -> bytes(child.toPath())).sum();
    }

    /** Proposes a command; returns false if it was refused or its outcome is unknown. */
    boolean accepts(PersistentCommand command) {
        try {
            propose(command);
            return true;
        } catch (RegistryException | CompletionException e) {
            if (Failures.cause(e) instanceof RegistryException) {
                return false;
            }
            throw e;
        }
    }

    /** Proposes an idempotent command until it is acknowledged. */
    void insist(PersistentCommand command) {
        Await.until("acknowledged: " + command, Duration.ofSeconds(60), () -> accepts(command));
    }

    /** Starts a writer that follows a member through its restarts. */
    static SteadyWriter writer(Supplier<LogFixture> through) {
        return new SteadyWriter(dataId -> through.get().log.propose(text(dataId, 1, 1)));
    }

    /** Returns whether this member has applied a write of {@link #text}. */
    boolean has(String dataId) {
        return state().configuration().containsKey(new ConfigKey("", "g", dataId));
    }

    int instances() {
        return state().service(SERVICE).instances().size();
    }

    PersistentState state() {
        return store.state();
    }

    /** Returns the files of the log below a directory. */
    static List<Path> files(Path directory, String beginning) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.getFileName().toString().startsWith(beginning))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        log.close();
        blocking.shutdownNow();
        peers.shutdownNow();
        loopThread.shutdownNow();
    }
}

package io.registry.client.config;

import io.registry.api.ClientStatus;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.ConfigListener;
import io.registry.api.listen.ConfigOutcome;
import io.registry.api.model.Config;
import io.registry.client.cache.ConfigFiles;
import io.registry.client.cache.ConfigVersion;
import io.registry.client.grpc.GrpcClient;
import io.registry.client.grpc.GrpcConnection;
import io.registry.client.listen.ConfigCalls;
import io.registry.client.listen.ConfigSubscription;
import io.registry.client.listen.ListenerThreads;
import io.registry.client.redo.ConfigListenEntry;
import io.registry.client.redo.ConfigReadEntry;
import io.registry.client.redo.Failures;
import io.registry.client.redo.RedoService;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outage;
import io.registry.client.runtime.Outcome;
import io.registry.client.runtime.Startup;
import io.registry.proto.payload.ConfigRequest.Entry;
import io.registry.proto.payload.ServerAnswer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and follows the configuration entries that a client uses.
 *
 * <p>A subscription first reads its entry, and then listens with the MD5 of the result. A push carries no text: the
 * client listens again, reads the entry if the server calls it stale, and listens with the new MD5. Asking first lets a
 * member that knows it lags keep its outdated text to itself. Listeners and the disk get a changed text when the
 * {@link HeldChanges} release it.
 *
 * <p><b>Threading</b>: for the client loop, but for {@link #status}.
 */
public final class ConfigEntries {

    private static final Logger log = LoggerFactory.getLogger(ConfigEntries.class);

    /** How long an entry without listeners stays in memory after its last use, at least. */
    private static final Duration KEPT = Duration.ofMinutes(1);

    /** The pause before comparing again, if reading a stale entry changed nothing. */
    private static final Duration COMPARE_AGAIN = Duration.ofMillis(500);

    private final ClientLoop loop;
    private final GrpcClient client;
    private final RedoService redo;
    private final Startup startup;
    private final Outage outage;
    private final ConfigFiles files;
    /** The texts that the application has marked as good. Absence replaces them, so that no deleted text stays. */
    private final ConfigFiles good;

    private final ListenerThreads threads;
    private final Map<Entry, Tracked> entries = new ConcurrentHashMap<>();
    private final HeldChanges held;
    private final ConfigListenEntry listens;

    private long connectedMillis;

    public ConfigEntries(
            ClientLoop loop,
            GrpcClient client,
            RedoService redo,
            Startup startup,
            Outage outage,
            ConfigFiles files,
            ConfigFiles good,
            ListenerThreads threads) {
        this.loop = loop;
        this.client = client;
        this.redo = redo;
        this.startup = startup;
        this.outage = outage;
        this.files = files;
        this.good = good;
        this.threads = threads;
        this.held = new HeldChanges(loop, new Subscribed());
        this.listens = new ConfigListenEntry(held);
    }

    /** Reads an entry. Falls back on memory or disk if the servers fail, or do not answer within {@code max}. */
    public CompletableFuture<Optional<Config>> read(Entry key, Duration max) {
        Tracked entry = track(key);
        CompletableFuture<Optional<Config>> result = new CompletableFuture<>();
        redo.add(key, entry.read);
        CompletableFuture<Void> asked = redo.changed(entry.read);
        ClientLoop.Timer timeout = startup.timeout(max, () -> {
            if (client.connection() == null) {
                outage.begin();
            }
            asked.cancel(false);
        });
        ClientLoop.Timer onOutage = outage.whenOn(() -> {
            if (client.connection() == null) {
                asked.cancel(false);
            }
        });
        Outcome.of(asked, (nothing, failure) -> {
            timeout.cancel();
            onOutage.cancel();
            if (Failures.isRefusal(failure)) {
                result.completeExceptionally(failure);
            } else if (!entry.answer(result)) {
                entry.answerFromDisk(result, failure);
            } else if (failure instanceof RegistryException known) {
                entry.report(String.valueOf(known.getMessage()));
            }
        });
        return result;
    }

    /** Adds a listener. The result completes when a server has the subscription; a rejection removes the listener. */
    public CompletableFuture<Void> subscribe(
            Object owner,
            Entry key,
            ConfigListener listener,
            @Nullable Executor executor,
            @Nullable Runnable after,
            boolean acceptsDiskCopy,
            Duration max) {
        Tracked entry = track(key);
        boolean added = entry.subscriptions.stream().noneMatch(each -> each.is(owner, listener));
        if (added) {
            String subject = entry.read.subject();
            ConfigCalls calls =
                    sharedCalls(owner, after).orElseGet(() -> new ConfigCalls(subject, executor, after, threads));
            entry.subscriptions.add(new ConfigSubscription(
                    owner, subject, listener, acceptsDiskCopy, calls, loop::execute, entry::sendOutcome));
        }
        if (listens.contains(key)) {
            entry.notifyListeners();
        } else {
            held.await(key);
            Outcome.of(read(key, max), (config, failure) -> {
                if (failure == null) {
                    entry.notifyListeners();
                }
            });
        }
        CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        awaitSubscription(entry, acknowledged);
        return Outcome.after(acknowledged, (nothing, failure) -> {
            // Keep an earlier subscription of this listener: its caller was not told of a rejection.
            if (added && Failures.isRefusal(failure)) {
                unsubscribe(owner, key, listener);
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // listeners share their calls by returning one object
    private Optional<ConfigCalls> sharedCalls(Object owner, @Nullable Runnable after) {
        return after == null
                ? Optional.empty()
                : entries.values().stream()
                        .flatMap(entry -> entry.subscriptions.stream())
                        .filter(each -> each.isOf(owner) && each.calls().after() == after)
                        .map(ConfigSubscription::calls)
                        .findAny();
    }

    /** Waits for the first read, and then for as many batches as it takes. */
    private void awaitSubscription(Tracked entry, CompletableFuture<Void> result) {
        if (entry.subscriptions.isEmpty() || listens.isAcknowledged(entry.key, client.connection())) {
            result.complete(null);
            return;
        }
        CompletableFuture<Void> step = redo.await(listens.contains(entry.key) ? listens : entry.read);
        Outcome.givesUp(result, step);
        Outcome.of(step, (nothing, failure) -> {
            if (failure == null) {
                awaitSubscription(entry, result);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    public void unsubscribe(Object owner, Entry key, ConfigListener listener) {
        Tracked entry = entries.get(key);
        if (entry != null) {
            entry.subscriptions.stream()
                    .filter(each -> each.is(owner, listener))
                    .forEach(entry::remove);
        }
    }

    public void unsubscribeAll(Object owner) {
        for (Tracked entry : entries.values()) {
            entry.subscriptions.stream().filter(each -> each.isOf(owner)).forEach(entry::remove);
        }
    }

    /** Takes an application's word on a text that its listeners were given. */
    public void report(Object owner, Entry key, String md5, ConfigOutcome outcome) {
        Tracked entry = entries.get(key);
        if (entry != null) {
            entry.subscriptions.stream().filter(each -> each.isOf(owner)).forEach(each -> each.report(md5, outcome));
        }
    }

    public void markGood(Entry key, ConfigVersion version) {
        ConfigVersion latest = track(key).view.latest();
        // The entry may have been deleted while the application tried its text.
        if (latest == null || latest.config() != null) {
            good.save(Map.of(key, version));
        }
    }

    /** Reads what was last marked as good. */
    public CompletableFuture<Optional<Config>> lastGood(Entry key) {
        CompletableFuture<Optional<Config>> result = new CompletableFuture<>();
        String none = "no text of configuration " + key.group() + "/" + key.dataId() + " is marked as good";
        Outcome.of(
                good.load(key),
                (copy, never) -> copy.ifPresentOrElse(
                        version -> result.complete(Optional.ofNullable(version.config())),
                        () -> result.completeExceptionally(new RegistryException(ErrorCode.NOT_FOUND, none))));
        return result;
    }

    /** Records the client's own write, which a server has acknowledged. */
    void written(Entry key, ConfigVersion version, GrpcConnection connection) {
        Tracked entry = track(key);
        entry.view.written(version, connection, loop.nowMillis());
        entry.saved = null;
        files.update(key, version);
        if (version.config() == null) {
            good.update(key, version);
        }
    }

    /** Returns the client's own write if its server may not serve it yet; else null. */
    @Nullable
    ConfigVersion unserved(Entry key) {
        Tracked entry = entries.get(key);
        return entry == null ? null : entry.view.unserved(loop.nowMillis());
    }

    /** Called for each new connection, before anything is sent on it. */
    public void connected() {
        connectedMillis = loop.nowMillis();
        held.connected(entries.values().stream()
                .filter(entry -> !entry.subscriptions.isEmpty() && !listens.contains(entry.key))
                .map(entry -> entry.key)
                .toList());
    }

    /** Handles a push. */
    public void pushed(Entry key) {
        Tracked entry = entries.get(key);
        if (entry != null && listens.contains(key)) {
            entry.listen();
        }
    }

    /** Retries failed disk writes, forgets unused entries, and checks the subscribed ones again. */
    public void tidy() {
        files.retry(entries::containsKey);
        good.retry(entries::containsKey);
        long oldestMillis = loop.nowMillis() - KEPT.toMillis();
        entries.values().removeIf(entry -> entry.subscriptions.isEmpty() && entry.usedMillis < oldestMillis);
        for (Tracked entry : entries.values()) {
            // A server may have given up on a push.
            pushed(entry.key);
            // Only a read replaces the own write in memory and on disk, and listeners alone may cause no further one.
            if (listens.contains(entry.key) && entry.view.hasWrite()) {
                entry.readInBackground();
            }
        }
    }

    /** Returns an owner's status. Thread-safe. */
    public ClientStatus status(Object owner) {
        GrpcConnection connection = client.connection();
        int subscriptions = 0;
        int subscribed = 0;
        Map<String, String> refused = new LinkedHashMap<>();
        for (Tracked entry : entries.values()) {
            if (entry.subscriptions.stream().anyMatch(each -> each.isOf(owner))) {
                boolean acknowledged = listens.isAcknowledged(entry.key, connection);
                String refusal = entry.read.refusal() != null || acknowledged
                        ? entry.read.refusal()
                        : listens.refusal(entry.key);
                subscriptions++;
                if (refusal != null) {
                    refused.put(entry.read.subject(), refusal);
                } else if (acknowledged) {
                    subscribed++;
                }
            }
        }
        String server = connection == null ? "" : connection.server().toString();
        return new ClientStatus(client.state(), server, 0, 0, subscriptions, subscribed, refused);
    }

    private Tracked track(Entry key) {
        Tracked entry = entries.computeIfAbsent(key, Tracked::new);
        entry.usedMillis = loop.nowMillis();
        return entry;
    }

    private final class Subscribed implements HeldChanges.Entries {

        @Override
        public void compare(Entry key) {
            Tracked entry = track(key);
            if (listens.contains(key)) {
                entry.listen();
            } else {
                entry.readInBackground();
            }
        }

        @Override
        public boolean read(GrpcConnection connection, Entry key) {
            Tracked entry = entries.get(key);
            if (entry == null || !listens.contains(key)) {
                return false;
            }
            entry.staleOn = connection;
            entry.readInBackground();
            return true;
        }

        @Override
        public void release(List<Entry> keys) {
            Map<ConfigSubscription, ConfigVersion> states = new LinkedHashMap<>();
            Map<Entry, ConfigVersion> unsaved = new HashMap<>();
            for (Entry key : keys) {
                Tracked entry = track(key);
                unsaved.putAll(entry.takeUnsaved(entry.view.believed()));
                entry.addStates(states);
            }
            files.save(unsaved);
            ConfigCalls.offer(states);
        }
    }

    /** An entry that has listeners or was used lately. */
    private final class Tracked implements ConfigReadEntry.Reader {

        private final Entry key;
        private final ConfigReadEntry read;
        private final ConfigView view = new ConfigView();
        private final List<ConfigSubscription> subscriptions = new CopyOnWriteArrayList<>();

        /** The connection whose server has called the client's text stale; null once the entry has been read. */
        private @Nullable GrpcConnection staleOn;

        /** What was last given to the listeners; null if they have got nothing. */
        private @Nullable ConfigVersion offered;

        /** What was last given to the disk; null if the copy may hold something else. */
        private @Nullable ConfigVersion saved;

        /** Whether a server has answered since the entry got listeners, and whether they have been given that state. */
        private boolean wasAnswered;

        private boolean live;

        /** Why the last read was answered from memory; empty if a server answered it. */
        private String trouble = "";

        private ClientLoop.Timer compareAgain = () -> {};
        private long usedMillis;

        Tracked(Entry key) {
            this.key = key;
            this.read = new ConfigReadEntry(key, this);
        }

        @Override
        public boolean needsAnswer() {
            return !subscriptions.isEmpty()
                    && (staleOn != null || view.hasWrite() || !listens.contains(key) || read.refusal() != null);
        }

        @Override
        public void asking() {
            view.asking(loop.nowMillis());
        }

        @Override
        public void answered(GrpcConnection connection, ServerAnswer.Config answer) {
            ConfigVersion version = version(answer);
            ConfigVersion earlier = view.believed();
            String before = md5();
            view.answered(connection, version, isTrusted(connection, version));
            boolean wasStale = staleOn != null;
            staleOn = null;
            trouble = "";
            wasAnswered = !subscriptions.isEmpty();
            boolean isNew = !subscriptions.isEmpty() && (!listens.contains(key) || !md5().equals(before));
            if (isNew) {
                // A first state need not wait, unless its listener takes it together with others.
                boolean hold = (!live
                                && subscriptions.stream()
                                        .anyMatch(each -> each.calls().after() != null))
                        || (offered != null && !md5().equals(offered.md5()));
                held.read(key, hold, listens.size() == (listens.contains(key) ? 1 : 0));
            }
            if (!held.holds(key)) {
                files.save(takeUnsaved(version));
            }
            if (subscriptions.isEmpty()) {
                return;
            }
            if (isNew) {
                notifyListeners();
                listen();
                return;
            }
            if (!Objects.equals(view.believed(), earlier)) {
                // The type may differ, which no server compares.
                notifyListeners();
            }
            if (wasStale) {
                compareAgain.cancel();
                compareAgain = loop.after(COMPARE_AGAIN, () -> pushed(key));
            }
        }

        /** Returns a state that the caller must give to the disk, or nothing. */
        private Map<Entry, ConfigVersion> takeUnsaved(@Nullable ConfigVersion version) {
            if (version == null || !version.equals(view.latest()) || version.equals(saved)) {
                return Map.of();
            }
            saved = version;
            if (version.config() == null) {
                good.save(Map.of(key, version));
            }
            return Map.of(key, version);
        }

        private ConfigVersion version(ServerAnswer.Config answer) {
            if (answer.isAbsent()) {
                return ConfigVersion.ABSENT;
            }
            Config config = new Config(key.dataId(), key.group(), answer.text(), answer.type(), answer.md5(), false);
            return new ConfigVersion(config, answer.modifiedMillis());
        }

        /** A server that has the subscription must also have called the text stale, which one that lags does not. */
        private boolean isTrusted(GrpcConnection connection, ConfigVersion answer) {
            return loop.nowMillis() - connectedMillis
                            >= loop.timeouts().newcomer().toMillis()
                    && (staleOn == connection
                            || answer.md5().equals(md5())
                            || !listens.isAcknowledged(key, connection));
        }

        private String md5() {
            ConfigVersion believed = view.believed();
            return believed == null ? "" : believed.md5();
        }

        private void readInBackground() {
            redo.add(key, read);
            redo.changedInBackground(read);
        }

        /** Returns the worst that a listener has made of the present text. */
        private ConfigOutcome outcome() {
            return subscriptions.stream()
                    .map(each -> each.outcome(md5()))
                    .min(Comparator.comparing(ConfigOutcome::state))
                    .orElse(ConfigOutcome.APPLIED);
        }

        private void sendOutcome() {
            if (!subscriptions.isEmpty() && listens.differs(key, md5(), outcome())) {
                listen();
            }
        }

        private void listen() {
            listens.put(key, md5(), outcome());
            redo.add(listens, listens);
            redo.changedInBackground(listens);
        }

        private void notifyListeners() {
            Map<ConfigSubscription, ConfigVersion> states = new LinkedHashMap<>();
            addStates(states);
            ConfigCalls.offer(states);
        }

        /** Adds the state that each listener is to have: the last one while a change is held. */
        private void addStates(Map<ConfigSubscription, ConfigVersion> states) {
            ConfigVersion due = held.holds(key) ? offered : view.believed();
            if (due != null && !subscriptions.isEmpty()) {
                offered = due;
                live |= wasAnswered && !held.holds(key);
                subscriptions.stream()
                        .filter(each -> live || each.acceptsDiskCopy())
                        .forEach(each -> states.put(each, due));
            }
        }

        private void remove(ConfigSubscription subscription) {
            subscription.end();
            subscriptions.remove(subscription);
            usedMillis = loop.nowMillis();
            if (subscriptions.isEmpty()) {
                if (held.holds(key)) {
                    files.save(takeUnsaved(view.believed()));
                }
                held.forget(key);
                offered = null;
                wasAnswered = false;
                live = false;
                if (listens.remove(key)) {
                    redo.changedInBackground(listens);
                }
            }
            sendOutcome();
        }

        /** Completes a read from memory; returns false if the entry's state is unknown. */
        private boolean answer(CompletableFuture<Optional<Config>> result) {
            ConfigVersion latest = view.latest();
            if (latest != null) {
                result.complete(Optional.ofNullable(latest.config()));
            }
            return latest != null;
        }

        /** A server that has lost an entry says in its error how to repair that. */
        private void report(String cause) {
            if (!cause.equals(trouble)) {
                trouble = cause;
                log.warn("using the last known state: {} cause={}", read.subject(), cause);
            }
        }

        private void answerFromDisk(CompletableFuture<Optional<Config>> result, @Nullable Throwable failure) {
            String cause = failure instanceof RegistryException ? failure.getMessage() : client.describeOutage();
            Outcome.of(files.load(key), (copy, never) -> {
                copy.ifPresent(version -> {
                    log.warn("using the disk copy: {} cause={}", read.subject(), cause);
                    view.restore(version);
                });
                if (!answer(result)) {
                    String message = "cannot read " + read.subject() + ", and there is no disk copy: " + cause;
                    result.completeExceptionally(
                            failure instanceof RegistryException known
                                    ? new RegistryException(known.code(), message)
                                    : Failures.unreachable(message));
                }
            });
        }
    }
}

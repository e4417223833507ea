package io.registry.server.core.push;

import com.google.common.collect.Lists;
import io.registry.distro.model.ClientId;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.Fault;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies clients when services or configuration entries that match a pattern appear or disappear.
 * Each watch tracks the keys that its client knows and sends only the difference.
 *
 * <p><b>Threading</b>: on the loop only.
 */
public final class FuzzyWatch<K extends Comparable<K>> implements Consumer<RegistryEvent> {

    /** How many patterns one client may watch: the wire protocol's limit. */
    public static final int PATTERNS_MAX = 20;

    /** How many keys one pattern may match: the wire protocol's limit. */
    public static final int MATCHES_MAX = 500;

    /** How many keys one message names: the wire protocol's limit. */
    private static final int BATCH_MAX = 10;

    /**
     * How many messages of a watch may await their acknowledgement or their retry; an initial sync has up to 50. Further
     * changes merge into one difference, as for a blocked stream.
     */
    private static final int UNACKNOWLEDGED_MAX = 64;

    /** Estimated memory per known key, excluding its name. */
    private static final long KEY_BYTES = 128;

    private static final String INIT = "FUZZY_WATCH_INIT_NOTIFY";
    private static final String INIT_FINISHED = "FINISH_FUZZY_WATCH_INIT_NOTIFY";
    private static final String DIFF = "FUZZY_WATCH_DIFF_SYNC_NOTIFY";

    /** Progress of the initial sync, which ends with a finish message. */
    private static final class Initial {
        int unacknowledged;

        Initial(int messages) {
            this.unacknowledged = messages;
        }
    }

    private final class Watch {
        final ClientId client;
        final FuzzyPattern pattern;

        /** The keys that the client knows once it has read all pushes. */
        final Set<K> sent = new TreeSet<>();

        /** Null unless the initial sync is running. */
        @Nullable
        Initial initial;

        /** The keys that the running initial sync has covered. It continues after them when its stream was blocked. */
        final Set<K> synced = new TreeSet<>();

        /** Messages that await their acknowledgement or their retry. */
        int unacknowledged;

        boolean cancelled;
        boolean behind;

        Watch(ClientId client, FuzzyPattern pattern) {
            this.client = client;
            this.pattern = pattern;
        }
    }

    /**
     * A push that is retried until the client acknowledges it.
     *
     * @param keys the added or removed keys; empty in a finish message
     * @param present true if they were added
     * @param factory builds the push from its id and the full key names
     * @param acknowledged runs on acknowledgement
     */
    private record Message<K>(
            List<K> keys, boolean present, BiFunction<Long, List<String>, Push> factory, Runnable acknowledged) {

        Push push(long id, FuzzyCatalog<K> catalog) {
            return factory.apply(id, keys.stream().map(catalog::format).toList());
        }

        Message<K> about(List<K> others) {
            return new Message<>(others, present, factory, acknowledged);
        }
    }

    private final RegistryLoop loop;
    private final FuzzyCatalog<K> catalog;
    private final PushService pushes;
    private final PushConfig config;
    private final Map<ClientId, Map<String, Watch>> byClient = new LinkedHashMap<>();
    private final WatchedPatterns<K, Watch> patterns;

    public FuzzyWatch(RegistryLoop loop, FuzzyCatalog<K> catalog, PushService pushes, PushConfig config) {
        this.loop = loop;
        this.catalog = catalog;
        this.pushes = pushes;
        this.config = config;
        this.patterns = new WatchedPatterns<>(catalog, MATCHES_MAX);
    }

    /**
     * Starts or renews a watch.
     *
     * @param initial whether the client waits for an initial sync
     * @param known full names of the keys that the client knows; malformed ones are ignored
     */
    public void watch(ClientId client, FuzzyPattern pattern, boolean initial, Collection<String> known) {
        Map<String, Watch> ofClient = byClient.getOrDefault(client, Map.of());
        if (!ofClient.containsKey(pattern.text()) && ofClient.size() >= PATTERNS_MAX) {
            throw Fault.TOO_MANY.error(
                    "fuzzy watch pattern count: " + ofClient.size() + " (expected: fewer than " + PATTERNS_MAX + ")",
                    PATTERNS_MAX);
        }
        Watch watch = new Watch(client, pattern);
        known.stream()
                .limit(MATCHES_MAX * 2L)
                .map(catalog::parse)
                .filter(Objects::nonNull)
                .forEach(watch.sent::add);
        Watch before = ofClient.get(pattern.text());
        pushes.reserve(client, bytes(watch) - (before == null ? 0 : bytes(before)));
        if (before != null) {
            end(before);
        }
        byClient.computeIfAbsent(client, c -> new LinkedHashMap<>()).put(pattern.text(), watch);
        patterns.add(pattern, watch);
        // The push must not overtake the response, which uses another stream.
        loop.after(config.settle(), () -> {
            if (initial) {
                begin(watch);
            } else {
                catchUp(watch);
            }
        });
    }

    private long bytes(K key) {
        FuzzyCatalog.Name sent = catalog.name(key);
        return KEY_BYTES
                + sent.namespace().length()
                + sent.group().length()
                + sent.name().length();
    }

    private long bytes(Watch watch) {
        return SubscriptionBytes.of(watch.pattern.text())
                + watch.sent.stream().mapToLong(this::bytes).sum();
    }

    public List<FuzzyPattern> patterns(ClientId client) {
        return byClient.getOrDefault(client, Map.of()).values().stream()
                .map(watch -> watch.pattern)
                .toList();
    }

    /** Returns the number of matching keys, capped at {@link #MATCHES_MAX} + 1. */
    public int matching(FuzzyPattern pattern) {
        return patterns.matching(pattern).size();
    }

    public void cancel(ClientId client, FuzzyPattern pattern) {
        Map<String, Watch> ofClient = byClient.get(client);
        Watch watch = ofClient == null ? null : ofClient.remove(pattern.text());
        if (ofClient != null && ofClient.isEmpty()) {
            byClient.remove(client);
        }
        if (watch != null) {
            end(watch);
            pushes.charge(client, -bytes(watch));
        }
    }

    public void detach(ClientId client) {
        Map<String, Watch> gone = byClient.remove(client);
        if (gone != null) {
            gone.values().forEach(this::end);
        }
    }

    /** Sends the changes that were deferred while pushes were paused. */
    public void resume() {
        List.copyOf(byClient.keySet()).forEach(client -> loop.post(() -> ready(client)));
    }

    private void end(Watch watch) {
        watch.cancelled = true;
        patterns.remove(watch.pattern, watch);
    }

    /** Sends deferred changes after the client's stream has become writable. */
    public void ready(ClientId client) {
        List.copyOf(byClient.getOrDefault(client, Map.of()).values()).forEach(this::sendDeferred);
    }

    private void sendDeferred(Watch watch) {
        if (watch.behind) {
            watch.behind = false;
            if (watch.initial == null) {
                catchUp(watch);
            } else {
                begin(watch);
            }
        }
    }

    @Override
    public void accept(RegistryEvent event) {
        catalog.onPresence(
                event, (key, present) -> patterns.changed(key, present).forEach(watch -> change(watch, key, present)));
    }

    private void change(Watch watch, K key, boolean present) {
        if (present == watch.sent.contains(key) || (present && watch.sent.size() >= MATCHES_MAX)) {
            return;
        }
        send(
                watch,
                new Message<>(
                        List.of(key),
                        present,
                        (id, names) -> new Push.FuzzyChange(id, catalog.kind(), names.get(0), present),
                        () -> {}));
    }

    private void begin(Watch watch) {
        if (watch.cancelled) {
            return;
        }
        List<List<K>> batches = Lists.partition(
                patterns.matching(watch.pattern).stream()
                        .limit(MATCHES_MAX)
                        .filter(key -> !watch.synced.contains(key))
                        .toList(),
                BATCH_MAX);
        Initial initial = new Initial(batches.size());
        watch.initial = initial;
        if (batches.isEmpty()) {
            finish(watch);
            return;
        }
        batches(watch, INIT, batches, () -> {
            initial.unacknowledged--;
            if (initial.unacknowledged == 0 && watch.initial == initial) {
                finish(watch);
            }
        });
    }

    private void finish(Watch watch) {
        Message<K> finished = new Message<>(
                List.of(),
                true,
                (id, names) -> new Push.FuzzySync(id, catalog.kind(), watch.pattern.text(), INIT_FINISHED, names, 1, 1),
                () -> {});
        if (send(watch, finished)) {
            watch.initial = null;
            watch.synced.clear();
            catchUp(watch);
        }
    }

    /** Sends the difference between the client's keys and the current matches. */
    private void catchUp(Watch watch) {
        if (watch.cancelled) {
            return;
        }
        // Clients ignore removals in a sync message, so send each as a change.
        for (K known : List.copyOf(watch.sent)) {
            if (!watch.pattern.matches(catalog.name(known)) || catalog.isGone(known)) {
                change(watch, known, false);
            }
        }
        List<K> unsent = patterns.matching(watch.pattern).stream()
                .filter(key -> !watch.sent.contains(key))
                .limit(Math.max(0, MATCHES_MAX - watch.sent.size()))
                .toList();
        batches(watch, DIFF, Lists.partition(unsent, BATCH_MAX), () -> {});
    }

    private void batches(Watch watch, String type, List<List<K>> batches, Runnable acknowledged) {
        int current = 0;
        for (List<K> batch : batches) {
            current++;
            int number = current;
            boolean sent = send(
                    watch,
                    new Message<>(
                            batch,
                            true,
                            (id, names) -> new Push.FuzzySync(
                                    id, catalog.kind(), watch.pattern.text(), type, names, batches.size(), number),
                            acknowledged));
            if (!sent) {
                return;
            }
        }
    }

    /** Sends a message and retries until it is acknowledged. Returns false if it cannot be sent now. */
    private boolean send(Watch watch, Message<K> message) {
        Pusher pusher = pushes.pusher(watch.client);
        if (watch.cancelled || pusher == null) {
            return false;
        }
        if (watch.unacknowledged >= UNACKNOWLEDGED_MAX || !pushes.canPush(pusher)) {
            watch.behind = true;
            return false;
        }
        Acknowledgements acknowledgements = pushes.acknowledgements();
        long id = acknowledgements.nextId();
        try {
            pusher.send(message.push(id, catalog));
        } catch (RuntimeException | StackOverflowError e) {
            pushes.failed(watch.client, watch.pattern.text(), e);
            if (!watch.behind) {
                watch.behind = true;
                loop.after(config.retryDelay(), () -> ready(watch.client));
            }
            return false;
        }
        message.keys().forEach(key -> setKnown(watch, key, message.present()));
        watch.unacknowledged++;
        acknowledgements.await(id, watch.client, outcome -> {
            if (outcome == Acknowledgements.Outcome.ACKNOWLEDGED) {
                release(watch, message.acknowledged());
            } else {
                loop.after(config.retryDelay(), () -> release(watch, () -> retry(watch, message)));
            }
        });
        return true;
    }

    /** Frees a message's place. Deferred changes follow once half are free, so that they leave in few messages. */
    private void release(Watch watch, Runnable then) {
        watch.unacknowledged--;
        then.run();
        if (watch.unacknowledged == UNACKNOWLEDGED_MAX / 2) {
            sendDeferred(watch);
        }
    }

    /** Resends the part of a message that later messages have not superseded. */
    private void retry(Watch watch, Message<K> message) {
        List<K> stillValid = message.keys().stream()
                .filter(key -> watch.sent.contains(key) == message.present())
                .toList();
        if (stillValid.isEmpty() && !message.keys().isEmpty()) {
            message.acknowledged().run();
        } else if (!send(watch, message.about(stillValid)) && !watch.cancelled) {
            // Mark the keys as unsent, so the next catch-up includes them.
            stillValid.forEach(key -> setKnown(watch, key, !message.present()));
            if (stillValid.isEmpty()) {
                watch.initial = new Initial(0);
            }
        }
    }

    /** Updates the client's known keys and their memory charge. */
    private void setKnown(Watch watch, K key, boolean known) {
        if (known && watch.initial != null) {
            watch.synced.add(key);
        } else {
            watch.synced.remove(key);
        }
        if (known ? watch.sent.add(key) : watch.sent.remove(key)) {
            pushes.charge(watch.client, known ? bytes(key) : -bytes(key));
        }
    }
}

package io.registry.server.core.push;

import static io.registry.server.core.push.PushQueue.Sender.NOT_SENT;

import io.registry.distro.model.ClientId;
import io.registry.distro.port.Cancellable;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.push.PushBatch.Recipient;
import io.registry.server.net.ip.Spellings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notifies gRPC clients of configuration changes. A notification names only the entry; the client then fetches the
 * content and listens again. A client that misses every notification catches up with its next listen request, some
 * minutes later.
 *
 * <p><b>Threading</b>: on the loop, except {@link #notifyWhen}, {@link #read}, {@link #heldMd5},
 * {@link #copies} and the methods that return a stage.
 */
public final class ConfigListeners implements Consumer<RegistryEvent> {

    /** Delay before an unacknowledged notification is resent. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(4);

    private static final Duration RECHECK_DELAY = Duration.ofMillis(250);
    private static final int ATTEMPTS_MAX = 3;

    /**
     * An entry with the client's spelling of its namespace ({@code tenant}). The default namespace has several names,
     * and a client recognizes only the one it sent.
     */
    public record Named(ConfigKey key, String tenant) {}

    /** The listeners of one entry; {@code total} also counts those beyond the requested maximum. */
    public record Listing(int total, List<ConfigListenerView> listeners) {}

    /** The open HTTP long polls. */
    public interface Polls {
        /** Returns at most {@code max} listeners of an entry. Must not block. */
        Listing list(ConfigKey key, int max);

        /** Returns the client of each poll that has a wanted entry. */
        Stream<Poller> clients(Predicate<ConfigKey> wanted);
    }

    /** What the client of a poll says of itself. */
    public record Poller(String address, String application, String version) {}

    private static final class Listener {
        final Subscribed client;
        final Named named;
        final Rereads.Entry reads = new Rereads.Entry();
        volatile ConfigListenerView view;

        /** The MD5 of the text that the client has read since its last listen request. */
        volatile @Nullable String readMd5;

        /** Id of the last unacknowledged push, or 0. */
        long outstanding;

        /** The timer that resends it. */
        @Nullable
        Cancellable retry;

        int attempts;
        boolean due;
        boolean queued;

        Listener(Subscribed client, Named named, ConfigListenerView view) {
            this.client = client;
            this.named = named;
            this.view = view;
        }
    }

    private static final class Subscribed {
        final ClientId id;
        final Rereads rereads = new Rereads();
        final Map<ConfigKey, Listener> entries = new ConcurrentHashMap<>();

        Subscribed(ClientId id) {
            this.id = id;
        }
    }

    private final RegistryLoop loop;
    private final PushService pushes;
    private final PersistentStore store;
    private final LongSupplier monotonicMillis;
    private final Map<ClientId, Subscribed> clients = new ConcurrentHashMap<>();
    private final Map<ConfigKey, Map<ClientId, Listener>> byKey = new LinkedHashMap<>();

    private final FuzzyWatch<ConfigKey> watches;

    /** Listeners that wait for this member to catch up. */
    private final Set<Listener> undecided = new LinkedHashSet<>();

    /** Includes all listeners that reject or retry their text, so that no scan has to visit the others. */
    private final Set<Listener> suspects = new LinkedHashSet<>();

    private boolean recheckScheduled;

    public ConfigListeners(
            RegistryLoop loop,
            PushService pushes,
            PersistentStore store,
            PushConfig config,
            LongSupplier monotonicMillis) {
        this.store = store;
        this.monotonicMillis = monotonicMillis;
        this.watches = new FuzzyWatch<>(loop, new FuzzyConfigs(store), pushes, config);
        this.loop = loop;
        this.pushes = pushes;
    }

    /** Adds listeners. Every change after the stage completes is notified. */
    public CompletionStage<Boolean> listen(ClientId client, Map<Named, ConfigListenerView> entries) {
        return loop.call(() -> {
            if (pushes.pusher(client) != null) {
                entries.forEach((named, view) -> add(client, named, view));
            }
            return true;
        });
    }

    private void add(ClientId client, Named named, ConfigListenerView view) {
        Subscribed subscribed = clients.get(client);
        Listener known = subscribed == null ? null : subscribed.entries.get(named.key());
        if (known != null && known.named.equals(named)) {
            // The response to this request reports any change, so stop resending.
            stopAwaiting(known);
            undecided.remove(known);
            known.view = view;
            known.readMd5 = null;
            noteTrouble(known);
            return;
        }
        pushes.reserve(client, known == null ? bytes(named) : 0);
        if (known != null) {
            forget(known);
        }
        Subscribed of = subscribed == null ? new Subscribed(client) : subscribed;
        clients.put(client, of);
        Map<ClientId, Listener> ofKey = byKey.computeIfAbsent(named.key(), key -> new LinkedHashMap<>());
        Listener listener = new Listener(of, shared(named, ofKey.values()), view);
        of.entries.put(listener.named.key(), listener);
        ofKey.put(client, listener);
        noteTrouble(listener);
    }

    /** Returns an equal name, if possible that of another listener, which saves the memory of its strings. */
    private static Named shared(Named named, Collection<Listener> others) {
        Named first = others.isEmpty() ? named : others.iterator().next().named;
        return first.equals(named) ? first : named;
    }

    private void noteTrouble(Listener listener) {
        if (listener.view.outcome().state() == ListenerState.REJECTED) {
            suspects.add(listener);
        }
    }

    private @Nullable Listener listener(ClientId client, ConfigKey key) {
        Subscribed subscribed = clients.get(client);
        return subscribed == null ? null : subscribed.entries.get(key);
    }

    /** Returns the MD5 with which a client has last listened to an entry; null if it does not listen to that. */
    public @Nullable String heldMd5(ClientId client, ConfigKey key) {
        Listener listener = listener(client, key);
        return listener == null ? null : listener.view.md5();
    }

    /** Notifies the listeners of Nacos's clients that have a content with one of these MD5s. */
    public void notifyHolders(ConfigKey key, Set<String> md5s) {
        schedule(byKey.getOrDefault(key, Map.of()).values().stream()
                .filter(listener -> listener.view.isInferred()
                        && (md5s.contains(listener.view.md5())
                                || md5s.contains(observed(listener).receivedMd5())))
                .toList());
    }

    /** Notes that a client has read the text with this MD5, if it listens to the entry. Takes no turn of the loop. */
    public void read(ClientId client, ConfigKey key, String md5) {
        Listener listener = listener(client, key);
        if (listener != null) {
            listener.readMd5 = md5;
            listener.client.rereads.read(listener.reads, monotonicMillis.getAsLong());
        }
    }

    /** Adds what the reads of a client show, unless it reports its outcome. */
    private ConfigListenerView observed(Listener listener) {
        return listener.view.isInferred()
                ? listener.view.with(
                        listener.client.rereads.outcome(listener.reads, monotonicMillis.getAsLong()),
                        Objects.requireNonNullElse(listener.readMd5, listener.view.md5()))
                : listener.view;
    }

    /** Returns the listeners on this member that reject or retry the text that is due to them, by entry. */
    public Map<ConfigKey, List<ConfigListenerView>> failures() {
        suspects.removeIf(listener -> listener.view.outcome().state() != ListenerState.REJECTED
                && observed(listener).outcome().refresh() == ListenerOutcome.Refresh.QUIET);
        Map<ConfigKey, List<ConfigListenerView>> failures = new LinkedHashMap<>();
        for (Listener listener : suspects) {
            ConfigListenerView view = observed(listener);
            ListenerState state = view.outcome().state();
            ConfigKey key = listener.named.key();
            if (state.isFailure()
                    && view.receivedMd5().equals(store.state().texts(key).md5(view.claims()))) {
                failures.computeIfAbsent(key, same -> new ArrayList<>()).add(view);
            }
        }
        return failures;
    }

    private static long bytes(Named named) {
        return SubscriptionBytes.of(named.key().toString());
    }

    public CompletionStage<Boolean> cancel(ClientId client, List<Named> entries) {
        return loop.call(() -> {
            Subscribed subscribed = clients.get(client);
            if (subscribed != null) {
                for (Named named : entries) {
                    Listener gone = subscribed.entries.remove(named.key());
                    if (gone != null) {
                        forget(gone);
                        pushes.reserve(client, -bytes(gone.named));
                    }
                }
                if (subscribed.entries.isEmpty()) {
                    clients.remove(client);
                }
            }
            return true;
        });
    }

    /** Returns at most {@code max} listeners of an entry on this member: connections first, then long polls. */
    public CompletionStage<Listing> list(ConfigKey key, int max, Polls polls) {
        return loop.call(() -> {
            Collection<Listener> connected = byKey.getOrDefault(key, Map.of()).values();
            Listing polling = polls.list(key, Math.max(0, max - connected.size()));
            return new Listing(
                    connected.size() + polling.total(),
                    Stream.concat(connected.stream().limit(max).map(this::observed), polling.listeners().stream())
                            .toList());
        });
    }

    /** Returns those of the entries that have a listener on this member. */
    public CompletionStage<List<ConfigKey>> listened(List<ConfigKey> keys, Polls polls) {
        return loop.call(() -> keys.stream()
                .filter(key -> byKey.containsKey(key) || polls.list(key, 0).total() > 0)
                .toList());
    }

    /** Returns the first wanted listener of each of the entries that has one on this member. */
    public CompletionStage<List<Map.Entry<ConfigKey, ConfigListenerView>>> firstOfEach(
            List<ConfigKey> keys, Predicate<ConfigListenerView> wanted, Polls polls) {
        return loop.call(() -> keys.stream()
                .flatMap(key -> byKey.getOrDefault(key, Map.of()).values().stream()
                        .map(this::observed)
                        .filter(wanted)
                        .findFirst()
                        // No poll tells how it fares, so the first stands for all.
                        .or(() -> polls.list(key, 1).listeners().stream()
                                .filter(wanted)
                                .findFirst())
                        .map(view -> Map.entry(key, view))
                        .stream())
                .toList());
    }

    /** Returns at most {@code max} of the entries that the connections listen to which come from an address, or declare it. */
    public CompletionStage<List<Map.Entry<ConfigKey, ConfigListenerView>>> at(String address, int max) {
        Predicate<String> named = Spellings.of(address);
        return loop.call(() -> clients.values().stream()
                .map(client -> client.entries.values())
                // All listeners of a connection have its address.
                .filter(listeners -> listeners.stream()
                        .limit(1)
                        .anyMatch(first -> named.test(first.view.address())
                                || named.test(first.view.claims().address())))
                .flatMap(Collection::stream)
                .limit(max)
                .map(listener -> Map.entry(listener.named.key(), listener.view))
                .toList());
    }

    /**
     * Notifies listeners once this member has caught up. Their copies differ from its text, and if that proves to be the
     * newest, no change will follow to tell them. Until then they hear of no change, since their copies may be newer than it.
     *
     * @param keeps says by then whether a listener must keep its content, as that of a lost entry
     */
    public void notifyWhen(
            BooleanSupplier caughtUp,
            BiPredicate<ConfigKey, ConfigListenerView> keeps,
            ClientId client,
            List<ConfigKey> keys) {
        loop.post(() -> {
            Subscribed subscribed = clients.get(client);
            if (subscribed != null) {
                keys.stream()
                        .map(subscribed.entries::get)
                        .filter(Objects::nonNull)
                        .forEach(undecided::add);
            }
            if (!recheckScheduled) {
                recheck(caughtUp, keeps);
            }
        });
    }

    private void recheck(BooleanSupplier caughtUp, BiPredicate<ConfigKey, ConfigListenerView> keeps) {
        recheckScheduled = !undecided.isEmpty() && !caughtUp.getAsBoolean();
        if (recheckScheduled) {
            var unused = loop.after(RECHECK_DELAY, () -> recheck(caughtUp, keeps));
        } else {
            undecided.removeIf(listener -> keeps.test(listener.named.key(), listener.view));
            schedule(undecided);
            undecided.clear();
        }
    }

    /** Starts or renews a {@linkplain FuzzyWatch#watch fuzzy watch} and returns the number of matches. */
    public CompletionStage<Integer> watch(
            ClientId client, FuzzyPattern pattern, boolean initial, Collection<String> known) {
        return loop.call(() -> {
            if (pushes.pusher(client) != null) {
                watches.watch(client, pattern, initial, known);
            }
            return watches.matching(pattern);
        });
    }

    public CompletionStage<Boolean> cancelWatch(ClientId client, FuzzyPattern pattern) {
        return loop.call(() -> {
            watches.cancel(client, pattern);
            return true;
        });
    }

    /** Returns the entries that a client listens to. */
    public Set<ConfigKey> entries(ClientId client) {
        Subscribed subscribed = clients.get(client);
        return subscribed == null ? Set.of() : Set.copyOf(subscribed.entries.keySet());
    }

    /** Returns the MD5 with which a client has last listened to each of its entries. */
    public List<Map.Entry<Named, String>> copies(ClientId client) {
        Subscribed subscribed = clients.get(client);
        return subscribed == null
                ? List.of()
                : subscribed.entries.values().stream()
                        .map(listener -> Map.entry(listener.named, listener.view.md5()))
                        .toList();
    }

    public List<FuzzyPattern> patterns(ClientId client) {
        return watches.patterns(client);
    }

    public void detach(ClientId client) {
        watches.detach(client);
        Subscribed gone = clients.remove(client);
        if (gone != null) {
            gone.entries.values().forEach(this::forget);
        }
    }

    private void forget(Listener listener) {
        undecided.remove(listener);
        suspects.remove(listener);
        stopAwaiting(listener);
        ConfigKey key = listener.named.key();
        Map<ClientId, Listener> ofKey = byKey.get(key);
        if (ofKey != null) {
            ofKey.remove(listener.client.id, listener);
            if (ofKey.isEmpty()) {
                byKey.remove(key);
            }
        }
    }

    /** Sends the notifications that were deferred while pushes were paused. */
    public void resume() {
        watches.resume();
        List.copyOf(clients.keySet()).forEach(client -> loop.post(() -> ready(client)));
    }

    /** Sends deferred notifications after the client's stream has become writable. */
    public void ready(ClientId client) {
        watches.ready(client);
        Subscribed subscribed = clients.get(client);
        if (subscribed != null) {
            schedule(subscribed.entries.values().stream()
                    .filter(listener -> listener.due)
                    .toList());
        }
    }

    @Override
    public void accept(RegistryEvent event) {
        watches.accept(event);
        if (event instanceof RegistryEvent.ConfigChanged changed) {
            Map<ClientId, Listener> ofKey = byKey.get(changed.change().key());
            if (ofKey != null) {
                schedule(ofKey.values().stream()
                        .filter(listener -> !undecided.contains(listener)
                                && changed.change().reaches(listener.view.claims(), listener.view.md5()))
                        .toList());
            }
        }
    }

    /** A listener has one place in the queue, however often its entry changes meanwhile. */
    private void schedule(Collection<Listener> listeners) {
        List<Recipient> recipients = new ArrayList<>();
        for (Listener listener : listeners) {
            Pusher pusher = pusherOf(listener);
            if (pusher != null && !listener.queued) {
                listener.queued = true;
                recipients.add(new Recipient(pusher, () -> {
                    listener.queued = false;
                    listener.attempts = 0;
                    noteChange(listener);
                    return send(listener);
                }));
            }
        }
        if (!recipients.isEmpty()) {
            pushes.queue().add(recipients, true);
        }
    }

    private void noteChange(Listener listener) {
        if (listener.view.isInferred() && pusherOf(listener) != null) {
            listener.client.rereads.notified(listener.reads, monotonicMillis.getAsLong());
            suspects.add(listener);
        }
    }

    /** Returns the same as a {@link PushQueue.Sender}. */
    private long send(Listener listener) {
        Pusher pusher = pusherOf(listener);
        if (pusher == null) {
            return NOT_SENT;
        }
        listener.due = !pushes.canPush(pusher);
        if (listener.due) {
            return NOT_SENT;
        }
        stopAwaiting(listener);
        long id = pushes.acknowledgements().nextId();
        listener.outstanding = id;
        listener.attempts++;
        pushes.acknowledgements().await(id, listener.client.id, outcome -> {
            if (outcome == Acknowledgements.Outcome.ACKNOWLEDGED) {
                stopAwaiting(listener);
            }
        });
        try {
            pusher.send(new Push.Config(id, listener.named));
        } catch (RuntimeException e) {
            pushes.failed(listener.client.id, listener.named.key(), e);
        }
        if (listener.attempts < ATTEMPTS_MAX) {
            Recipient again = new Recipient(pusher, () -> listener.outstanding == id ? send(listener) : NOT_SENT);
            listener.retry = loop.after(RETRY_DELAY, () -> pushes.queue().add(List.of(again), false));
        }
        return 0;
    }

    /** All notifications of a listener are alike, so only the last one is awaited. */
    private void stopAwaiting(Listener listener) {
        pushes.acknowledgements().forget(listener.outstanding);
        listener.outstanding = 0;
        if (listener.retry != null) {
            listener.retry.cancel();
            listener.retry = null;
        }
    }

    /** Returns null if the client has disconnected or cancelled this listener. */
    private @Nullable Pusher pusherOf(Listener listener) {
        return listener.client.entries.get(listener.named.key()) == listener ? pushes.pusher(listener.client.id) : null;
    }
}

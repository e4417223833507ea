package io.registry.client.listen;

import io.registry.api.listen.FuzzyWatchEvent;
import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.NamePattern;
import io.registry.client.redo.Failures;
import io.registry.client.redo.RedoService;
import io.registry.client.redo.WatchEntry;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import io.registry.client.server.ListSource;
import io.registry.proto.payload.ServerPush;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the watchers of each pattern and the matching services.
 *
 * <p><b>Threading</b>: for the client loop. Watchers run on other threads, see {@link FuzzyWatcher}.
 */
public final class FuzzyWatches {

    /** A watch is resent at this interval to recover lost events. */
    private static final Duration REPEAT = Duration.ofMinutes(3);

    private record WatchKey(String pattern) {}

    private record Watching(
            Object owner, FuzzyWatcher watcher, WatcherQueue events, CompletableFuture<Set<ServiceKey>> first) {}

    private static final class Watch {
        private final NamePattern group;
        private final NamePattern service;
        private final WatchEntry entry;
        private final List<Watching> watchers = new ArrayList<>();

        /** Services that a server on probation has listed. */
        private final Set<String> listed = new HashSet<>();

        /** Previously known services whose removal is deferred until the probation ends. */
        private final Set<String> unconfirmed = new LinkedHashSet<>();

        private @Nullable ListSource source;

        private Watch(NamePattern group, NamePattern service, WatchEntry entry) {
            this.group = group;
            this.service = service;
            this.entry = entry;
        }
    }

    private final ClientLoop loop;
    private final RedoService redo;
    private final String namespace;
    private final ListenerThreads threads;
    private final Map<String, Watch> watches = new LinkedHashMap<>();

    public FuzzyWatches(ClientLoop loop, RedoService redo, String namespace, ListenerThreads threads) {
        this.loop = loop;
        this.redo = redo;
        this.namespace = namespace;
        this.threads = threads;
    }

    /**
     * Adds a watcher. The result completes with the matching services after the initial sync.
     *
     * @param executor the watcher's executor; null for the shared thread
     */
    public CompletableFuture<Set<ServiceKey>> watch(
            Object owner,
            String servicePattern,
            String groupPattern,
            FuzzyWatcher watcher,
            @Nullable Executor executor) {
        String pattern = pattern(servicePattern, groupPattern);
        WatcherQueue events = new WatcherQueue(pattern, watcher, executor, threads);
        Watching watching = new Watching(owner, watcher, events, new CompletableFuture<>());
        Watch there = watches.get(pattern);
        if (there != null) {
            there.watchers.add(watching);
            there.entry.known().forEach(key -> deliver(watching, key, true, true));
            if (there.entry.initialized()) {
                watching.first.complete(services(there));
            }
            return watching.first;
        }
        WatchKey key = new WatchKey(pattern);
        // Reuse an entry whose cancellation is pending, so that the new watch is sent after it.
        WatchEntry entry = redo.entry(key) instanceof WatchEntry ending ? ending : new WatchEntry(namespace, pattern);
        entry.begin();
        Watch watch = new Watch(new NamePattern(groupPattern), new NamePattern(servicePattern), entry);
        watch.watchers.add(watching);
        watches.put(pattern, watch);
        redo.add(key, entry);
        Outcome.of(redo.changed(entry), (nothing, failure) -> {
            if (Failures.isRefusal(failure)) {
                List<Watching> rejected = List.copyOf(watch.watchers);
                watch.watchers.clear();
                endIfUnwatched(watch);
                rejected.forEach(each -> each.first.completeExceptionally(failure));
            }
        });
        repeatLater(pattern, watch);
        return watching.first;
    }

    public void cancel(Object owner, String servicePattern, String groupPattern, FuzzyWatcher watcher) {
        Watch watch = watches.get(pattern(servicePattern, groupPattern));
        if (watch != null) {
            remove(watch, each -> each.owner == owner && each.watcher == watcher);
            endIfUnwatched(watch);
        }
    }

    public void cancelAll(Object owner) {
        for (Watch watch : List.copyOf(watches.values())) {
            remove(watch, each -> each.owner == owner);
            endIfUnwatched(watch);
        }
    }

    public void received(ListSource source, ServerPush.FuzzyWatch push) {
        boolean single = push.syncType().equals(ServerPush.FuzzyWatch.CHANGED);
        for (Map.Entry<String, Watch> each : watches.entrySet()) {
            Watch watch = each.getValue();
            if (!single && !each.getKey().equals(push.pattern())) {
                continue;
            }
            for (ServerPush.Change change : push.changes()) {
                if ((!single || matches(watch, change.serviceKey())) && !defersRemoval(watch, source, change)) {
                    apply(watch, change, !single);
                }
            }
            if (push.syncType().equals(ServerPush.FuzzyWatch.FINISHED)) {
                watch.entry.markInitialized();
                watch.watchers.forEach(watching -> watching.first.complete(services(watch)));
            }
        }
    }

    /** Removes the services that a source has not listed by the end of its probation. */
    public void applyDeferredRemovals(ListSource source) {
        for (Watch watch : List.copyOf(watches.values())) {
            if (watch.source == source) {
                for (String key : List.copyOf(watch.unconfirmed)) {
                    apply(watch, new ServerPush.Change(key, false), true);
                }
                watch.listed.clear();
            }
        }
    }

    /** A server that has just started knows no services yet, so it may remove only those that it has listed itself. */
    private static boolean defersRemoval(Watch watch, ListSource source, ServerPush.Change change) {
        if (!source.isNew()) {
            return false;
        }
        if (watch.source != source) {
            watch.source = source;
            watch.listed.clear();
            watch.unconfirmed.clear();
        }
        if (change.present()) {
            watch.listed.add(change.serviceKey());
            return false;
        }
        if (watch.listed.contains(change.serviceKey())) {
            return false;
        }
        watch.unconfirmed.add(change.serviceKey());
        return true;
    }

    private void repeatLater(String pattern, Watch watch) {
        loop.after(REPEAT, () -> {
            if (watches.get(pattern) == watch) {
                Outcome.ignore(redo.changed(watch.entry));
                repeatLater(pattern, watch);
            }
        });
    }

    private static void remove(Watch watch, Predicate<Watching> which) {
        for (Watching each : List.copyOf(watch.watchers)) {
            if (which.test(each)) {
                watch.watchers.remove(each);
                each.events.end();
                // Release a caller that still waits for the initial list.
                each.first.complete(services(watch));
            }
        }
    }

    private void endIfUnwatched(Watch watch) {
        if (watch.watchers.isEmpty() && watches.values().remove(watch)) {
            watch.entry.end();
            Outcome.ignore(redo.changed(watch.entry));
        }
    }

    private static boolean matches(Watch watch, String key) {
        ServiceKey service = parse(key);
        return watch.group.matches(service.group()) && watch.service.matches(service.name());
    }

    private void apply(Watch watch, ServerPush.Change change, boolean initial) {
        watch.unconfirmed.remove(change.serviceKey());
        Set<String> known = watch.entry.known();
        boolean modified = change.present() ? known.add(change.serviceKey()) : known.remove(change.serviceKey());
        if (modified) {
            watch.watchers.forEach(each -> deliver(each, change.serviceKey(), change.present(), initial));
        }
    }

    private static void deliver(Watching watching, String key, boolean present, boolean initial) {
        watching.events.offer(new FuzzyWatchEvent(parse(key), present, initial));
    }

    private static Set<ServiceKey> services(Watch watch) {
        Set<ServiceKey> services = new LinkedHashSet<>();
        watch.entry.known().forEach(key -> services.add(parse(key)));
        return services;
    }

    private String pattern(String servicePattern, String groupPattern) {
        return namespace + ">>" + groupPattern + ">>" + servicePattern;
    }

    private static ServiceKey parse(String key) {
        int first = key.indexOf(ServiceKey.SEPARATOR);
        int second = key.indexOf(ServiceKey.SEPARATOR, first + 2);
        return first < 0 || second < 0
                ? new ServiceKey("", "", key)
                : new ServiceKey(key.substring(0, first), key.substring(first + 2, second), key.substring(second + 2));
    }
}

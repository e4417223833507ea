package io.registry.server.core.config;

import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.Losses;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.LossCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the entries that the cluster has {@linkplain Losses lost}, by the contents of their listeners, and stores their marks.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
public final class LostEntries {

    private static final Logger LOG = LoggerFactory.getLogger(LostEntries.class);

    /** No entry can have the empty content, so a client that reports it has no copy. */
    private static final String EMPTY_MD5 = Drafts.md5(new byte[0]);

    private static final int MARKS_PER_COMMAND = 1_000;

    private final PersistentStore store;
    private final PersistentLog log;
    private final LongSupplier wallMillis;

    /** The marks that are not stored yet. They already count on this member, since a read can follow its listener at once. */
    private final Map<ConfigKey, Losses.Mark> unstored = new ConcurrentHashMap<>();

    /** What other members have seen polled, while no mark can be stored. This goes in 2.2.0. */
    private final Set<ConfigKey> heard = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean storing = new AtomicBoolean();

    /** After a failure, the marks wait for {@link #retry}, so that no listener adds a line to the log. */
    private volatile boolean failed;

    /** A lost entry. If it is not {@code absent}, the cluster has an older content of it, from a backup. */
    public record Lost(ConfigKey key, boolean absent, long sinceMillis) {}

    LostEntries(PersistentStore store, PersistentLog log, LongSupplier wallMillis) {
        this.store = store;
        this.log = log;
        this.wallMillis = wallMillis;
    }

    /** Returns whether a listener must keep a content that differs from what it would get. If that is news, it is stored. */
    boolean keeps(PersistentState state, ConfigKey key, GrayClient client, String md5) {
        ConfigTexts texts = state.texts(key);
        boolean hasCopy = md5.length() == EMPTY_MD5.length() && !md5.equals(EMPTY_MD5);
        if (!hasCopy || !state.isUnexplained(key, md5) || followsRelease(state, texts, client)) {
            return texts.spares(client, md5);
        }
        Losses.Mark known = texts.loss();
        if (known == null ? count() < Losses.ENTRIES_MAX : known.takes(md5)) {
            // A release that has begun since the restore must reach its clients, whoever reports first.
            long at = texts.plain() == null
                    ? wallMillis.getAsLong()
                    : state.losses().restoredMillis();
            unstored.merge(key, new Losses.Mark(at, md5), (first, next) -> first.plus(Set.of(md5)));
            storeMarks();
        }
        return true;
    }

    /** A gray release explains the contents of its own clients only. The others may have an edit that a backup lacks. */
    private static boolean followsRelease(PersistentState state, ConfigTexts texts, GrayClient client) {
        return texts.plain() == null ? texts.pick(client) != null : state.isReleasedAnewFor(texts.key(), client);
    }

    /** Returns why a read of an entry without a content is refused, or null. "Not found" would make clients erase their copies. */
    public @Nullable String refusal(ConfigKey key) {
        PersistentState state = store.state();
        // In this order, since a mark is stored before it leaves the others.
        boolean lost = isDue(state, key, unstored.get(key))
                || store.state().texts(key).loss() != null
                || (heard.contains(key) && state.mayBeLost(key));
        // A Dubbo provider publishes its mapping again if it finds none, but not if it falls back on its own copy.
        return !lost || state.configuration().containsKey(key) || Dubbo.isGenerated(key.group(), key.dataId())
                ? null
                : key + ": lost; an application has a content of it, which this cluster neither has nor has deleted"
                        + " (expected: a restore, an import, or its publication or deletion; if the server was wiped on"
                        + " purpose, run 'registry config lost --accept')";
    }

    /** Notes that a client has polled another member with a content of an absent entry. This goes in 2.2.0. */
    public void heardOf(ConfigKey key) {
        if (heard.size() < Losses.ENTRIES_MAX) {
            heard.add(key);
        }
    }

    private static boolean isDue(PersistentState state, ConfigKey key, Losses.@Nullable Mark mark) {
        return mark != null && mark.md5s().stream().anyMatch(md5 -> state.isUnexplained(key, md5));
    }

    /** Returns the lost entries, the stored ones in the order of their keys. The cost follows what is taken of them. */
    public Stream<Lost> list() {
        PersistentState state = store.state();
        Map<ConfigKey, Losses.Mark> stored = state.losses().marks();
        return Stream.concat(
                        stored.entrySet().stream(),
                        unstored.entrySet().stream()
                                .filter(each -> !stored.containsKey(each.getKey())
                                        && isDue(state, each.getKey(), each.getValue())))
                .map(each -> new Lost(
                        each.getKey(),
                        !state.configuration().containsKey(each.getKey()),
                        each.getValue().atMillis()));
    }

    /** Returns an upper bound for the size of the {@link #list}, which is exact once all marks are stored. */
    public int count() {
        return store.state().losses().marks().size() + unstored.size();
    }

    /** Gives up all lost contents: their listeners get what is stored, or learn of a deletion. */
    public CompletionStage<?> accept() {
        return log.propose(new LossCommand.AcceptLosses());
    }

    Losses losses() {
        return store.state().losses();
    }

    /** Returns whether the cluster has entries or marks, so that applications have probably come, and it can store marks. */
    boolean isInUse() {
        return canStore() && !(store.state().configuration().isEmpty() && count() == 0);
    }

    /** Until an upgrade from 2.0.0 is finalized, marks stay on their member. This goes in 2.2.0. */
    public boolean canStore() {
        return FeatureLevel.of(store.state()) >= FeatureLevel.VERSION_2_1;
    }

    void endRecovery(long restoredMillis) {
        if (log.leads()) {
            var unused = propose(new LossCommand.EndRecovery(restoredMillis));
        }
    }

    void retry() {
        failed = false;
        storeMarks();
    }

    /** Proposes one command at a time, so the marks that are found meanwhile share the next. */
    private void storeMarks() {
        if (failed || unstored.isEmpty() || !canStore() || !storing.compareAndSet(false, true)) {
            return;
        }
        Map<ConfigKey, Losses.Mark> marks = unstored.entrySet().stream()
                .limit(MARKS_PER_COMMAND)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        var unused = propose(new LossCommand.MarkLost(marks)).thenAccept(stored -> {
            if (stored) {
                marks.forEach(unstored::remove);
            }
            failed = !stored;
            storing.set(false);
            storeMarks();
        });
    }

    private CompletionStage<Boolean> propose(PersistentCommand command) {
        return CompletableFuture.completedFuture(command)
                .thenCompose(log::propose)
                .handle((result, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                "failed to store what is known of lost entries, will retry: cause={}",
                                failure.toString());
                    }
                    return failure == null;
                });
    }
}

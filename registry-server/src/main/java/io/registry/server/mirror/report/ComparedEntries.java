package io.registry.server.mirror.report;

import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.NacosOwn;
import io.registry.server.remote.RemoteException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latest comparison of each namespace's configuration entries, by the MD5 of their texts. It holds the other side's
 * list for one namespace at a time, and keeps only {@link Remarks}.
 *
 * <p><b>Threading</b>: one thread, which blocks.
 */
final class ComparedEntries {

    /** Nacos 2 sends all texts with a list, so it gets this many times as long off as it has worked. */
    private static final int PAUSE_FACTOR = 20;

    private static final int PAUSE_INTERVALS_MAX = 12;

    private final OtherSide other;
    private final Supplier<PersistentState> state;
    private final LongSupplier wallMillis;
    private final long pauseMillisMax;

    /** The one that is read next comes first. */
    private final Map<String, Remarks> namespaces = new LinkedHashMap<>();

    private long readMillis;
    private long pauseMillis;

    ComparedEntries(OtherSide other, Supplier<PersistentState> state, Duration interval, LongSupplier wallMillis) {
        this.other = other;
        this.state = state;
        this.wallMillis = wallMillis;
        this.pauseMillisMax = PAUSE_INTERVALS_MAX * interval.toMillis();
    }

    /** Reads namespaces in turn for about {@code max}, unless the other side has its pause. Returns the remarks of all. */
    Map<String, Remarks> round(Set<String> all, Duration max) throws InterruptedException {
        namespaces.keySet().retainAll(all);
        all.forEach(each -> namespaces.computeIfAbsent(each, id -> new Remarks().add(Remark.ENTRIES_UNREAD, id)));
        long begunMillis = wallMillis.getAsLong();
        // The clock may have been set back.
        if (Math.abs(begunMillis - readMillis) >= pauseMillis) {
            for (String namespace : List.copyOf(namespaces.keySet())) {
                namespaces.remove(namespace);
                namespaces.put(namespace, read(namespace));
                readMillis = wallMillis.getAsLong();
                if (readMillis - begunMillis > max.toMillis()) {
                    break;
                }
            }
            pauseMillis = Math.min(pauseMillisMax, PAUSE_FACTOR * (readMillis - begunMillis));
        }
        return Map.copyOf(namespaces);
    }

    void forget() {
        namespaces.clear();
        pauseMillis = 0;
    }

    private Remarks read(String namespace) throws InterruptedException {
        try {
            return compare(namespace, other.entries(namespace), state.get());
        } catch (RemoteException e) {
            return e.isDenial()
                    ? new Remarks().add(Remark.ENTRIES_DENIED, namespace)
                    : new Remarks().add(Remark.ENTRIES_UNREAD, namespace + ": " + e.getMessage());
        }
    }

    private Remarks compare(String namespace, Map<ConfigKey, Listed> there, PersistentState state) {
        Map<ConfigKey, ConfigEntry> here = ConfigKey.within(namespace, state.configuration());
        Set<ConfigKey> keys = new TreeSet<>(there.keySet());
        keys.addAll(here.keySet());
        keys.removeIf(key -> Dubbo.isDefinition(key.group(), key.dataId()));
        Remarks remarks = new Remarks();
        for (ConfigKey key : keys) {
            ConfigEntry entry = here.get(key);
            String ours = entry == null ? null : entry.md5();
            Listed row = there.get(key);
            String theirs = row == null ? null : row.md5();
            boolean ai = row != null ? row.isAi() : entry != null && NacosOwn.isAi(key, entry.tags());
            // Nacos changes these by itself, or for clients that cannot move.
            if (other.hasOwnData() && (ai || NacosOwn.isBookkeeping(key))) {
                if (row != null && !NacosOwn.isBookkeeping(key)) {
                    remarks.add(
                            NacosOwn.isMcpServer(key) ? Remark.ENTRIES_MCP : Remark.ENTRIES_AI, ImportMark.name(key));
                }
                continue;
            }
            if (!Objects.equals(ours, theirs)) {
                remarks.add(difference(ours, theirs, ImportMark.md5(state, key)), ImportMark.name(key));
            }
            if (theirs != null && Dubbo.isForDiscovery(key.group(), key.dataId())) {
                remarks.add(Remark.ENTRIES_PUBLISHED, ImportMark.name(key));
            }
        }
        return remarks;
    }

    /** Tells which side has changed an entry since both had the text {@code agreed}. Null stands for no entry. */
    private static Remark difference(@Nullable String ours, @Nullable String theirs, @Nullable String agreed) {
        if (ours != null && ours.equals(agreed)) {
            return theirs == null ? Remark.ENTRIES_DELETED_THERE : Remark.ENTRIES_STALE;
        }
        if (theirs == null || theirs.equals(agreed)) {
            return Remark.ENTRIES_CHANGED_HERE;
        }
        return agreed == null && ours == null ? Remark.ENTRIES_MISSING : Remark.ENTRIES_CONFLICTING;
    }
}

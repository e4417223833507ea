package io.registry.server.core.config;

import io.registry.distro.port.DistroTimer;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts.Served;
import io.registry.server.core.model.config.GrayClient;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Forces nacos-client to refresh after a rollback. That client calls a listener only for a content whose MD5 differs from that of its
 * last successful call. After a failed refresh it therefore ignores the return of the good content, and Spring Cloud Alibaba keeps
 * the bad values.
 *
 * <p>So for {@link #DURATION} after this member has applied a command that asks for it, listeners of Nacos's clients get an {@link
 * InterimContent}, and then the stored one. Every member derives the same bytes, so a client may move meanwhile. Nothing is stored: a
 * member that restarts serves the stored content, and so does every member as soon as a later write has changed that.
 *
 * <p>A client that already has the stored content, as one that starts meanwhile, is left alone. The exception is a command that alters
 * nothing, since that repeats a rollback for the clients which have ignored it.
 *
 * <p><b>Threading</b>: {@link #begin} on the loop; the rest from any thread.
 */
public final class ForcedRefreshes {

    /** nacos-client skips a content while its listener is busy, and tries again after 5 s. */
    public static final Duration DURATION = Duration.ofSeconds(10);

    private final class Refresh {
        final ConfigChange change;
        final boolean repeats;

        /** By the MD5 that they derive from. Only an entry that somebody asks for costs anything. */
        final Map<String, Optional<ConfigEntry>> interims = new ConcurrentHashMap<>();

        Refresh(ConfigChange change) {
            this.change = change;
            this.repeats = change.before().equals(change.after());
        }

        @Nullable
        Served interim(GrayClient client) {
            Served after = change.after().pick(client);
            Served source = after == null ? change.before().pick(client) : after;
            boolean reached = repeats
                    ? after != null && after.rule() == null
                    : !change.before().md5(client).equals(change.after().md5(client));
            if (source == null || !reached) {
                return null;
            }
            return interims.computeIfAbsent(
                            source.entry().md5(),
                            md5 -> Optional.ofNullable(
                                    contents.of(change.key(), source.entry(), source.type(), after == null)))
                    .map(entry -> new Served(entry, source.rule(), source.type(), source.changedMillis()))
                    .orElse(null);
        }
    }

    private final Encryption encryption;
    private final InterimContent contents;

    /** Soft, since no limit counts the replaced contents. A client whose refresh is collected catches up when it next listens. */
    private final Map<ConfigKey, SoftReference<Refresh>> running = new ConcurrentHashMap<>();

    ForcedRefreshes(Encryption encryption) {
        this.encryption = encryption;
        this.contents = new InterimContent(encryption);
    }

    /** Returns why the listeners that get or lose this content cannot be forced to refresh; null if they can. */
    public Fault.@Nullable Note obstacle(ConfigKey key, ConfigEntry entry) {
        return contents.obstacle(key, entry);
    }

    /** {@code outdated} notifies the listeners of an entry that hold one of some MD5s. */
    public void begin(List<ConfigChange> changes, DistroTimer timer, BiConsumer<ConfigKey, Set<String>> outdated) {
        Map<ConfigKey, SoftReference<Refresh>> begun = new HashMap<>();
        for (ConfigChange change : changes) {
            ConfigKey key = change.key();
            Refresh refresh = new Refresh(change);
            SoftReference<Refresh> reference = new SoftReference<>(refresh);
            begun.put(key, reference);
            end(running.put(key, reference), outdated);
            ConfigEntry stored = change.after().plain();
            if (refresh.repeats && stored != null && obstacle(key, stored) == null) {
                outdated.accept(key, md5s(key, stored));
            }
        }
        var unused = timer.after(
                DURATION,
                () -> begun.forEach(
                        (key, reference) -> end(running.remove(key, reference) ? reference : null, outdated)));
    }

    private void end(@Nullable SoftReference<Refresh> reference, BiConsumer<ConfigKey, Set<String>> outdated) {
        Refresh refresh = reference == null ? null : reference.get();
        if (refresh != null) {
            ConfigKey key = refresh.change.key();
            refresh.interims
                    .values()
                    .forEach(interim -> interim.ifPresent(entry -> outdated.accept(key, md5s(key, entry))));
        }
    }

    /** A client that reads over HTTP knows the MD5 of the decrypted content. */
    private Set<String> md5s(ConfigKey key, ConfigEntry entry) {
        return new HashSet<>(List.of(entry.md5(), encryption.md5(key, entry)));
    }

    /**
     * Returns what is due to a listener: an interim content, or else the stored one. Reads and comparisons must both ask.
     *
     * @param heldMd5 that of the listener's copy; null for a read over HTTP, which does not tell
     */
    public @Nullable Served due(ConfigKey key, GrayClient client, @Nullable String heldMd5, @Nullable Served stored) {
        SoftReference<Refresh> reference = running.get(key);
        Refresh refresh = reference == null ? null : reference.get();
        String md5 = stored == null ? "" : stored.entry().md5();
        if (refresh == null
                || client.isOurs()
                || !md5.equals(refresh.change.after().md5(client))) {
            return stored;
        }
        boolean current = md5.equals(heldMd5)
                || stored != null && encryption.md5(key, stored.entry()).equals(heldMd5);
        // A long poll names no version, and must be content with either, since its read may get either.
        Served interim = current && (!refresh.repeats || client.version().isEmpty()) ? null : refresh.interim(client);
        return interim == null ? stored : interim;
    }
}

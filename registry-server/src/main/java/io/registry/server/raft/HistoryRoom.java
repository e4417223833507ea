package io.registry.server.raft;

import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.raft.disk.DiskBudget;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the history of configuration entries from filling the disks of a majority, which would stop all writes. What gives
 * way is lost on every member. So the bound is one that a majority has needed {@linkplain DiskBudget#lastingHistoryMax for
 * a while}; a minority that is short of space runs out of it instead.
 *
 * <p>The writes of a member that is short carry the bound; for those of others it proposes a trim. Both go through the log,
 * so all members keep the same versions.
 *
 * <p>At that bound, the history shrinks to about a fifth of the space that the Raft log and its reserve leave.
 *
 * <p><b>Threading</b>: {@link #check} on one thread; {@link #bytesMax} from any.
 */
final class HistoryRoom {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryRoom.class);

    private final DiskBudget disk;
    private final PersistentStore store;
    private final PersistentLog log;
    private final Supplier<CompletableFuture<List<Long>>> others;

    private volatile long bytesMax = Long.MAX_VALUE;
    private CompletableFuture<?> trimming = CompletableFuture.completedFuture(null);
    private boolean warned;

    /** {@code others} asks for the room of each other member. */
    HistoryRoom(
            DiskBudget disk, PersistentStore store, PersistentLog log, Supplier<CompletableFuture<List<Long>>> others) {
        this.disk = disk;
        this.store = store;
        this.log = log;
        this.others = others;
    }

    /** Asks the other members for their room. One that does not answer counts as having enough. */
    static CompletableFuture<List<Long>> ask(@Nullable GroupParts parts, GroupMembership membership, Executor threads) {
        return parts == null
                ? CompletableFuture.completedFuture(List.of())
                : CompletableFuture.supplyAsync(
                        () -> membership.others().stream()
                                .map(member -> ask(parts.group(), member.raft()))
                                .toList(),
                        threads);
    }

    private static long ask(Group group, String address) {
        try {
            return group.status(address).historyRoom();
        } catch (IOException e) {
            LOG.debug("no answer about the room for versions: member={}", address, e);
            return Long.MAX_VALUE;
        }
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Call about once a second, while no snapshot is being written. */
    void check() {
        // A member that is behind may be receiving a snapshot, which takes space only for a while.
        if (!log.staleness().isCurrent()) {
            return;
        }
        disk.measureHistoryMax();
        long own = disk.lastingHistoryMax();
        long present = store.state().history().bytes();
        warnIfNearlyFull(present, own);
        if (!trimming.isDone()) {
            return;
        }
        if (present < own / 2) {
            bytesMax = Long.MAX_VALUE;
            return;
        }
        // Within the stage, because a rejection by busy threads would otherwise end the node.
        trimming = CompletableFuture.completedFuture(others)
                .thenCompose(Supplier::get)
                .thenCompose(rooms -> limit(ofMajority(own, rooms)))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        LOG.debug("versions not dropped, retrying", failure);
                    }
                });
    }

    /** Returns the size beyond which a majority is short of room. */
    private static long ofMajority(long own, List<Long> others) {
        List<Long> rooms =
                Stream.concat(Stream.of(own), others.stream()).sorted().toList();
        return rooms.get(rooms.size() / 2);
    }

    private CompletableFuture<?> limit(long room) {
        bytesMax = room;
        return store.state().history().bytes() > room
                ? log.propose(new ConfigCommand.TrimHistory(0, room, HistoryRules.CURRENT))
                        .toCompletableFuture()
                : CompletableFuture.completedFuture(null);
    }

    private void warnIfNearlyFull(long present, long room) {
        if (present < room / 2) {
            warned = false;
        } else if (!warned && present > room / 4 * 3) {
            warned = true;
            LOG.warn(
                    "this disk is short of space for the history of configuration entries; beyond the limit, versions are"
                            + " dropped if a majority of the members is short, and otherwise this disk may fill up: bytes={}"
                            + " limit={}",
                    present,
                    room);
        }
    }
}

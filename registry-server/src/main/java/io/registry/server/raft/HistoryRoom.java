package io.registry.server.raft;

import io.registry.server.core.persistent.HistoryRules;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the history of configuration entries within what this member's disk can spare. The member's own writes carry that
 * bound; for those of others it proposes a trim. Both go through the log, so all members keep the same versions.
 * What they drop is lost, so a shortage counts only once it has lasted.
 *
 * <p><b>Threading</b>: {@link #check} on one thread; {@link #bytesMax} from any.
 */
final class HistoryRoom {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryRoom.class);

    /** The bound is the highest that so many checks in a row have found. */
    static final int CHECKS_OF_A_SHORTAGE = 60;

    private final DiskBudget disk;
    private final PersistentStore store;
    private final PersistentLog log;

    private final Queue<Long> found = new ArrayDeque<>();

    private volatile long bytesMax = Long.MAX_VALUE;
    private CompletableFuture<?> trimming = CompletableFuture.completedFuture(null);
    private boolean warned;

    HistoryRoom(DiskBudget disk, PersistentStore store, PersistentLog log) {
        this.disk = disk;
        this.store = store;
        this.log = log;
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
        if (found.size() == CHECKS_OF_A_SHORTAGE) {
            found.remove();
        }
        found.add(disk.historyMax());
        long room = Collections.max(found);
        long present = store.state().history().bytes();
        bytesMax = room;
        warnIfNearlyFull(present, room);
        if (present > room && trimming.isDone()) {
            trimming = CompletableFuture.completedFuture(
                            new PersistentCommand.TrimHistory(0, room, HistoryRules.of(log)))
                    .thenCompose(log::propose)
                    .whenComplete((result, failure) -> {
                        if (failure != null) {
                            LOG.debug("versions not dropped, retrying", failure);
                        }
                    });
        }
    }

    private void warnIfNearlyFull(long present, long room) {
        if (present < room / 2) {
            warned = false;
        } else if (!warned && present > room / 4 * 3) {
            warned = true;
            LOG.warn(
                    "this disk limits the history of configuration entries; beyond the limit, all members drop the oldest"
                            + " versions: bytes={} limit={}",
                    present,
                    room);
        }
    }
}

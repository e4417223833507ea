package io.registry.server.raft;

import io.registry.server.core.persistent.CommandResult;
import org.jspecify.annotations.Nullable;

/**
 * The results of the latest commands by their index. Every member applies every command with the same result, so the
 * member that proposed one needs only its index from the leader, of whatever version.
 *
 * <p><b>Threading</b>: guarded by its owner.
 */
final class RecentResults {

    /** Far more than are committed before a proposal times out. */
    private static final int KEPT = 1 << 15;

    private final @Nullable CommandResult[] results = new CommandResult[KEPT];
    private long first;
    private long last = -1;

    void add(long index, CommandResult result) {
        results[(int) (index % KEPT)] = result;
        last = index;
    }

    /** Records that a snapshot has replaced the commands up to an index. Those applied before are forgotten too. */
    void skipTo(long index) {
        first = index + 1;
    }

    /** Returns the result of the command at an index, or null if it is not known. */
    @Nullable
    CommandResult get(long index) {
        return index < first || index > last || last - index >= KEPT ? null : results[(int) (index % KEPT)];
    }
}

package io.registry.server.raft.disk;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Checks that the local disk has room for a command: on the member that is called, and again on the leader.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public record DiskSpaceCheck(DiskBudget disk, PersistentStore store) {

    /** Any command that only names one target is shorter. */
    private static final int REMOVAL_BYTES_MAX = 4 << 10;

    /** Throws {@code STORAGE} unless there is room. A removal may use the reserve, because it makes room. */
    public void check(byte[] entry) {
        if (!disk.hasRoom() && !(isRemoval(entry) && disk.fits(entry.length)) && !isPaddingThatFits(entry)) {
            throw new RegistryException(ErrorCode.STORAGE, disk.refusal());
        }
    }

    /** A purge needs it, and then deletes the whole segment. */
    private boolean isPaddingThatFits(byte[] entry) {
        return entry.length > REMOVAL_BYTES_MAX
                && disk.fits(LogSizes.SEGMENT_BYTES_MAX)
                && Arrays.equals(entry, CommandCodec.encode(LogErasure.padding()));
    }

    private boolean isRemoval(byte[] entry) {
        PersistentCommand command = CommandCodec.decode(ByteBuffer.wrap(entry));
        if (entry.length > REMOVAL_BYTES_MAX
                && !(command instanceof ConfigCommand.ChangeConfigs set
                        && set.steps().stream().allMatch(step -> step.edit() == null && step.versionId() == 0))) {
            return false;
        }
        // Versions do not count as growth, but they may be what keeps a snapshot from fitting.
        return command instanceof ConfigCommand.TrimHistory
                || command instanceof ConfigCommand.PurgeHistory
                || store.growth(command) < 0;
    }
}

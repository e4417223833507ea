package io.registry.server.raft.disk;

import io.registry.server.codec.DecodeException;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.StateCodec;
import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;

/**
 * The snapshots of one Raft log on disk. Only the latest is kept, because the log before it is gone. Ratis receives a
 * leader's snapshot below {@code tmp} and then puts that directory in the place of {@code sm}; it neither syncs the file
 * nor removes what a broken transfer leaves.
 *
 * <p><b>Threading</b>: thread-safe, if writing and installing exclude each other.
 */
public final class SnapshotFiles {

    private static final SnapshotRetentionPolicy LATEST_ONLY = new SnapshotRetentionPolicy() {
        @Override
        public int getNumSnapshotsRetained() {
            return 1;
        }
    };

    /** The leader gives up a transfer long before it has stood still for so many checks. */
    private static final int CHECKS_OF_A_BROKEN_TRANSFER = 30;

    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final Path root;
    private final Path snapshots;
    private final Path transfers;
    private long transferredBytes;
    private int checksWithoutProgress;

    /** {@code root} is the directory of the Raft group. */
    public SnapshotFiles(Path root) {
        this.root = root;
        this.snapshots = root.resolve("sm");
        this.transfers = root.resolve("tmp");
    }

    public SimpleStateMachineStorage storage() {
        return storage;
    }

    /** Removes what an interrupted write or transfer has left. Call before Ratis opens the log. */
    public void recover() throws IOException {
        discardTransfers();
        for (Path aside : list(root, "sm.tmp*")) {
            if (list(snapshots, "snapshot.*").isEmpty()) {
                // An installation ended between moving the old snapshot aside and moving the new one in.
                Files.deleteIfExists(snapshots);
                Files.move(aside, snapshots);
            } else {
                FileUtils.deleteFully(aside);
            }
        }
        for (Path unfinished : list(snapshots, "*.tmp")) {
            Files.delete(unfinished);
        }
    }

    /** Returns the index of the latest snapshot's last entry; -1 if there is none. Works before Ratis opens the log. */
    public long latestIndex() throws IOException {
        return list(snapshots, "snapshot.*").stream()
                .map(file -> SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(
                        file.getFileName().toString()))
                .filter(Matcher::matches)
                .mapToLong(name -> Long.parseLong(name.group(2)))
                .max()
                .orElse(-1);
    }

    /** Reads a snapshot, or throws {@link UnusableLogException}. */
    public static PersistentState read(SingleFileSnapshotInfo snapshot) throws UnusableLogException {
        Path file = snapshot.getFile().getPath();
        try (InputStream in = Files.newInputStream(file)) {
            return StateCodec.read(in);
        } catch (IOException | DecodeException e) {
            throw new UnusableLogException("the snapshot cannot be read: " + file + ": " + e.getMessage() + "; "
                    + UnusableLogException.REMEDY);
        }
    }

    /** Writes a snapshot and deletes the earlier ones. After a failure nothing of it is left. */
    public void write(PersistentState state, TermIndex at) throws IOException {
        Path file = storage.getSnapshotFile(at.getTerm(), at.getIndex()).toPath();
        AtomicFile.write(file, out -> StateCodec.write(state, out));
        MD5Hash sum;
        try {
            sum = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        } catch (RuntimeException e) {
            Files.delete(file);
            throw e;
        }
        // The checksum file must be durable before the earlier snapshot goes.
        AtomicFile.syncDirectory(snapshots);
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, sum), at));
        storage.cleanupOldSnapshots(LATEST_ONLY);
    }

    /** Returns the size of the latest snapshot; 0 if there is none. */
    long latestBytes() {
        SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        return latest == null ? 0 : latest.getFile().getFileSize();
    }

    public void discardTransfers() throws IOException {
        for (Path transfer : list(transfers, "*")) {
            FileUtils.deleteFully(transfer);
        }
    }

    /**
     * Deletes the earlier snapshots that a crash has left, and a broken transfer. Call about once a second, on one thread.
     *
     * @return false while a transfer may be under way
     */
    boolean keepOnlyLatest() throws IOException {
        long latest = storage.getLatestSnapshot().getIndex();
        for (Path file : list(snapshots, "snapshot.*")) {
            Matcher name = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(
                    file.getFileName().toString());
            if (name.lookingAt() && Long.parseLong(name.group(2)) < latest) {
                Files.deleteIfExists(file);
            }
        }
        AtomicFile.syncDirectory(snapshots);
        if (list(transfers, "*").isEmpty()) {
            checksWithoutProgress = 0;
            return true;
        }
        long bytes = DiskBudget.bytes(transfers.toFile());
        checksWithoutProgress = bytes == transferredBytes ? checksWithoutProgress + 1 : 0;
        transferredBytes = bytes;
        if (checksWithoutProgress >= CHECKS_OF_A_BROKEN_TRANSFER) {
            discardTransfers();
        }
        return false;
    }

    /** Makes a received snapshot durable, before Ratis deletes the one that it replaces and the log. */
    public void syncTransfers() throws IOException {
        for (Path transfer : list(transfers, "*")) {
            for (Path file : list(transfer, "*")) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.force(true);
                }
            }
            AtomicFile.syncDirectory(transfer);
        }
    }

    /** Makes the installation of a snapshot durable, and makes it the latest. */
    public void installed() {
        AtomicFile.syncDirectory(root);
        storage.loadLatestSnapshot();
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
                files.forEach(found::add);
            }
        }
        return found;
    }
}

package io.registry.server.raft;

import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.LossCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.raft.disk.LogSizes;
import io.registry.server.raft.disk.SnapshotFiles;
import io.registry.server.raft.disk.UnusableLogException;
import io.registry.server.raft.disk.VoteFile;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.SizeInBytes;

/**
 * Makes a stopped member the only one of its cluster, after a majority was lost. Its whole log becomes one snapshot,
 * including entries that it does not know to be committed: the lost members may have acknowledged them.
 *
 * <p>Lost members must do no harm if they return. The survivor and its cluster therefore take new ids, which makes them
 * foreign nodes. Its log continues far beyond theirs, so that those of a version without cluster ids take its list as newer.
 *
 * <p><b>Threading</b>: one thread, which holds the lock of the data directory.
 */
public final class ForcedCluster {

    /** More entries than any lost member can be ahead. */
    private static final long INDEX_GAP = 1_000_000_000;

    private final Path root;
    private final MembersFile membersFile;
    private final SnapshotFiles snapshots;
    private final List<ClusterMember> members;
    private final ClusterMember self;
    private final PersistentStore store = new PersistentStore();
    private final List<Path> segments = new ArrayList<>();
    private TermIndex last = TermIndex.valueOf(0, -1);
    private final ArrayDeque<Long> unconfirmed = new ArrayDeque<>();

    private ForcedCluster(Path root, MembersFile membersFile, List<ClusterMember> members, ClusterMember self) {
        this.root = root;
        this.membersFile = membersFile;
        this.snapshots = new SnapshotFiles(root);
        this.members = members;
        this.self = self;
    }

    /**
     * Reads a member's state. Like a start, it only removes what a crash has left unfinished.
     *
     * @param directory that of the Raft log
     * @throws IOException if it is not a member's, or damaged
     */
    public static ForcedCluster read(Path directory, NodeId id) throws IOException {
        MembersFile file = new MembersFile(directory);
        KnownMembers known = file.read();
        // An interrupted run may have stored the new list but not the new id.
        boolean interrupted = known.index() >= INDEX_GAP && known.members().size() == 1 && !known.left();
        ClusterMember self = known.members().stream()
                .filter(each -> interrupted || each.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IOException(directory.getParent() + ": "
                        + (known.members().isEmpty() ? "belongs to no cluster" : "is not that of a member")
                        + " (expected: the data directory of a surviving member)"));
        ForcedCluster survivor = new ForcedCluster(groupDirectory(directory), file, known.members(), self);
        survivor.replay();
        return survivor;
    }

    private static Path groupDirectory(Path directory) throws IOException {
        List<Path> groups = RaftMember.directories(directory);
        if (groups.size() != 1) {
            throw new IOException(directory + ": " + groups.size() + " Raft logs (expected: one)");
        }
        return groups.get(0);
    }

    private void replay() throws IOException {
        RaftMember.recover(root);
        new VoteFile(root.resolve("current")).recover();
        try (RaftStorage storage = StorageImplUtils.newRaftStorage(
                root.toFile(), SizeInBytes.ZERO, RaftStorage.StartupOption.RECOVER, CorruptionPolicy.EXCEPTION)) {
            storage.initialize();
            snapshots.storage().init(storage);
            SingleFileSnapshotInfo snapshot = snapshots.storage().getLatestSnapshot();
            if (snapshot != null) {
                store.restore(SnapshotFiles.read(snapshot));
                last = snapshot.getTermIndex();
            }
            for (LogSegmentPath segment : LogSegmentPath.getLogSegmentPaths(storage)) {
                segments.add(segment.getPath());
                LogSegment.readSegmentFile(
                        segment.getPath().toFile(),
                        segment.getStartEnd(),
                        SizeInBytes.valueOf(LogSizes.ENTRY_BYTES_MAX),
                        CorruptionPolicy.EXCEPTION,
                        null,
                        this::apply);
            }
        } catch (DecodeException | IllegalStateException e) {
            throw new UnusableLogException("the log in " + root + " cannot be read: " + e.getMessage());
        }
        if (last.getIndex() < 0) {
            throw new UnusableLogException("the log in " + root + " is empty (expected: that of a surviving member)");
        }
    }

    private void apply(LogEntryProto entry) {
        if (entry.getIndex() <= last.getIndex()) {
            return;
        }
        if (entry.getIndex() != last.getIndex() + 1) {
            throw new IllegalStateException("entry " + entry.getIndex() + " follows entry " + last.getIndex());
        }
        last = TermIndex.valueOf(entry);
        if (entry.hasStateMachineLogEntry()) {
            store.apply(CommandCodec.decode(
                    entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
            unconfirmed.add(entry.getIndex());
        } else if (entry.hasMetadataEntry()) {
            unconfirmed.removeIf(index -> index <= entry.getMetadataEntry().getCommitIndex());
        }
    }

    /** Returns the members that the cluster has lost. */
    public List<ClusterMember> others() {
        return members.stream().filter(each -> !each.equals(self)).toList();
    }

    public String address() {
        return self.http();
    }

    /** Returns the term of the last entry. Of two survivors, the one with the later term and then index knows more. */
    public long term() {
        return last.getTerm();
    }

    public long index() {
        return last.getIndex();
    }

    /** Returns the number of changes at the end of the log that are kept although their commit is unknown. */
    public int unconfirmed() {
        return unconfirmed.size();
    }

    public PersistentState state() {
        return store.state();
    }

    /** Rewrites the log and the member list; the caller then stores the id. If interrupted, it must be repeated. */
    public void force(NodeId newId, long wallMillis) throws IOException {
        ClusterMember only = new ClusterMember(newId, self.http(), self.cluster(), self.raft());
        TermIndex at = TermIndex.valueOf(last.getTerm(), last.getIndex() + INDEX_GAP);
        String clusterId = ClusterIdentity.newId();
        store.apply(ClusterIdentity.commit(clusterId));
        if (FeatureLevel.of(store.state()) >= FeatureLevel.VERSION_2_1) {
            // Applications may have contents that the survivor had not received.
            store.apply(new LossCommand.BeginRecovery(wallMillis));
        }
        snapshots.write(store.state(), at);
        for (Path segment : segments) {
            Files.delete(segment);
        }
        LogEntryProto configuration = LogEntryProto.newBuilder()
                .setTerm(at.getTerm())
                .setIndex(at.getIndex())
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(RaftMember.peer(only).getRaftPeerProto()))
                .build();
        AtomicFile.write(root.resolve("current").resolve("raft-meta.conf"), configuration.toByteArray());
        membersFile.write(new KnownMembers(at.getIndex(), List.of(only), false, clusterId));
    }
}

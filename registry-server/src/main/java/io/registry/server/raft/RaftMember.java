package io.registry.server.raft;

import com.google.common.hash.Hashing;
import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.raft.disk.LogFiles;
import io.registry.server.raft.disk.SnapshotFiles;
import io.registry.server.raft.disk.VoteFile;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * One Ratis server over the Raft log's files. It cannot be reopened after closing.
 *
 * <p>A leader appends nothing after 3 s without a majority, but keeps the lead for 20 s while writes arrive. So few
 * writes have an unknown outcome, and followers that were only stalled go on without an election, which would fail
 * further writes.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class RaftMember implements AutoCloseable {

    private static final int TRANSFER_MILLIS = 5_000;

    /** How long a transfer waits for the entries in flight. New ones wait meanwhile, for {@link Forwarding#TIMEOUT}. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(1);

    /** Ratis has no event for the end of a leadership, or for a log that has settled. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** Less than a member waits for the commit index. */
    private static final int CONFIRM_MILLIS = 1_500;

    /**
     * A leader appends nothing while a majority has been silent for longer. Followers that are quick enough for a write
     * to succeed answer within a heartbeat's interval plus {@link Forwarding#TIMEOUT}.
     */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

    /**
     * For how much silence a leader keeps the lead while writes arrive. A majority that was only stalled or restarting
     * can then go on at once, where an election would fail further writes.
     */
    private static final Duration LEAD_KEPT = Duration.ofSeconds(20);

    private final RaftServer server;
    private final RaftGroupId group;
    private final StoreStateMachine machine;
    private final @Nullable GroupTransport transport;
    private final VoteFile vote;
    private final long committedAtOpening;
    private final AppendOrder appends = new AppendOrder();
    private final SnapshotOrder chunks = new SnapshotOrder();
    private final SyncLag syncs = new SyncLag();
    private final ClientId proposer = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private volatile boolean transferring;

    private RaftMember(
            RaftServer server,
            RaftGroupId group,
            StoreStateMachine machine,
            @Nullable GroupTransport transport,
            VoteFile vote)
            throws IOException {
        this.server = server;
        this.group = group;
        this.machine = machine;
        this.transport = transport;
        this.vote = vote;
        this.committedAtOpening = committed();
    }

    /**
     * Removes what a crash has left unfinished. Call before {@link #open}.
     *
     * @param directory that of the group
     * @return the last index that the files hold; -1 if there are none
     * @throws UnusableLogException if the files are corrupt or have a gap
     */
    static long recover(Path directory) throws IOException {
        LogFiles files = new LogFiles(directory.resolve("current"));
        var segments = files.check();
        SnapshotFiles snapshots = new SnapshotFiles(directory);
        snapshots.recover();
        return files.lastIndex(snapshots.latestIndex(), segments);
    }

    /** Makes the entries durable that Ratis will take for synced; see {@link LogFiles#sync}. Call after {@link #recover}. */
    static void sync(Path directory) throws IOException {
        new LogFiles(directory.resolve("current")).sync();
    }

    /**
     * Opens the log, blocking while its files are read.
     *
     * @param members used if the log has no configuration yet; a node that is not listed waits to be added
     * @param transport null for a standalone node
     * @param syncNanos receives the time of each sync of the log
     * @throws UnusableLogException if the files are corrupt or in an unknown format
     */
    static RaftMember open(
            RaftConfig config,
            RaftProperties settings,
            StoreStateMachine machine,
            List<ClusterMember> members,
            @Nullable GroupTransport transport,
            LongConsumer syncNanos)
            throws IOException {
        RaftGroupId group = groupId(config.cluster());
        VoteFile vote = new VoteFile(directory(config).resolve("current"));
        vote.recover();
        RaftPeerId self = RaftPeerId.valueOf(config.self().id().value());
        List<RaftPeer> peers = members.stream().map(RaftMember::peer).toList();
        boolean among = peers.stream().anyMatch(peer -> peer.getId().equals(self));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(group, among ? peers : List.of()))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(settings)
                .setParameters(TransportType.parameters(maker(transport)))
                .setStateMachine(machine)
                .build();
        Runnable release = SyncTimer.install(RaftGroupMemberId.valueOf(self, group), syncNanos);
        try {
            server.start();
            if (transport != null) {
                machine.readLineage();
                transport.guard(vote);
            }
            return new RaftMember(server, group, machine, transport, vote);
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        } finally {
            release.run();
        }
    }

    static Path directory(RaftConfig config) {
        return config.directory().resolve(groupId(config.cluster()).getUuid().toString());
    }

    /** Returns the directories that hold a log, under any cluster name. */
    static List<Path> directories(Path parent) throws IOException {
        try (Stream<Path> children = Files.list(parent)) {
            return children.filter(each -> Files.isDirectory(each.resolve("current")))
                    .toList();
        }
    }

    private static RaftGroupId groupId(String cluster) {
        byte[] hash =
                Hashing.sha256().hashString(cluster, StandardCharsets.UTF_8).asBytes();
        return RaftGroupId.valueOf(ByteString.copyFrom(Arrays.copyOf(hash, 16)));
    }

    private static TransportType.Maker maker(@Nullable GroupTransport transport) {
        if (transport == null) {
            return member -> new SoloTransport();
        }
        return new TransportType.Maker() {
            @Override
            public RaftServerRpc make(RaftServer member) {
                return transport;
            }

            @Override
            public void track(FollowerAppender appender) {
                transport.track(appender);
            }
        };
    }

    static RaftPeer peer(ClusterMember member) {
        RaftPeer.Builder peer = RaftPeer.newBuilder()
                .setId(RaftPeerId.valueOf(member.id().value()))
                .setClientAddress(member.http())
                .setAdminAddress(member.cluster());
        return member.raft().isEmpty()
                ? peer.build()
                : peer.setAddress(member.raft()).build();
    }

    /** Ratis reports an error either in the reply or by failing the future. */
    CompletableFuture<RaftClientReply> submit(byte[] entry) throws IOException {
        if (transferring) {
            return CompletableFuture.failedFuture(Refusal.noLeader());
        }
        RaftServer.Division division = server.getDivision(group);
        // Ratis looks for a lost majority only after 2 s without an event, and each entry is one. Until then it would
        // store every write, and commit them all when the majority returns, however much later.
        if (transport != null && isMajoritySilent(division, SILENCE_MAX)) {
            if (!isMajoritySilent(division, LEAD_KEPT)) {
                transport.postponeStepDown();
            }
            return CompletableFuture.failedFuture(Refusal.noLeader());
        }
        Submission submission = new Submission(entry);
        // The server's own method hands the request to a pool and blocks until the division has taken it there.
        return ((RaftClientAsynchronousProtocol) division)
                .submitClientRequestAsync(RaftClientRequest.newBuilder()
                        .setClientId(proposer)
                        .setServerId(server.getId())
                        .setGroupId(group)
                        .setCallId(calls.incrementAndGet())
                        .setMessage(submission)
                        .setType(RaftClientRequest.writeRequestType())
                        .build())
                .thenCompose(reply -> submission.settle(reply, division, machine));
    }

    AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
        return appends.append(server, request);
    }

    InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        return chunks.install(server.getDivision(group), machine, request);
    }

    RaftServer server() {
        return server;
    }

    /** Returns whether the latest configuration, committed or not, includes this member. */
    boolean isVoter() throws IOException {
        return server.getDivision(group).getRaftConf().getAllPeers().stream()
                .anyMatch(peer -> peer.getId().equals(server.getId()));
    }

    /** Returns the local commit index. */
    long committed() throws IOException {
        return server.getDivision(group).getRaftLog().getLastCommittedIndex();
    }

    SyncLag syncs() {
        return syncs;
    }

    /** Updates {@link #syncs}. Does not touch the disk. Call from one thread at a time. */
    void sampleSyncs(long nowNanos) throws IOException {
        Map<NodeId, Long> followers = new HashMap<>();
        if (transport != null && leads()) {
            for (ClusterMember each : members()) {
                if (!is(each.id())) {
                    followers.put(
                            each.id(),
                            transport.matchIndex(RaftPeerId.valueOf(each.id().value())));
                }
            }
        }
        var log = server.getDivision(group).getRaftLog();
        syncs.sample(nowNanos, log.getNextIndex() - 1, log.getFlushIndex(), followers);
    }

    /** Returns whether all that was known to be committed at the opening is applied. Works after closing too. */
    boolean hasReplayed() {
        return machine.getLastAppliedTermIndex().getIndex() >= committedAtOpening;
    }

    /** Call before a term or vote leaves this member. Throws if Ratis has failed to store them. */
    void keepVote() throws IOException {
        vote.keep();
    }

    /** Returns the leader's Raft address; null if there is no leader or this member is the leader. */
    @Nullable
    String leader() throws IOException {
        RaftPeerId leader = server.getDivision(group).getInfo().getLeaderId();
        return leader == null || transport == null || leader.equals(server.getId()) ? null : transport.address(leader);
    }

    boolean leads() throws IOException {
        return server.getDivision(group).getInfo().isLeader();
    }

    /** Returns whether this member follows a leader, or leads a majority. Does not block. */
    boolean hasLeader() {
        try {
            RaftPeerId leader = server.getDivision(group).getInfo().getLeaderId();
            return leader != null && (!leader.equals(server.getId()) || leadsMajority());
        } catch (IOException noDivision) {
            return false;
        }
    }

    /** As {@link #leads}, but false once this member refuses writes for lack of a majority. Does not block. */
    boolean leadsMajority() {
        try {
            RaftServer.Division division = server.getDivision(group);
            DivisionInfo info = division.getInfo();
            return info.isAlive() && info.isLeader() && !isMajoritySilent(division, SILENCE_MAX);
        } catch (IOException noDivision) {
            return false;
        }
    }

    /** Returns false except on a ready leader: a new one has had no answers yet, and appends no write anyway. */
    private boolean isMajoritySilent(RaftServer.Division division, Duration time) {
        if (transport == null || !division.getInfo().isLeaderReady()) {
            return false;
        }
        return !isMajority(
                peer -> peer.equals(server.getId()) || transport.hasAnswered(peer, time), division.getRaftConf());
    }

    /** Returns whether this member runs, and leaves changes to another. */
    boolean follows() throws IOException {
        DivisionInfo info = server.getDivision(group).getInfo();
        return info.getLifeCycleState().isRunning() && !info.isLeader();
    }

    /** A new leader rejects changes until it has applied the entries of earlier terms. */
    boolean leadsReady() throws IOException {
        return server.getDivision(group).getInfo().isLeaderReady();
    }

    /**
     * Returns the commit index if this member leads a majority. A deposed leader does not know it yet, for example right
     * after a pause, so the followers must confirm it.
     *
     * @param exact whether to block until they have answered a new request. Otherwise their recent answers count, and a
     *     new leader may have existed for part of a second
     */
    OptionalLong leaderCommit(boolean exact) throws IOException {
        if (isClosed() || !leadsReady()) {
            return OptionalLong.empty();
        }
        RaftServer.Division division = server.getDivision(group);
        long term = division.getInfo().getCurrentTerm();
        long committed = committed();
        RaftConfiguration members = division.getRaftConf();
        Set<RaftPeerId> confirming = ConcurrentHashMap.newKeySet();
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        for (RaftPeer peer : members.getAllPeers()) {
            CompletableFuture<?> confirmation =
                    transport == null || peer.getId().equals(server.getId())
                            ? CompletableFuture.completedFuture(null)
                            : transport.confirmation(peer.getId(), exact);
            var unused = confirmation.thenRun(() -> {
                confirming.add(peer.getId());
                if (isMajority(confirming::contains, members)) {
                    confirmed.complete(true);
                }
            });
        }
        boolean leads = exact ? awaitWhileLeading(confirmed) : confirmed.isDone();
        return leads && leadsReady() && division.getInfo().getCurrentTerm() == term
                ? OptionalLong.of(committed)
                : OptionalLong.empty();
    }

    /** The confirmations that are outstanding when a leader steps down never come. */
    private boolean awaitWhileLeading(CompletableFuture<Boolean> confirmed) throws IOException {
        var bounded = confirmed.completeOnTimeout(false, CONFIRM_MILLIS, TimeUnit.MILLISECONDS);
        while (!bounded.isDone() && leads()) {
            bounded.copy()
                    .completeOnTimeout(false, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return bounded.getNow(false);
    }

    /** Returns the ids of the members that have just answered this leader; none on any other member. */
    List<String> followers() {
        return transport == null ? List.of() : transport.followers();
    }

    /** During a change it takes a majority of both the former and the new members. */
    private static boolean isMajority(Predicate<RaftPeerId> some, RaftConfiguration members) {
        Collection<RaftPeer> previous = members.getPreviousPeers();
        return isMajority(some, members.getCurrentPeers()) && (previous.isEmpty() || isMajority(some, previous));
    }

    private static boolean isMajority(Predicate<RaftPeerId> some, Collection<RaftPeer> voters) {
        return voters.stream().map(RaftPeer::getId).filter(some).count() > voters.size() / 2;
    }

    StoreStateMachine machine() {
        return machine;
    }

    boolean is(NodeId id) {
        return server.getId().toString().equals(id.value());
    }

    /**
     * Ratis closes the log by itself when the other members report that this one was removed, and after an error while
     * applying or writing. The server around it stays open.
     */
    boolean isClosed() {
        try {
            return !server.getDivision(group).getInfo().isAlive();
        } catch (IOException noDivision) {
            return true;
        }
    }

    /** Records the current address of another member. */
    void updateAddress(ClusterMember other) {
        if (transport != null && !is(other.id())) {
            transport.addMembers(List.of(other));
        }
    }

    /** Returns the latest configuration, committed or not. */
    List<ClusterMember> members() throws IOException {
        return server.getDivision(group).getRaftConf().getCurrentPeers().stream()
                .map(RaftMember::member)
                .toList();
    }

    private static ClusterMember member(RaftPeer peer) {
        return new ClusterMember(
                new NodeId(peer.getId().toString()),
                peer.getClientAddress() == null ? "" : peer.getClientAddress(),
                peer.getAdminAddress() == null ? "" : peer.getAdminAddress(),
                peer.getAddress() == null ? "" : peer.getAddress());
    }

    /**
     * Commits a new member list or new addresses. Blocks until new members have caught up.
     *
     * @throws IOException if the change failed
     * @throws io.registry.api.error.RegistryException if the change may still commit
     */
    void reconfigure(List<ClusterMember> members) throws IOException {
        Collection<RaftPeer> before = server.getDivision(group).getRaftConf().getCurrentPeers();
        Set<String> ids = before.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet());
        int priority =
                before.stream().mapToInt(RaftPeer::getPriority).findFirst().orElse(0);
        if (members.size() == ids.size()
                && members.stream().allMatch(each -> ids.contains(each.id().value()))) {
            // Ratis ignores a change of addresses only. Toggling all priorities forces it through and favors no member.
            priority = 1 - priority;
        }
        List<RaftPeer> peers = new ArrayList<>();
        for (ClusterMember each : members) {
            peers.add(RaftPeer.newBuilder(peer(each)).setPriority(priority).build());
        }
        RaftClientReply reply;
        try {
            reply = server.setConfiguration(new SetConfigurationRequest(
                    proposer,
                    server.getId(),
                    group,
                    calls.incrementAndGet(),
                    SetConfigurationRequest.Arguments.newBuilder()
                            .setServersInNewConf(peers)
                            .build()));
        } catch (ReconfigurationTimeoutException e) {
            throw new IOException(
                    "membership change failed: the new member has made no progress in catching up, so the"
                            + " members are unchanged (expected: a node that keeps running and can store the data; see its"
                            + " log)",
                    e);
        }
        if (reply.getException() instanceof NotLeaderException) {
            throw Refusal.unknown();
        }
        if (!reply.isSuccess()) {
            throw new IOException("membership change failed: "
                    + Refusal.root(reply.getException()).getMessage());
        }
    }

    /**
     * Transfers leadership, trying the candidates with the most entries first. Any new leader counts as success. New
     * entries are refused meanwhile, so that their senders try again. Call from one thread at a time.
     *
     * @throws IOException if this member is still the leader
     * @throws io.registry.api.error.RegistryException if the caller should try again
     */
    void transferLeadership(List<NodeId> others) throws IOException {
        transferring = true;
        try {
            Timestamp begun = Timestamp.currentTime();
            while (leads() && !isSettled() && begun.elapsedTimeMs() < SETTLE_TIMEOUT.toMillis()) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
            transferToAny(others);
        } finally {
            transferring = false;
        }
    }

    /**
     * Returns whether the log has stopped growing. Ratis records each commit in a further entry, even during a transfer.
     * A successor that lacks that entry loses its election, and the next one begins only after a timeout.
     */
    private boolean isSettled() throws IOException {
        var log = server.getDivision(group).getRaftLog();
        long recorded = 0;
        for (long index = log.getNextIndex() - 1; index > recorded; index--) {
            LogEntryProto entry = log.get(index);
            if (entry == null) {
                // The rest is in a snapshot.
                return true;
            }
            if (!entry.hasMetadataEntry()) {
                return false;
            }
            recorded = Math.max(recorded, entry.getMetadataEntry().getCommitIndex());
        }
        return true;
    }

    private void transferToAny(List<NodeId> others) throws IOException {
        String cause = "there is none";
        Comparator<NodeId> byEntries = Comparator.comparingLong(
                other -> transport == null ? 0 : transport.matchIndex(RaftPeerId.valueOf(other.value())));
        for (NodeId other : others.stream().sorted(byEntries.reversed()).toList()) {
            RaftClientReply reply = server.transferLeadership(new TransferLeadershipRequest(
                    proposer,
                    server.getId(),
                    group,
                    calls.incrementAndGet(),
                    RaftPeerId.valueOf(other.value()),
                    TRANSFER_MILLIS));
            if (reply.isSuccess() || !leads()) {
                return;
            }
            if (reply.getException() instanceof LeaderNotReadyException) {
                // The attempt before ended with this member elected again.
                throw Refusal.noLeader();
            }
            cause = String.valueOf(reply.getException());
        }
        throw new IOException("leadership transfer failed: " + cause);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}

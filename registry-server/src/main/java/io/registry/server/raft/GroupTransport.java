package io.registry.server.raft;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.raft.disk.VoteFile;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortMessages;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServerRpc;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends Ratis requests to the other members; {@link GroupRequestHandler} receives them.
 *
 * <p><b>Threading</b>: thread-safe. Requests block, because Ratis has a thread for each follower and each vote.
 */
final class GroupTransport implements RaftServerRpc {

    private static final Logger LOG = LoggerFactory.getLogger(GroupTransport.class);

    private static final int RESPONSE_MILLIS = 3_000;

    /** The buffers on the way may still hold much of a request when the wait for its response begins. */
    private static final int BYTES_PER_EXTRA_MILLI = 1_000;

    private final RaftPortClients clients;
    private final InetSocketAddress own;
    private final Executor threads;
    private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();
    private final Set<RaftPeerId> unreachable = ConcurrentHashMap.newKeySet();
    private final Map<RaftPeerId, FollowerAppender> appenders = new ConcurrentHashMap<>();
    private volatile @Nullable VoteFile vote;

    GroupTransport(RaftPortClients clients, InetSocketAddress own, Executor threads) {
        this.threads = threads;
        this.clients = clients;
        this.own = own;
    }

    /** Tracks a follower's latest appender. */
    void track(FollowerAppender appender) {
        appenders.put(appender.getFollowerId(), appender);
    }

    /** See {@link FollowerAppender#confirmation}. */
    CompletableFuture<@Nullable Void> confirmation(RaftPeerId follower, boolean exact) {
        FollowerAppender appender = appenders.get(follower);
        return appender == null ? new CompletableFuture<>() : appender.confirmation(exact);
    }

    /** See {@link RaftMember#followers}. */
    List<String> followers() {
        return appenders.keySet().stream()
                .filter(follower -> confirmation(follower, false).isDone())
                .map(RaftPeerId::toString)
                .toList();
    }

    /** Returns whether a follower has answered this member's latest term as the leader within a time. */
    boolean hasAnswered(RaftPeerId follower, Duration time) {
        FollowerAppender appender = appenders.get(follower);
        return appender != null
                && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() <= time.toMillis();
    }

    /** Keeps Ratis from looking for a lost majority for another 2 s. */
    void postponeStepDown() {
        appenders.values().stream()
                .filter(FollowerAppender::isRunning)
                .findAny()
                .ifPresent(FollowerAppender::wakeLeader);
    }

    /** Sets the file to keep before this member asks for votes. Until then it asks for none. */
    void guard(VoteFile file) {
        vote = file;
    }

    /** Returns the last entry that a follower is known to have. */
    long matchIndex(RaftPeerId follower) {
        FollowerAppender appender = appenders.get(follower);
        return appender == null ? -1 : appender.getFollower().getMatchIndex();
    }

    /** Records member addresses, which need not be committed yet. */
    void addMembers(List<ClusterMember> members) {
        members.forEach(member -> addresses.put(RaftPeerId.valueOf(member.id().value()), member.raft()));
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        peers.forEach(peer -> addresses.put(peer.getId(), peer.getAddress()));
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        VoteFile file = vote;
        if (file == null) {
            throw new IOException("the log of this member is still being opened");
        }
        file.keep();
        return RequestVoteReplyProto.parseFrom(
                call(request.getServerRequest(), RaftPortMessages.VOTE, request.toByteArray()));
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return AppendEntriesReplyProto.parseFrom(
                call(request.getServerRequest(), RaftPortMessages.APPEND, request.toByteArray()));
    }

    /** Sends a request on another thread. */
    CompletableFuture<AppendEntriesReplyProto> appendBeside(AppendEntriesRequestProto request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return appendEntries(request);
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                threads);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return InstallSnapshotReplyProto.parseFrom(
                call(request.getServerRequest(), RaftPortMessages.INSTALL_SNAPSHOT, request.toByteArray()));
    }

    /** Reports a failure as a negative reply. If it threw at once, Ratis would never end the transfer, and take no write. */
    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) {
        try {
            return StartLeaderElectionReplyProto.parseFrom(
                    call(request.getServerRequest(), RaftPortMessages.START_ELECTION, request.toByteArray()));
        } catch (IOException e) {
            LOG.debug("the successor was not asked to begin its election", e);
            return StartLeaderElectionReplyProto.getDefaultInstance();
        }
    }

    private byte[] call(RaftRpcRequestProto header, int kind, byte[] request) throws IOException {
        RaftPeerId to = RaftPeerId.valueOf(header.getReplyId());
        String address = addresses.get(to);
        if (address == null) {
            throw new IOException("member: " + to + " (expected: one whose address is known)");
        }
        try {
            int millis = RESPONSE_MILLIS + request.length / BYTES_PER_EXTRA_MILLI;
            // A repeated chunk would harm a follower without SnapshotOrder.
            byte[] response = kind == RaftPortMessages.INSTALL_SNAPSHOT
                    ? clients.to(address).callOnce(kind, () -> request, millis)
                    : clients.to(address).call(kind, request, millis);
            if (unreachable.remove(to)) {
                LOG.info("member answers again: address={}", address);
            }
            return response;
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted() && unreachable.add(to)) {
                LOG.warn("member does not answer, retrying: address={} cause={}", address, e.getMessage());
            }
            throw e;
        }
    }

    @Nullable
    String address(RaftPeerId member) {
        return addresses.get(member);
    }

    @Override
    public void start() {}

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return own;
    }

    @Override
    public RpcType getRpcType() {
        return new TransportType();
    }

    @Override
    public void handleException(RaftPeerId member, Exception e, boolean reconnect) {}

    @Override
    public void close() {}
}

package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.raft.disk.DiskSpaceCheck;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortMessages.Hello;
import io.registry.server.raft.port.RaftPortMessages.Outcome;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests from other members on the Raft port.
 *
 * <p><b>Threading</b>: thread-safe; a request may block its thread.
 */
final class GroupRequestHandler implements RaftPortServer.Handler {

    /** The timeout for a whole batch of entries; the caller does not wait longer. */
    private static final int PROPOSE_MILLIS = 3_000;

    private final ClusterMember self;
    private final Group group;
    private final GroupMembership membership;
    private final GroupChanges changes;
    private final DiskSpaceCheck admission;
    private final Supplier<@Nullable RaftMember> member;

    /** {@code member} supplies null while the Raft log is closed. */
    GroupRequestHandler(
            ClusterMember self,
            Group group,
            GroupMembership membership,
            GroupChanges changes,
            DiskSpaceCheck admission,
            Supplier<@Nullable RaftMember> member) {
        this.self = self;
        this.group = group;
        this.membership = membership;
        this.changes = changes;
        this.admission = admission;
        this.member = member;
    }

    @Override
    public byte[] answer(int kind, byte[] request) throws IOException {
        RaftMember open = member.get();
        if (kind == RaftPortMessages.HELLO) {
            return RaftPortMessages.encode(hello(open, RaftPortMessages.member(request)));
        }
        if (kind == RaftPortMessages.STATUS) {
            return RaftPortMessages.encode(new RaftPortMessages.Status(
                    FeatureLevel.SUPPORTED,
                    open != null && admission.disk().hasRoom(),
                    admission.disk().lastingHistoryMax(),
                    group.isStopping(),
                    group.isWaitingToStop(),
                    open == null || !open.machine().isCaughtUp(),
                    open == null ? List.of() : open.followers()));
        }
        if (kind == RaftPortMessages.COMMIT_INDEX) {
            OptionalLong committed = open == null ? OptionalLong.empty() : open.leaderCommit(request.length > 0);
            return RaftPortMessages.encodeOutcomes(List.of(
                    committed.isPresent()
                            ? new Outcome(committed.getAsLong(), "", group.ownSlowDisk(open), "", false)
                            : Outcome.refused(new RegistryException(
                                    ErrorCode.NO_LEADER, "this member does not lead a majority"))));
        }
        if (open == null) {
            throw new IOException("the log of this member is not open");
        }
        return switch (kind) {
            case RaftPortMessages.VOTE -> {
                var vote = RequestVoteRequestProto.parseFrom(request);
                checkAddressee(vote.getServerRequest());
                yield kept(open, open.server().requestVote(vote).toByteArray());
            }
            case RaftPortMessages.APPEND -> {
                var append = AppendEntriesRequestProto.parseFrom(request);
                checkAddressee(append.getServerRequest());
                yield kept(open, open.append(append).toByteArray());
            }
            case RaftPortMessages.INSTALL_SNAPSHOT -> {
                var install = InstallSnapshotRequestProto.parseFrom(request);
                checkAddressee(install.getServerRequest());
                yield kept(open, open.install(install).toByteArray());
            }
            case RaftPortMessages.START_ELECTION -> {
                var election = StartLeaderElectionRequestProto.parseFrom(request);
                checkAddressee(election.getServerRequest());
                yield open.server().startLeaderElection(election).toByteArray();
            }
            case RaftPortMessages.PROPOSE ->
                RaftPortMessages.encodeOutcomes(submitAll(open, RaftPortMessages.entries(request)));
            case RaftPortMessages.JOIN -> {
                changes.join(open, RaftPortMessages.member(request));
                yield new byte[0];
            }
            case RaftPortMessages.ADD, RaftPortMessages.REMOVE ->
                RaftPortMessages.encodeOutcomes(
                        List.of(changes.outcome(open, kind, new String(request, StandardCharsets.UTF_8))));
            default -> throw new IOException("request type: " + kind + " (expected: one that this member knows)");
        };
    }

    /** Ratis would answer for whichever member had this address before, and its log would follow that member's leader. */
    private void checkAddressee(RaftRpcRequestProto header) throws IOException {
        String addressee = header.getReplyId().toStringUtf8();
        if (!addressee.equals(self.id().value())) {
            throw new IOException(
                    "member: " + addressee + " (expected: " + self.id() + ", which has this address now)");
        }
    }

    /** The request may have changed the term or the vote. */
    private static byte[] kept(RaftMember open, byte[] response) throws IOException {
        open.keepVote();
        return response;
    }

    private Hello hello(@Nullable RaftMember open, ClusterMember caller) throws IOException {
        if (open != null && membership.known().has(caller.id())) {
            // The caller's address may be newer than the committed one, and committing it may require reaching the
            // caller.
            open.updateAddress(caller);
        }
        return new Hello(self, membership.known(), open == null ? 0 : open.committed(), group.wanted());
    }

    private List<Outcome> submitAll(RaftMember open, List<byte[]> entries) throws IOException {
        List<CompletableFuture<RaftClientReply>> replies = new ArrayList<>();
        for (byte[] entry : entries) {
            try {
                if (open.leads()) {
                    admission.check(entry);
                }
                replies.add(open.submit(entry));
            } catch (RegistryException noRoom) {
                replies.add(CompletableFuture.failedFuture(noRoom));
            } catch (IOException | RuntimeException e) {
                // Refusing the whole batch would make the sender repeat the entries before this one.
                if (replies.isEmpty()) {
                    throw e;
                }
                replies.add(CompletableFuture.failedFuture(e));
            }
        }
        Timestamp deadline = Timestamp.currentTime().addTimeMs((long) PROPOSE_MILLIS + Forwarding.extraMillis(entries));
        List<Outcome> outcomes = new ArrayList<>();
        for (CompletableFuture<RaftClientReply> reply : replies) {
            outcomes.add(outcome(reply, deadline));
        }
        return outcomes;
    }

    /** Waits for the outcome of one entry. */
    private static Outcome outcome(CompletableFuture<RaftClientReply> future, Timestamp deadline) {
        RegistryException refusal;
        try {
            RaftClientReply reply = future.get(-deadline.elapsedTimeMs(), TimeUnit.MILLISECONDS);
            if (reply.isSuccess()) {
                return Outcome.done(reply.getLogIndex());
            }
            refusal = Refusal.of(reply.getException());
        } catch (ExecutionException e) {
            refusal = Refusal.of(e);
        } catch (TimeoutException e) {
            refusal = Refusal.unknown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            refusal = Refusal.unknown();
        }
        return Outcome.refused(refusal);
    }
}

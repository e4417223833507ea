package io.registry.server.raft;

import io.registry.server.raft.port.Refusal;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * An entry on its way into the local log. Ratis replies "not the leader" both to an entry that it never appended and to
 * one that was pending when the leader stepped down. The next leader may commit the latter, and a retry would then apply
 * it twice, over any write in between. Such a reply is therefore held until the entry's index is decided.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class Submission implements Message {
    private final ByteString content;
    private volatile @Nullable TransactionContext transaction;

    Submission(byte[] entry) {
        content = ByteString.copyFrom(entry);
    }

    @Override
    public ByteString getContent() {
        return content;
    }

    /** Records that the leader is about to append a transaction. */
    static void appending(TransactionContext transaction) {
        RaftClientRequest request = transaction.getClientRequest();
        if (request != null && request.getMessage() instanceof Submission submission) {
            submission.transaction = transaction;
        }
    }

    /** Returns a reply that says "not the leader" only if the entry can never commit. The caller bounds the wait. */
    CompletableFuture<RaftClientReply> settle(
            RaftClientReply reply, RaftServer.Division division, StoreStateMachine machine) {
        TransactionContext appended = transaction;
        if (reply.getNotLeaderException() == null || appended == null || appended.getLogEntry() == null) {
            return CompletableFuture.completedFuture(reply);
        }
        if (!division.getInfo().isAlive()) {
            return CompletableFuture.failedFuture(Refusal.unknown());
        }
        TermIndex position = TermIndex.valueOf(appended.getLogEntry());
        return machine.reached(position.getIndex()).thenApply(applied -> {
            if (applied.getTerm() == position.getTerm()) {
                // This entry or a later one of the same leader, which implies it.
                return RaftClientReply.newBuilder()
                        .setRequest(appended.getClientRequest())
                        .setLogIndex(position.getIndex())
                        .setSuccess()
                        .build();
            }
            if (applied.getIndex() == position.getIndex()) {
                return reply;
            }
            // A snapshot skipped the index.
            throw Refusal.unknown();
        });
    }
}

package io.registry.server.raft;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Hands the chunks of a leader's snapshot to Ratis one at a time, and keeps repeated and late ones from it. After a chunk
 * that is out of order, Ratis counts an operation as running for ever, and the member no longer stands for election. It
 * also adopts the members that a chunk names, even if it rejects or ignores that chunk.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
final class SnapshotOrder {

    private record Chunk(String transfer, int number) {}

    /** A new transfer discards the files of the one before, which must not be in the middle of a chunk. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Null unless a transfer is under way. */
    private @Nullable Chunk expected;

    InstallSnapshotReplyProto install(
            RaftServer.Division division, StoreStateMachine machine, InstallSnapshotRequestProto request)
            throws IOException {
        var chunk = request.getSnapshotChunk();
        boolean first = chunk.getRequestIndex() == 0;
        lock.lock();
        try {
            long term = division.getInfo().getCurrentTerm();
            if (request.getLeaderTerm() < term) {
                // The sender learns of the term from its next heartbeat.
                throw new IOException("term of a snapshot's sender: " + request.getLeaderTerm()
                        + " (expected: at least " + term + ")");
            }
            if (!first && !new Chunk(chunk.getRequestId(), chunk.getRequestIndex()).equals(expected)) {
                throw new IOException(
                        "chunk of a snapshot: " + chunk.getRequestIndex() + " (expected: the next one, or the first)");
            }
            expected = null;
            // A leader that missed the last response offers what is installed already, which needs no room.
            if (division.getRaftLog().getLastCommittedIndex()
                    >= chunk.getTermIndex().getIndex()) {
                return division.getRaftServer()
                        .installSnapshot(request.toBuilder()
                                .clearLastRaftConfigurationLogEntryProto()
                                .build());
            }
            if (first) {
                machine.beginTransfer(chunk.getTotalSize());
            }
            InstallSnapshotReplyProto reply = division.getRaftServer().installSnapshot(request);
            if (reply.getResult() == InstallSnapshotResult.SUCCESS && !chunk.getDone()) {
                expected = new Chunk(chunk.getRequestId(), chunk.getRequestIndex() + 1);
            }
            return reply;
        } finally {
            lock.unlock();
        }
    }
}

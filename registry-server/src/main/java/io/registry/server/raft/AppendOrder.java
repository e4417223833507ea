package io.registry.server.raft;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;

/**
 * Hands a leader's append requests to Ratis one at a time and in order. A request that timed out can still arrive, over
 * its own connection, beside or after the next. Ratis would acknowledge the entries that a running request has not synced
 * yet; a late one makes it forget later changes of the members.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
final class AppendOrder {

    /** Keeps a disk that hangs from collecting a thread for each retry. */
    private static final int WAIT_MILLIS = 1_000;

    private final ReentrantLock lock = new ReentrantLock();
    private long term;
    private long callId;

    AppendEntriesReplyProto append(RaftServer server, AppendEntriesRequestProto request) throws IOException {
        try {
            if (!lock.tryLock(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IOException("the entries before are still being written");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopping");
        }
        try {
            long id = request.getServerRequest().getCallId();
            if (request.getLeaderTerm() == term && CallId.getComparator().compare(id, callId) < 0) {
                throw new IOException("a later request has overtaken this one");
            }
            if (request.getLeaderTerm() >= term) {
                term = request.getLeaderTerm();
                callId = id;
            }
            return server.appendEntries(request);
        } finally {
            lock.unlock();
        }
    }
}

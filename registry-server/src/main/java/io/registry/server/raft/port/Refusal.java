package io.registry.server.raft.port;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.Failures;
import io.registry.server.core.model.Fault;
import io.registry.server.raft.disk.UnusableLogException;
import java.io.IOException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps failed proposals to the errors that callers receive. */
public final class Refusal {

    private static final Logger LOG = LoggerFactory.getLogger(Refusal.class);

    /** How the description of a slow disk begins, also if it comes from another member. */
    public static final String DISK_OF = "the disk of member ";

    private static final String NOT_TAKEN =
            "no leader: a majority of the members does not answer; only persistent writes are rejected until"
                    + " it does; nothing was written by this attempt";

    private Refusal() {}

    /** Returns the index of a committed entry, or throws. */
    public static long unlessDone(@Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (reply != null && reply.isSuccess()) {
            return reply.getLogIndex();
        }
        throw of(reply == null ? failure : reply.getException());
    }

    public static RegistryException of(@Nullable Throwable failure) {
        Throwable cause = root(failure == null ? new IOException("no answer") : failure);
        LOG.debug("a proposal failed", cause);
        if (cause instanceof RegistryException refusal) {
            return refusal;
        }
        if (cause instanceof NotLeaderException
                || cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException) {
            return noLeader();
        }
        if (cause instanceof ResourceUnavailableException) {
            return new RegistryException(
                    ErrorCode.OVERLOADED, "too many changes wait for the log (expected: fewer; try again later)");
        }
        return new RegistryException(
                ErrorCode.STORAGE,
                "the Raft log failed to store the change, which may still be committed: " + cause.getMessage());
    }

    /** There is no leader, and the change was not accepted. */
    public static RegistryException noLeader() {
        return Fault.NOT_WRITTEN.error(NOT_TAKEN);
    }

    /** Distinguishes {@link #noLeader()} from {@link #unknown()}, which has the same code. */
    public static boolean isNotTaken(RegistryException refusal) {
        return refusal.code() == ErrorCode.NO_LEADER && NOT_TAKEN.equals(refusal.getMessage());
    }

    /** The request timed out, and the change may still commit. */
    public static RegistryException unknown() {
        return Fault.MAYBE_WRITTEN.error(
                "no leader: a majority of the members has not answered in time; the change may still be committed");
    }

    /** Returns whether a failure leaves it open if the change is committed. */
    public static boolean mayCommit(Throwable failure) {
        return String.valueOf(of(failure).getMessage()).contains("may still be committed");
    }

    /** The request timed out because of a disk. It has the code of any other timeout, after which clients try again. */
    public static RegistryException slowDisk(String description, boolean mayCommit) {
        return Fault.SLOW_DISK.error(
                description + (mayCommit ? "; the change may still be committed" : "; the change was not accepted"));
    }

    /** Distinguishes {@link #slowDisk} from other timeouts. */
    public static boolean isSlowDisk(RegistryException refusal) {
        return refusal.code() == ErrorCode.NO_LEADER
                && String.valueOf(refusal.getMessage()).startsWith(DISK_OF);
    }

    /** There is a leader, but this member lacks some of its entries; the change was not accepted. */
    public static RegistryException behind() {
        return new RegistryException(
                ErrorCode.NOT_READY,
                "this member is behind the leader of the Raft log; try again, or use another member");
    }

    /** The other members follow another log, so this one would never apply the change; it was not accepted. */
    public static RegistryException superseded() {
        return new RegistryException(
                ErrorCode.NO_LEADER, "no leader: the other members follow another log than this one; use one of them");
    }

    /** The command was committed, but this member received it inside a snapshot. */
    public static RegistryException resultUnknown() {
        return Fault.MAYBE_WRITTEN.error(
                "the change was committed while this member was catching up, so it cannot tell whether it took effect");
    }

    public static Throwable root(Throwable failure) {
        Failures.escalate(failure);
        Throwable cause = failure;
        while (!(cause instanceof UnusableLogException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}

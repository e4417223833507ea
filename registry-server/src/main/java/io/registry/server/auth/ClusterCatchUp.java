package io.registry.server.auth;

import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.persistent.PersistentLog;
import java.util.concurrent.CompletionStage;

/**
 * Lets the other members apply all that is committed. A first login waits for that: its token may reach any member at once,
 * and clients take "user not found" as final.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
public final class ClusterCatchUp {

    record Empty() {}

    private static final PeerCall<Empty, Empty> CATCH_UP = PeerCall.json("auth.catch-up", Empty.class, Empty.class);

    private final Members members;

    public ClusterCatchUp(Members members, PersistentLog log) {
        this.members = members;
        members.handleAsync(CATCH_UP, request -> log.catchUp().thenApply(done -> request));
    }

    /** Never fails: a member that misses the deadline catches up by itself. */
    public CompletionStage<?> run() {
        return members.askOthers(CATCH_UP, new Empty());
    }
}

package io.registry.server.core.member;

import io.registry.server.http.PeerJson;
import java.util.concurrent.CompletableFuture;

/** Builds {@link Members} that have no thread, and count no member as down. */
public final class TestMembers {

    private TestMembers() {}

    /** The clock stands still, so a member that rejects a kind of command is never sent it again. */
    public static Members over(Membership membership, PeerCalls peers) {
        return new Members(
                membership,
                peers,
                member -> CompletableFuture.completedFuture(false),
                () -> 0,
                new PeerJson(),
                Runnable::run);
    }

    /** Returns members that must not call another node. */
    public static Members alone(Membership membership) {
        return over(membership, (peer, command, deadline) -> {
            throw new AssertionError("there is no other node");
        });
    }
}

package io.registry.server.core.member;

import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.json.JsonMapper;

/** Builds {@link Members} that have no thread, and count no member as down. */
public final class TestMembers {

    private static final PeerCall.Json JSON = new PeerCall.Json() {
        @Override
        public String write(Object value) {
            return JsonMapper.shared().writeValueAsString(value);
        }

        @Override
        public <T> T read(String text, Class<T> type) {
            return JsonMapper.shared().readValue(text, type);
        }
    };

    private TestMembers() {}

    public static Members over(Membership membership, PeerCalls peers) {
        return new Members(
                membership,
                peers,
                member -> CompletableFuture.completedFuture(false),
                JSON,
                Runnable::run,
                Runnable::run);
    }

    /** Returns members that must not call another node. */
    public static Members alone(Membership membership) {
        return over(membership, (peer, command, deadline) -> {
            throw new AssertionError("there is no other node");
        });
    }
}

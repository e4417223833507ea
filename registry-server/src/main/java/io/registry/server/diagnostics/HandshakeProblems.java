package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports that this member and others refuse each other's secret or certificate. Any thread. */
public final class HandshakeProblems implements ProblemSource {

    private final String address;
    private final Supplier<Map<String, String>> refusals;

    /** {@code refusals} supplies the causes, by the HTTP addresses of the other members. */
    public HandshakeProblems(String address, Supplier<Map<String, String>> refusals) {
        this.address = address;
        this.refusals = refusals;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        Map<String, String> causes = refusals.get();
        if (!causes.isEmpty()) {
            String members = String.join(", ", causes.keySet());
            String cause = causes.values().iterator().next();
            found.accept(Reason.HANDSHAKE_REFUSED.critical(address, Map.of("members", members, "cause", cause)));
        }
    }
}

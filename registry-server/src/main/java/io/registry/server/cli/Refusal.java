package io.registry.server.cli;

import io.registry.server.remote.Reasons;

/** The server answered with an error. The message has its reason, without the JSON and the codes around it. */
final class Refusal extends CommandFailure {

    private static final long serialVersionUID = 1L;

    static final String NO_REGISTRY = "the answer is not a registry's (expected: its HTTP port in --server)";

    private final int status;

    Refusal(int status, byte[] body) {
        super("refused with status " + status + ": " + reason(body));
        this.status = status;
    }

    /** Returns whether another login could help. */
    boolean isDenial() {
        return status == 401 || status == 403;
    }

    private static String reason(byte[] body) {
        String reason = Reasons.ofRefusal(body);
        return reason.isEmpty() ? NO_REGISTRY : reason;
    }
}

package io.registry.server.core.member;

import org.jspecify.annotations.Nullable;

/** A call to another member failed. This is expected in operation, so it has no stack trace. */
public final class PeerCallException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** How far the call got. */
    public enum Reason {
        /** The command was not sent and had no effect. */
        UNREACHED,
        /** The command was sent, but no reply arrived in time. It may have run, or may still run. */
        UNANSWERED,
        /** The member rejected the command. */
        REFUSED
    }

    private static final String DOWN = "no message from it arrives";

    private final Reason reason;

    public PeerCallException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    static PeerCallException down() {
        return new PeerCallException(Reason.UNREACHED, DOWN);
    }

    /** Returns whether a call was skipped, because its member has been silent for seconds. */
    public static boolean isDown(@Nullable Throwable failure) {
        return failure instanceof PeerCallException call && DOWN.equals(call.getMessage());
    }

    public Reason reason() {
        return reason;
    }

    /** Returns whether a failure is that of a call that was sent, but timed out or lost its stream. */
    public static boolean isUnanswered(@Nullable Throwable failure) {
        return failure instanceof PeerCallException call && call.reason == Reason.UNANSWERED;
    }
}

package io.registry.server.remote;

import java.io.IOException;

/** A call to another server failed. The message is one line for the operator, and holds no credentials. */
public final class RemoteException extends IOException {

    private static final long serialVersionUID = 1L;

    static final int NO_ANSWER = 0;

    /** The response is too long, or not what the call should return. */
    static final int UNUSABLE = -1;

    static final int TOO_LONG = -2;

    /** The address is one of plain HTTP, and its port takes only TLS. */
    static final int TLS_REQUIRED = -3;

    private final int status;
    private final String reason;
    private final boolean inDoubt;
    private final boolean absence;

    RemoteException(int status, String message) {
        this(status, message, "", false, false);
    }

    RemoteException(int status, String message, String reason, boolean inDoubt, boolean absence) {
        super(message);
        this.status = status;
        this.reason = reason;
        this.inDoubt = inDoubt;
        this.absence = absence;
    }

    public static RemoteException unusable(String message) {
        return new RemoteException(UNUSABLE, message);
    }

    /** Returns the HTTP status of a refusal; less than 100 for any other failure. */
    public int status() {
        return status;
    }

    /** Returns what the server said in a refusal; empty for any other failure, or if it is no registry. */
    public String reason() {
        return reason;
    }

    /** Returns whether the call was a write that may have taken effect, or still may. */
    public boolean isInDoubt() {
        return inDoubt;
    }

    /** Returns whether the server itself said that it has no such thing, which a proxy's 404 does not. */
    boolean isAbsence() {
        return absence;
    }

    public boolean isUnanswered() {
        return status == NO_ANSWER;
    }

    public boolean requiresTls() {
        return status == TLS_REQUIRED;
    }

    /** Returns this failure, with what the user must set if the port requires TLS. */
    public RemoteException withTlsAdvice(String expected) {
        return requiresTls() ? new RemoteException(status, getMessage() + " (expected: " + expected + ")") : this;
    }

    public boolean isDenial() {
        return status == 401 || status == 403;
    }

    /** Returns whether the server did not answer, or said that it serves nobody now. */
    public boolean isOutage() {
        return status == NO_ANSWER || status >= 502 && status <= 504;
    }

    /** Returns whether the same call may succeed a moment later. */
    public boolean isTransient() {
        return isOutage() || status == 429;
    }
}

package io.registry.server.remote;

import java.io.IOException;

/** A call to another server failed. The message is one line for the operator, and holds no credentials. */
public final class RemoteException extends IOException {

    private static final long serialVersionUID = 1L;

    static final int NO_ANSWER = 0;

    /** The response is too long, or not what the call should return. */
    static final int UNUSABLE = -1;

    static final int TOO_LONG = -2;

    private final int status;

    RemoteException(int status, String message) {
        super(message);
        this.status = status;
    }

    public static RemoteException unusable(String message) {
        return new RemoteException(UNUSABLE, message);
    }

    /** Returns the HTTP status of a refusal; less than 100 for any other failure. */
    public int status() {
        return status;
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

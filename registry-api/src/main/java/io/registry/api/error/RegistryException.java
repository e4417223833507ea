package io.registry.api.error;

/** A call failed. A rejected call has no effect; after {@link ErrorCode#UNREACHABLE} the outcome is unknown. */
public class RegistryException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** Creates an exception. The message should name the field, the value and the rule. */
    public RegistryException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    /** Returns why the call failed. */
    public final ErrorCode code() {
        return code;
    }

    /**
     * Returns whether the failure is transient, so that the same call may succeed later. The client then retries
     * ephemeral registrations, subscriptions and watches by itself. Otherwise the call was rejected.
     */
    public final boolean isRetryable() {
        return switch (code) {
            case UNREACHABLE, OVERLOADED, NOT_READY, UNREGISTERED, NO_LEADER, STORAGE, INTERNAL -> true;
            default -> false;
        };
    }

    /** Returns the message, never null. */
    @Override
    public final String getMessage() {
        String message = super.getMessage();
        return message == null ? code.name() : message;
    }
}

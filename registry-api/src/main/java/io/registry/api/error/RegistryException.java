package io.registry.api.error;

/** A call failed. A rejected call has no effect; after {@link ErrorCode#UNREACHABLE} the outcome is unknown. */
public final class RegistryException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** Creates an exception. The message should name the field, the value and the rule. */
    public RegistryException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    /** Returns why the call failed. */
    public ErrorCode code() {
        return code;
    }

    /** Returns the message, never null. */
    @Override
    public String getMessage() {
        String message = super.getMessage();
        return message == null ? code.name() : message;
    }
}

package io.registry.server.audit;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.Failures;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Decides which writes the audit log records: those that succeeded, and those that failed but may still take effect. */
public final class WriteOutcomes {

    /** After these errors the change may have been applied, or may still be. */
    private static final Set<ErrorCode> UNKNOWN = EnumSet.of(
            ErrorCode.NO_LEADER, ErrorCode.OVERLOADED, ErrorCode.STORAGE, ErrorCode.UNREACHABLE, ErrorCode.INTERNAL);

    private WriteOutcomes() {}

    /**
     * Audits a write when it ends, even if its caller no longer waits.
     *
     * @param record receives the detail of the audit entry, if there is to be one
     * @return completes like {@code write}, after it has been recorded
     */
    public static <T> CompletionStage<T> audited(CompletionStage<T> write, String detail, Consumer<String> record) {
        return write.whenComplete((result, failure) -> {
            if (failure == null) {
                record.accept(detail);
            } else {
                failed(
                        Failures.cause(failure) instanceof RegistryException error ? error.code() : ErrorCode.INTERNAL,
                        detail,
                        record);
            }
        });
    }

    /** Passes a marked detail to {@code record}, unless the error means that nothing has changed. */
    public static void failed(ErrorCode code, String detail, Consumer<String> record) {
        if (UNKNOWN.contains(code)) {
            record.accept("outcome unknown: " + code + " " + detail);
        }
    }
}

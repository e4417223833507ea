package io.registry.spring.internal;

import java.util.Locale;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.config.ConfigDataNotFoundException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.PlaceholderResolutionException;

/**
 * Why an application does not run with the registry's state of an entry.
 *
 * @param detail never quotes a text
 * @param passing whether the cause may go away without a change of any entry
 */
public record RefreshFailure(Reason reason, String detail, boolean passing) {

    public enum Reason {
        /** The text cannot be parsed. */
        MALFORMED,
        /** An import, a bean or a listener has failed with the text. */
        REJECTED,
        /** The entry is required. */
        DELETED,
        /** The text would change the profiles. */
        PROFILES,
        /** The registry refuses the subscription. */
        DENIED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The messages of binding and conversion quote values, so this keeps only names. */
    public static RefreshFailure rejected(Throwable failure, boolean mayPass) {
        StringBuilder detail = new StringBuilder(
                NestedExceptionUtils.getMostSpecificCause(failure).getClass().getName());
        boolean badValue = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException binding) {
                detail.append(" property=").append(binding.getName());
            } else if (cause instanceof BeanCreationException creation && creation.getBeanName() != null) {
                detail.append(" bean=").append(creation.getBeanName());
            } else if (cause instanceof MalformedEntryException
                    || cause instanceof Placeholders.LimitException
                    || cause instanceof ConfigDataNotFoundException) {
                detail.append(' ').append(cause.getMessage());
            }
            badValue |= cause instanceof BindException
                    || cause instanceof Placeholders.LimitException
                    || cause instanceof TypeMismatchException
                    || cause instanceof PlaceholderResolutionException;
        }
        return new RefreshFailure(Reason.REJECTED, detail.toString(), mayPass && !badValue);
    }

    @Override
    public String toString() {
        return reason.label() + ": " + detail;
    }
}

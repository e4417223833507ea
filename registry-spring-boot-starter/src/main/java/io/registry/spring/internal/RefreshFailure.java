package io.registry.spring.internal;

import io.registry.api.listen.ConfigOutcome;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.config.ConfigDataNotFoundException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.validation.FieldError;

/**
 * Why an application does not run with the registry's state of an entry.
 *
 * @param detail never quotes a text
 * @param passing whether the cause may go away without a change of any entry
 * @param names all that the registry learns beside the reason: an exception's class, beans, properties or a line
 */
public record RefreshFailure(Reason reason, String detail, boolean passing, String names) {

    public RefreshFailure(Reason reason, String detail, boolean passing) {
        this(reason, detail, passing, "");
    }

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

    /** Adds what the refresh of the beans knows about a failure. */
    public static final class Rejection extends RuntimeException {
        private final List<String> properties;
        private final boolean mayPass;

        /**
         * Wraps the failure of a bean or a listener.
         *
         * @param properties the changed ones that the failed bean uses
         * @param mayPass false for a listener or an illegal value, since each new attempt would give the beans the values again
         */
        public Rejection(Throwable cause, Set<ConfigurationPropertyName> properties, boolean mayPass) {
            super(null, cause);
            this.properties = properties.stream()
                    .filter(name -> !name.isEmpty())
                    .map(String::valueOf)
                    .sorted()
                    .toList();
            this.mayPass = mayPass;
        }
    }

    /** The messages of binding and conversion quote values, so this keeps only names. */
    public static RefreshFailure rejected(Throwable failure, boolean mayPass) {
        Class<?> type = NestedExceptionUtils.getMostSpecificCause(failure).getClass();
        StringBuilder names = new StringBuilder();
        StringBuilder messages = new StringBuilder();
        boolean badValue = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException binding) {
                names.append(" property=").append(binding.getName());
            } else if (cause instanceof BindValidationException invalid) {
                invalid.getValidationErrors().getAllErrors().stream()
                        .flatMap(error ->
                                error instanceof FieldError field ? Stream.of(field.getField()) : Stream.empty())
                        .sorted()
                        .distinct()
                        .forEach(field -> names.append(" field=").append(field));
            } else if (cause instanceof BeanCreationException creation && creation.getBeanName() != null) {
                names.append(" bean=").append(creation.getBeanName());
            } else if (cause instanceof ConfigDataNotFoundException) {
                // Its message quotes the location.
                names.append(" property=spring.config.import");
            } else if (cause instanceof MalformedEntryException || cause instanceof Placeholders.LimitException) {
                messages.append(' ').append(cause.getMessage());
            }
            badValue |= cause instanceof BindException
                    || cause instanceof Placeholders.LimitException
                    || cause instanceof TypeMismatchException
                    || cause instanceof PlaceholderResolutionException;
        }
        boolean passing = mayPass && !badValue;
        if (failure instanceof Rejection rejection) {
            passing &= rejection.mayPass;
            if (names.indexOf(" property=") < 0) {
                rejection.properties.forEach(name -> names.append(" property=").append(name));
            }
        }
        return new RefreshFailure(
                Reason.REJECTED, type.getName() + names + messages, passing, type.getSimpleName() + names);
    }

    /** Returns the failure of a text that has changed together with an entry which the application cannot take. */
    public static RefreshFailure togetherWith(ImportLocation entry, Reason reason) {
        return new RefreshFailure(
                Reason.REJECTED,
                "it has changed together with " + entry.name() + ", which is " + reason.label(),
                false,
                reason.label() + " entry=" + entry.group() + "/" + entry.dataId());
    }

    /** Returns the failure as the registry is told it. */
    public ConfigOutcome outcome() {
        return ConfigOutcome.rejected(reason == Reason.REJECTED ? names : (reason.label() + " " + names).strip());
    }

    @Override
    public String toString() {
        return reason.label() + ": " + detail;
    }
}

package io.registry.server.core.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry as submitted, before validation. Apart from the text, a null component keeps what is stored.
 *
 * @param text null if the request had none
 * @param type a type or a file extension; a blank one counts as null, and an unknown one as plain text
 * @param message the reason for the change, which its version keeps; may be empty
 */
public record Draft(
        @Nullable String text,
        @Nullable String type,
        String encryptedDataKey,
        @Nullable String application,
        @Nullable String description,
        @Nullable List<String> tags,
        String message) {

    /** A draft without a message. */
    public Draft(
            @Nullable String text,
            @Nullable String type,
            String encryptedDataKey,
            @Nullable String application,
            @Nullable String description,
            @Nullable List<String> tags) {
        this(text, type, encryptedDataKey, application, description, tags, "");
    }

    Draft withType(String otherType) {
        return new Draft(text, otherType, encryptedDataKey, application, description, tags, message);
    }

    public Draft keepingApplication() {
        return new Draft(text, type, encryptedDataKey, null, description, tags, message);
    }

    public Draft withText(String otherText, String dataKey) {
        return new Draft(otherText, type, dataKey, application, description, tags, message);
    }
}

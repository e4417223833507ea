package io.registry.server.core.config;

import io.registry.api.error.RegistryException;
import io.registry.server.core.model.config.ConfigKey;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Judges the text of a publication, on the caller's thread. Rollbacks and restores are not checked. */
public interface TextCheck {
    TextCheck NONE = (key, type, text) -> {};

    /** Throws {@link RegistryException} to refuse the publication. */
    void check(ConfigKey key, String type, String text);

    /** Runs a publication of so many characters where its check may block. */
    default <T> CompletionStage<T> offload(int chars, Supplier<CompletionStage<T>> publication) {
        return publication.get();
    }
}

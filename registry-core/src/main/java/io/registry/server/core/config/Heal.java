package io.registry.server.core.config;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.config.TwoWrites;
import java.util.Locale;

/** When a rollback is made in two writes, so that it reaches a Nacos client whose refresh has failed. */
public enum Heal {
    /** Whenever a client listens that does not report its outcome. */
    ALWAYS,
    /** Only while such a client is retrying. */
    RETRYING;

    public String externalName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the message of the first or second write. The history needs its mark, so the end of a long message
     * makes room for it. One that is too long by itself stays as it is, and is refused.
     */
    public static String message(int write, String message) {
        String marked = (write == 1 ? TwoWrites.FIRST : TwoWrites.SECOND) + (message.isEmpty() ? "" : ": " + message);
        return message.length() > Drafts.ADDITION_MAX ? message : UntrustedText.fit(marked, Drafts.ADDITION_MAX);
    }
}

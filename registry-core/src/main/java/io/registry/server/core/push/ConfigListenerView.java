package io.registry.server.core.push;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.GrayClient;

/**
 * A client that listens to a configuration entry.
 *
 * @param address its IP address
 * @param application the name that it reported; may be empty
 * @param md5 of the text that it held at its last listen request or poll; empty if it held none
 * @param claims what chooses its text
 * @param outcome what it has made of the text with that MD5
 */
public record ConfigListenerView(
        String address,
        String application,
        Origin.Protocol protocol,
        String md5,
        GrayClient claims,
        ListenerOutcome outcome) {
    private static final int MD5_LENGTH = 32;
    private static final String OWN_CLIENT = "Registry-Java-Client:";

    /** Bounds and sanitizes the strings that the client chose. */
    public ConfigListenerView {
        application = UntrustedText.sanitize(application);
        md5 = UntrustedText.sanitize(md5, MD5_LENGTH);
    }

    /** Creates the view of a client that reports no outcome. */
    public ConfigListenerView(
            String address, String application, Origin.Protocol protocol, String md5, GrayClient claims) {
        this(address, application, protocol, md5, claims, ListenerOutcome.RECEIVED);
    }

    /** Returns whether only its reads can tell how it fares. No version of our own client retries. */
    boolean isInferred() {
        return outcome.state() == ListenerState.RECEIVED && !claims.version().startsWith(OWN_CLIENT);
    }

    ConfigListenerView with(ListenerOutcome other) {
        return other.equals(outcome)
                ? this
                : new ConfigListenerView(address, application, protocol, md5, claims, other);
    }
}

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
 */
public record ConfigListenerView(
        String address, String application, Origin.Protocol protocol, String md5, GrayClient claims) {
    private static final int MD5_LENGTH = 32;

    /** Bounds and sanitizes the strings that the client chose. */
    public ConfigListenerView {
        application = UntrustedText.sanitize(application);
        md5 = UntrustedText.sanitize(md5, MD5_LENGTH);
    }
}

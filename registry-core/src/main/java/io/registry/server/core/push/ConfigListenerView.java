package io.registry.server.core.push;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Agents;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.push.ListenerOutcome.Refresh;

/**
 * A client that listens to a configuration entry.
 *
 * @param address its IP address
 * @param application the name that it reported; may be empty
 * @param md5 of the text that it held at its last listen request or poll; empty if it held none
 * @param claims what chooses its text
 * @param outcome what it has made of the text with that MD5
 * @param receivedMd5 like {@code md5}, but also counts a later read by a client that reports no outcome
 */
public record ConfigListenerView(
        String address,
        String application,
        Origin.Protocol protocol,
        String md5,
        GrayClient claims,
        ListenerOutcome outcome,
        String receivedMd5) {
    private static final int MD5_LENGTH = 32;

    /** Bounds and sanitizes the strings that the client chose. */
    public ConfigListenerView {
        application = UntrustedText.sanitize(application);
        md5 = UntrustedText.sanitize(md5, MD5_LENGTH);
        receivedMd5 = UntrustedText.sanitize(receivedMd5, MD5_LENGTH);
    }

    public ConfigListenerView(
            String address,
            String application,
            Origin.Protocol protocol,
            String md5,
            GrayClient claims,
            ListenerOutcome outcome) {
        this(address, application, protocol, md5, claims, outcome, md5);
    }

    /** Creates the view of a client that reports no outcome. */
    public ConfigListenerView(
            String address, String application, Origin.Protocol protocol, String md5, GrayClient claims) {
        this(address, application, protocol, md5, claims, ListenerOutcome.RECEIVED);
    }

    /** Returns whether only its reads can tell how it fares. No version of our own client retries. */
    boolean isInferred() {
        return outcome.state() == ListenerState.RECEIVED && !claims.isOurs();
    }

    /** Returns whether it can report a text before its listeners have run, as nacos-client 2.0 to 2.2 does. Only members of 2.0.0 ask, so this goes in 2.2.0. */
    public boolean confirmsEarly() {
        return Agents.isNacosJava(claims.version(), "2.0.0") && !Agents.isAtLeast(claims.version(), "2.3.0");
    }

    public Refresh refresh() {
        return isInferred() && outcome.refresh() == Refresh.QUIET ? Refresh.UNDECIDED : outcome.refresh();
    }

    ConfigListenerView with(ListenerOutcome other, String otherMd5) {
        return new ConfigListenerView(address, application, protocol, md5, claims, other, otherMd5);
    }
}

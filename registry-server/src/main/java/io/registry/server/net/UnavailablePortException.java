package io.registry.server.net;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A feature cannot open the port that a setting names. */
public final class UnavailablePortException extends IOException {

    private static final long serialVersionUID = 1L;

    private final String setting;
    private final int port;

    public UnavailablePortException(String setting, int port, IOException cause) {
        super(setting + ": " + port, cause);
        this.setting = setting;
        this.port = port;
    }

    /** Tells the operator what to change. Java reports a missing right only in {@code reason}, the system's own words. */
    public static String describe(String setting, int port, @Nullable String reason) {
        String expected = reason != null && reason.contains("Permission denied")
                ? "a port that this process has the right to bind; below 1024, Linux demands CAP_NET_BIND_SERVICE"
                : "a free port";
        return setting + ": " + port + " cannot be opened: " + reason + " (expected: " + expected + ")";
    }

    public String setting() {
        return setting;
    }

    public int port() {
        return port;
    }
}

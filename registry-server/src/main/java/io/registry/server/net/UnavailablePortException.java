package io.registry.server.net;

import java.io.IOException;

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

    public String setting() {
        return setting;
    }

    public int port() {
        return port;
    }
}

package io.registry.server.http.servlet;

import jakarta.servlet.ServletConnection;

/** A connection of the HTTP port, as a servlet sees it. */
class PortConnection implements ServletConnection {

    final PortSocket socket;

    private final ServletConnection connection;
    private final Runnable markMember;

    PortConnection(ServletConnection connection, Runnable markMember, PortSocket socket) {
        this.socket = socket;
        this.connection = connection;
        this.markMember = markMember;
    }

    final void markMember() {
        markMember.run();
    }

    @Override
    public final String getConnectionId() {
        return connection.getConnectionId();
    }

    @Override
    public final String getProtocol() {
        return connection.getProtocol();
    }

    @Override
    public final String getProtocolConnectionId() {
        return connection.getProtocolConnectionId();
    }

    @Override
    public final boolean isSecure() {
        return connection.isSecure();
    }
}

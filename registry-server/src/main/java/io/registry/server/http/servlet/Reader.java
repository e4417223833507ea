package io.registry.server.http.servlet;

import jakarta.servlet.ServletRequest;

/** The receiver of a response. */
interface Reader {

    /** A stream of HTTP/2, which Spring's settings can turn on, has no socket of its own, and cannot be cut off. */
    static Reader of(ServletRequest request) {
        return request.getServletConnection() instanceof PortConnection connection ? connection.socket : () -> {};
    }

    /** Fails the write in progress and all later ones, which ends the connection. From any thread; does not block. */
    void cutOff();
}

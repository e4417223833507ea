package io.registry.server.http.servlet;

/** The receiver of a response. */
interface Reader {

    /** Fails the write in progress and all later ones, which ends the connection. From any thread; does not block. */
    void cutOff();
}

package io.registry.server.http;

/** The error format of a family of paths. */
public enum Dialect {
    /** {@code /v1/ns}: plain text, 501 for unknown paths; the service name is validated first. */
    NAMING_V1,
    /** The other {@code /v1} paths: plain text, 404 for unknown paths. */
    CONSOLE_V1,
    /** {@code /v2} and {@code /v3}: an envelope with code, message and data. */
    ENVELOPE
}

package io.registry.proto.payload;

/** Error codes in responses. A client's reaction depends on both the code and the response type. */
public enum PayloadError {
    /** The server does not serve yet; a client moves on to its next server. */
    NOT_READY(300),
    /** The connection is not registered; the client reconnects. */
    UNREGISTERED(301),
    /** No such type of request. */
    NO_HANDLER(302),
    /** A parameter is malformed or out of its range. */
    INVALID_PARAMETER(400),
    /** Permission denied. In the request's own response type, it makes the client log in again. */
    NO_RIGHT(403),
    NOT_FOUND(404),
    /** A server fault. */
    SERVER_ERROR(500),
    /** The body cannot be read, or the type is not allowed on this port. */
    BAD_GATEWAY(502),
    /** A limit is reached. */
    OVER_THRESHOLD(503),
    /** Too many patterns of fuzzy watches. */
    FUZZY_WATCH_PATTERNS(50_310),
    /** A pattern of a fuzzy watch matches too many services. */
    FUZZY_WATCH_MATCHES(50_311),
    /**
     * The response exceeds the client's message limit. It shares the code of the other result that is too large: Nacos
     * clients pass that code to the caller, and every version of this project's client reports it as {@code OVER_LIMIT}
     * and retries with backoff.
     */
    MESSAGE_TOO_LARGE(50_311);

    private final int code;

    PayloadError(int code) {
        this.code = code;
    }

    /** Returns the number on the wire. */
    public int code() {
        return code;
    }
}

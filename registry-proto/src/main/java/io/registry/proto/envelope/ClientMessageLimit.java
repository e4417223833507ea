package io.registry.proto.envelope;

/** The largest message that a client receives, in bytes. */
public final class ClientMessageLimit {

    /** The label of the connection setup in which a client declares its limit, as a decimal number. */
    public static final String LABEL = "maxMessageBytes";

    /** The default of Nacos clients and of this project's client. */
    public static final int DEFAULT = 10 * 1024 * 1024;

    /** Fits every push other than an instance list. The largest is a fuzzy-watch sync with ten of the longest names. */
    public static final int MIN = 64 * 1024;

    /** A server buffers no more than this for all its clients. */
    public static final int MAX = 256 * 1024 * 1024;

    private ClientMessageLimit() {}
}

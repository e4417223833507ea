package io.registry.server.http;

/** Whether a change stream may follow a route. A stream repeats the call, so the route must change nothing. */
public enum Watch {
    NEVER,

    /** This member answers alone. */
    LOCAL,

    /** The handler asks other members, so streams keep it off the threads of local calls. */
    ACROSS_MEMBERS
}

package io.registry.server.auth;

/**
 * The identity behind an action, on the member that receives the call and on those that execute it.
 *
 * @param name the user name or node id; empty if anonymous
 */
public record Principal(Kind kind, String name) {

    public static final Principal ANONYMOUS = new Principal(Kind.ANONYMOUS, "");

    public enum Kind {
        ANONYMOUS,
        /** An authenticated user. */
        USER,
        /** A cluster member that acts on its own. */
        NODE
    }

    public static Principal user(String name) {
        return new Principal(Kind.USER, name);
    }

    public static Principal node(String id) {
        return new Principal(Kind.NODE, id);
    }

    /** Returns whether the caller is authenticated. */
    public boolean isKnown() {
        return kind != Kind.ANONYMOUS;
    }
}

package io.registry.distro.sim;

/** What must not happen has happened. */
public final class Violation extends AssertionError {

    private static final long serialVersionUID = 1;

    /** Describes what has happened. */
    public Violation(String what) {
        super(what);
    }

    /** Describes what has happened, and its cause. */
    public Violation(String what, Throwable cause) {
        super(what, cause);
    }
}

package io.registry.server.core.persistent;

/** What a committed command found when it was applied. It is the same on every member. */
public enum CommandResult {
    /** The command took effect. */
    DONE,
    /** Its target did not exist, and nothing changed. */
    ABSENT,
    /** Its condition did not hold, or its target existed already, and nothing changed. */
    CONFLICT
}

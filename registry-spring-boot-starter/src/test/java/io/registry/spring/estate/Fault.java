package io.registry.spring.estate;

/** What happens to the registry. */
enum Fault {
    /** Its process ends at once, and starts again later with what it has kept. */
    KILLED,
    /** The same, without what it has kept. */
    EMPTIED,
    /** Its process is frozen. */
    STOPPED,
    /** It has more to do than it takes. */
    OVERLOADED
}

package io.registry.benchmark;

import java.util.Locale;

/** The parts of a run, in their order. */
enum Scenario {
    CALLS,
    PUSH,
    CONFIGURATION,
    ESTATE,
    MEMORY,
    /** Runs only when it is named. */
    DUBBO;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

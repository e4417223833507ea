package io.registry.benchmark;

import java.util.Locale;

/** The parts of a run, in their order. */
enum Scenario {
    CALLS,
    PUSH,
    CONFIGURATION,
    ESTATE,
    MEMORY,
    DUBBO,
    CLIENT,
    STARTER,
    APPLICATION;

    /** The others run only when they are named. */
    boolean runsByDefault() {
        return compareTo(MEMORY) <= 0;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

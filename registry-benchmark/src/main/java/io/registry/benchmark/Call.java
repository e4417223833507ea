package io.registry.benchmark;

import java.util.Locale;

/** The parts of the scenario {@code calls}. */
enum Call {
    /** With the deregistration. */
    REGISTER,
    QUERY,
    LARGE_QUERY,
    HTTP_QUERY,
    /** With the heartbeat. */
    HTTP_REGISTER;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

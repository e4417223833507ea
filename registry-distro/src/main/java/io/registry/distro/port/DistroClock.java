package io.registry.distro.port;

/** The wall clock and the monotonic clock. */
public interface DistroClock {

    /** Returns epoch milliseconds. May be wrong or jump, so use it for versions and never for durations. */
    long wallMillis();

    /** Returns milliseconds since an arbitrary origin. Never decreases; use it for all durations. */
    long monotonicMillis();

    /** Returns the last detected process pause. */
    default Standstill standstill() {
        return Standstill.NONE;
    }
}

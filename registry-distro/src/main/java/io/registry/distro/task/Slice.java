package io.registry.distro.task;

import io.registry.distro.port.DistroClock;

/**
 * The time for which one turn of the loop works through a mass event, such as the departure of many clients. The rest
 * follows in later turns, so that the commands in between wait for one slice and not for the whole.
 */
public record Slice(DistroClock clock, long begunMillis) {

    public static final long MILLIS = 20;

    public static Slice begin(DistroClock clock) {
        return new Slice(clock, clock.monotonicMillis());
    }

    public boolean isOver() {
        return clock.monotonicMillis() - begunMillis >= MILLIS;
    }
}

package io.registry.distro.port;

/** Random delays that keep nodes from acting in lockstep. */
@FunctionalInterface
public interface Jitter {

    /** Returns a number from 0 to the non-negative bound, inclusive. */
    long upTo(long boundMillis);
}

package io.registry.server.boot.offence;

/** Belongs to the start, which only the start may name. It also takes a share of the heap by itself. */
public final class Accomplice {

    long heapShare() {
        return Runtime.getRuntime().maxMemory() / 2;
    }
}

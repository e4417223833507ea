package io.registry.benchmark;

/** Stands for a set of numbered instances, whatever their order. */
record Fingerprint(int count, long sum) {

    static final Fingerprint EMPTY = new Fingerprint(0, 0);

    /** Returns the fingerprint of the instances {@code from} up to, but without, {@code to}. */
    static Fingerprint ofRange(int from, int to) {
        Fingerprint all = EMPTY;
        for (int instance = from; instance < to; instance++) {
            all = all.with(instance);
        }
        return all;
    }

    /** Not linear, so that 1 and 4 do not add up to the same as 2 and 3. */
    static long hash(int instance) {
        long mixed = (instance + 1L) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 32) * 0xD6E8FEB86659FD93L;
        return mixed ^ mixed >>> 32;
    }

    Fingerprint with(int instance) {
        return new Fingerprint(count + 1, sum + hash(instance));
    }

    /** Says how this list differs from the right one. */
    String insteadOf(Fingerprint expected) {
        return count == expected.count
                ? "the right number of instances, but not the registered ones"
                : count + " instances (expected: " + expected.count + ")";
    }
}

package io.registry.server.core.push;

/**
 * Times one round of pushes for a service, to pace the next. Other threads write to the sockets, so the duration is
 * known only when they finish.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class PushBatch {

    /** Batches start at least this many batch durations apart, so pushing uses at most half the time. */
    private static final int PAUSE = 2;

    /** A transport that closes may never report that the batch was written. */
    private static final long WRITE_TIMEOUT_MILLIS = 1_000;

    /** Stands in for the previous batch before the first. */
    static final PushBatch NONE = new PushBatch(Long.MIN_VALUE / 2, 0);

    private final long begunMillis;

    /** Negative until the whole batch is written. */
    private long tookMillis;

    private PushBatch(long begunMillis, long tookMillis) {
        this.begunMillis = begunMillis;
        this.tookMillis = tookMillis;
    }

    static PushBatch begin(long nowMillis) {
        return new PushBatch(nowMillis, -1);
    }

    void written(long nowMillis) {
        tookMillis = nowMillis - begunMillis;
    }

    /** Returns the milliseconds until the next batch may start, or 0. */
    long wait(long nowMillis, long gatherMillis) {
        long since = nowMillis - begunMillis;
        if (tookMillis >= 0) {
            return Math.max(0, Math.max(gatherMillis, PAUSE * tookMillis) - since);
        }
        return since >= WRITE_TIMEOUT_MILLIS ? 0 : Math.max(1, gatherMillis);
    }
}

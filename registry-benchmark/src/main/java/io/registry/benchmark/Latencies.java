package io.registry.benchmark;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * The samples of one latency.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class Latencies {

    private final Histogram micros = new SynchronizedHistogram(3);

    void record(long nanos) {
        micros.recordValue(Math.max(0, nanos / 1000));
    }

    /** Returns NaN if there are no samples. */
    double millis(double percentile) {
        return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1000.0;
    }

    void report(Target target, String row) {
        target.report(row + ", p50 (ms)", millis(50));
        target.report(row + ", p99 (ms)", millis(99));
        if (micros.getTotalCount() == 0) {
            target.table()
                    .note(target.server().name(), "no figure for \"" + row + "\", since nobody had subscribed yet");
        }
    }
}

package io.registry.distro;

import java.time.Duration;

/**
 * Timeouts and limits of the messages between nodes.
 *
 * @param digestInterval how often a node sends its digest, which is also its heartbeat. Default 1 s: about 2 KiB/s per
 *     peer, for any number of clients
 * @param memberDownAfter the time without a message after which a peer is down. Default 5 s: five digests
 * @param ackTimeout the wait before a probe asks whether a message was lost; doubles per probe, up to tenfold. A message
 *     is about as large as the peer takes in this time. Default 1 s, so that a migrated client's new record can be lost
 *     and resent within the old record's grace period
 * @param gather the batching window after a message; the first change after an idle period is sent at once. Default 10
 *     ms
 * @param batchMax the maximum number of records, or parts of records, per message. Default 512
 * @param batchBytesMax the approximate maximum message size, for a fast peer; larger records are sent in chunks. Default 1 MiB
 * @param beatExpiry how long a heartbeat client's record survives as an orphan, unless its own delete timeout is
 *     longer, or the lease of an owner that may be frozen. Default 30 s, as for a client that stops sending heartbeats
 * @param loadDeadline the time without progress after which a starting node becomes ready with an incomplete load, and
 *     the longest reload after a pause. Default 30 s
 * @param deltaFrom the number of parts from which changes are sent as deltas. Default 8; smaller records gain little
 */
public record SyncConfig(
        Duration digestInterval,
        Duration memberDownAfter,
        Duration ackTimeout,
        Duration gather,
        int batchMax,
        int batchBytesMax,
        Duration beatExpiry,
        Duration loadDeadline,
        int deltaFrom) {

    private static final SyncConfig DEFAULTS = new SyncConfig(
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            Duration.ofMillis(10),
            512,
            1 << 20,
            Duration.ofSeconds(30),
            Duration.ofSeconds(30),
            8);

    /** Rejects values that would block all messages or mark healthy members down. */
    public SyncConfig {
        DistroConfig.requirePositive("digestInterval", digestInterval);
        DistroConfig.requirePositive("ackTimeout", ackTimeout);
        DistroConfig.requirePositive("beatExpiry", beatExpiry);
        DistroConfig.requirePositive("loadDeadline", loadDeadline);
        if (memberDownAfter.compareTo(digestInterval.multipliedBy(2)) < 0) {
            throw new IllegalArgumentException("memberDownAfter: " + memberDownAfter
                    + " (expected: at least two digest intervals, of " + digestInterval + ")");
        }
        if (gather.isNegative()) {
            throw new IllegalArgumentException("gather: " + gather + " (expected: not below zero)");
        }
        if (batchMax < 1 || batchBytesMax < 1 || deltaFrom < 1) {
            throw new IllegalArgumentException("batchMax, batchBytesMax, deltaFrom: " + batchMax + ", " + batchBytesMax
                    + ", " + deltaFrom + " (expected: at least 1)");
        }
    }

    public static SyncConfig defaults() {
        return DEFAULTS;
    }
}

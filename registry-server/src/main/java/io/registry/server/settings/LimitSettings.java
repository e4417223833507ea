package io.registry.server.settings;

import io.registry.api.check.Names;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.config.ConfigLimits;
import java.time.Duration;
import org.springframework.util.unit.DataSize;

/**
 * The limits of one node, apart from those of its gRPC port. A request beyond a limit is rejected; nothing is evicted
 * for it.
 *
 * @param persistentBytes the memory for the persistent state
 * @param subscriptionBytes the memory for the subscriptions and watches of all clients
 */
public record LimitSettings(
        int httpConnections,
        int httpBodyBytes,
        NodeLimits node,
        long persistentBytes,
        ConfigLimits configuration,
        int loopQueue,
        long subscriptionBytes) {

    static final int MANY = 10_000_000;

    static LimitSettings read(Settings settings, HeapShares heap) {
        int httpConnections = settings.integer("registry.limits.http-connections", 8_192, 1, 1_000_000);
        int httpBodyBytes = settings.bytes(
                "registry.limits.http-body",
                DataSize.ofMegabytes(2),
                DataSize.ofKilobytes(1),
                DataSize.ofMegabytes(100));
        NodeLimits node = new NodeLimits(
                settings.integer("registry.limits.services", 100_000, 1, MANY),
                settings.integer("registry.limits.instances", 1_000_000, 1, MANY),
                heap.instances(),
                settings.integer("registry.limits.batch", 1_000, 1, 100_000),
                settings.integer("registry.limits.metadata", Names.METADATA_MAX, 256, 100_000));
        long persistentBytes = heap.persistentState(settings.integer("registry.limits.persistent-percent", 25, 1, 75));
        int textBytes = settings.bytes(
                "registry.limits.configuration",
                DataSize.ofBytes(HeapShares.TEXT_BYTES_DEFAULT),
                DataSize.ofKilobytes(1),
                DataSize.ofMegabytes(10));
        int entries = settings.integer("registry.limits.configuration-entries", 1_000_000, 1, MANY);
        int loopQueue = settings.integer("registry.limits.loop-queue", 65_536, 16, MANY);
        long subscriptionBytes = heap.subscriptions(settings.bytes(
                "registry.limits.subscriptions",
                DataSize.ofMegabytes(256),
                DataSize.ofMegabytes(1),
                DataSize.ofMegabytes(2047)));
        ConfigLimits configuration = new ConfigLimits(textBytes, entries, history(settings, heap));
        return new LimitSettings(
                httpConnections, httpBodyBytes, node, persistentBytes, configuration, loopQueue, subscriptionBytes);
    }

    private static ConfigLimits.History history(Settings settings, HeapShares heap) {
        return new ConfigLimits.History(
                settings.integer("registry.config.history.versions", 30, 0, 10_000),
                settings.duration(
                        "registry.config.history.age",
                        Duration.ofDays(30),
                        Duration.ofMinutes(1),
                        Duration.ofDays(3_650)),
                heap.history(settings.bytes(
                        "registry.config.history.size",
                        DataSize.ofMegabytes(1024),
                        DataSize.ofKilobytes(64),
                        DataSize.ofMegabytes(2047))));
    }
}

package io.registry.server.metrics;

import io.registry.server.core.Core;
import io.registry.server.core.LocalState;
import io.registry.server.core.client.HeartbeatMonitor;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.ServiceManager;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The metrics of the core. */
public final class CoreMeters {

    private static final String MONITOR_HELP = "The naming figures of dashboards for Nacos, by name.";
    private static final String SUBSCRIBER_HELP =
            "Subscriptions, for dashboards for Nacos: v1 over UDP, v2 the others.";
    private static final String PUBLISHER_HELP =
            "Registrations, for dashboards for Nacos: v1 with HTTP heartbeats, v2 the others.";

    private final Core core;
    private final PushMetrics push;

    public CoreMeters(Core core, PushMetrics push) {
        this.core = core;
        this.push = push;
    }

    public void bind(Meters meters) {
        LocalState local = core.local();
        ServiceManager services = local.services();
        PushService pushes = core.pushes();
        RegistryLoop loop = local.loop();
        meters.gauge(
                "registry.ready",
                "1 while the readiness probe passes.",
                () -> local.readiness().isReady() ? 1 : 0);
        meters.gauge("registry.services", "Services that this member knows.", services::serviceCount);
        meters.gauge(
                "registry.instances",
                "Registrations of instances. For up to a minute after a restart or a move, an instance has two.",
                services::instanceCount);
        meters.gauge(
                "registry.instances.distinct",
                "Instances, each counted once however many registrations it has.",
                services::distinctInstanceCount);
        meters.gauge(
                "registry.drains",
                "Drains in force.",
                () -> services.drains().all().size());
        meters.gauge(
                "registry.heap.max.bytes",
                "The largest size of the heap. With ZGC, each of the JVM's pools reports all of it.",
                Runtime.getRuntime()::maxMemory);
        meters.gauge(
                "registry.persistent.bytes",
                "Memory counted against the limit of the persistent state.",
                local.store()::bytes);
        meters.gauge(
                "registry.config.history.versions",
                "Versions of configuration entries in the history.",
                () -> local.store().state().history().size());
        meters.gauge(
                "registry.config.history.bytes",
                "Memory counted against the limit of the configuration history.",
                () -> local.store().state().history().bytes());
        meters.gauge(
                "registry.configuration.entries",
                "Configuration entries in all namespaces.",
                () -> local.store().state().configuration().size());
        meters.gauge(
                "registry.config.gray.releases",
                "Gray releases in force.",
                () -> local.store().state().gray().size());
        meters.gauge("registry.connections", "gRPC connections of clients to this member.", this::connections);
        meters.gauge(
                "registry.clients",
                "gRPC connections of clients, plus the HTTP clients whose heartbeats this member watches.",
                () -> connections() + local.heartbeats().size());
        meters.gauge(
                "registry.instances.bytes",
                "Memory counted against the limit of instances.",
                local.services()::heapBytes);
        meters.gauge("registry.subscribers", "Subscriptions to services on this member.", pushes::slots);
        meters.gauge(
                "registry.subscribers.bytes",
                "Memory counted against the limit of subscriptions.",
                pushes::subscriptionBytes);
        meters.gauge("registry.push.queued", "Batches of pushes that wait while this member is busy.", pushes::queued);
        meters.gauge("registry.push.outstanding", "Pushes that are not acknowledged yet.", pushes::outstanding);
        meters.counter(
                "registry.push.failures", "Pushes that were rejected, timed out or could not be sent.", push::failed);
        meters.counter("registry.push.empty", "Pushes of a list without instances.", push::empty);
        meters.gauge("registry.loop.queue", "Tasks that wait for the event loop.", loop::waiting);
        meters.counter("registry.loop.turns", "Tasks that the event loop has run.", loop::turns);
        meters.counter(
                "registry.loop.refused",
                "Tasks that were refused because the queue of the event loop was full.",
                loop::refused);
        meters.counter(
                "registry.loop.failures", "Tasks of the event loop that ended with an internal error.", loop::failures);
        meters.seconds(
                "registry.loop.busy", "Time that the event loop has spent on tasks.", () -> loop.busyNanos() / 1e9);
        meters.counter(
                "registry.listener.failures",
                "Internal errors while the server's own parts handled an event.",
                local::listenerFailures);
        meters.gauge(
                "registry.loss.guard.held", "Instances that mass-loss protection retains.", local.protection()::held);
        meters.gauge(
                "registry.loss.guard.services",
                "Services whose instances mass-loss protection retains.",
                local.protection()::holds);
        meters.counters(
                "registry.loss.guard.holds",
                "Activations of mass-loss protection, by cause.",
                "cause",
                local.protection().begun());
    }

    /** Adds the names that existing dashboards for Nacos use. Those count the subscribers and pushes of UDP too. */
    public void bindNacosNames(Meters meters, HttpSubscriptions udp, LongSupplier udpFailures) {
        ServiceManager services = core.local().services();
        HeartbeatMonitor heartbeats = core.local().heartbeats();
        PushService pushes = core.pushes();
        RegistryLoop loop = core.local().loop();
        monitor(meters, "serviceCount", services::serviceCount);
        monitor(meters, "ipCount", services::instanceCount);
        monitor(meters, "subscriberCount", pushes::slots);
        monitor(meters, "totalPush", push::total);
        monitor(meters, "failedPush", () -> push.failed() + udpFailures.getAsLong());
        monitor(meters, "emptyPush", push::empty);
        monitor(meters, "avgPushCost", push::averageMillis);
        monitor(meters, "maxPushCost", push::maxMillis);
        monitor(meters, "totalPushCountForAvg", push::acknowledged);
        monitor(meters, "totalPushCostForAvg", push::costMillis);
        monitor(meters, "pushPendingTaskCount", pushes::outstanding);
        monitor(meters, "serviceChangedEventQueueSize", loop::waiting);
        monitor(meters, "serviceSubscribedEventQueueSize", loop::waiting);
        meters.gauge("nacos_monitor", MONITOR_HELP, this::connections, "module", "core", "name", "longConnection");
        meters.gauge("nacos_naming_subscriber", SUBSCRIBER_HELP, udp::size, "version", "v1");
        meters.gauge(
                "nacos_naming_subscriber",
                SUBSCRIBER_HELP,
                () -> Math.max(0, pushes.slots() - udp.size()),
                "version",
                "v2");
        meters.gauge("nacos_naming_publisher", PUBLISHER_HELP, heartbeats::size, "version", "v1");
        meters.gauge(
                "nacos_naming_publisher",
                PUBLISHER_HELP,
                () -> Math.max(0, services.instanceCount() - heartbeats.size()),
                "version",
                "v2");
    }

    private int connections() {
        return core.clients().connections().size();
    }

    private static void monitor(Meters meters, String name, Supplier<Number> source) {
        meters.gauge("nacos_monitor", MONITOR_HELP, source, "module", "naming", "name", name);
    }
}

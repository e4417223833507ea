package io.registry.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.HeartbeatMonitor;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.MassLossProtection;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.udp.UdpEndpoint;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

/**
 * The figures of the node: under names of our own, and under the names that users of this protocol's other servers chart
 * already.
 */
public final class RegistryMetrics {

    private final MeterRegistry meters;

    /** Makes the figures of a registry of meters. */
    public RegistryMetrics(MeterRegistry meters) {
        this.meters = meters;
    }

    /** Registers the figures of the core. */
    public void bind(
            RegistryLoop loop,
            ServiceManager services,
            ClientManager clients,
            HeartbeatMonitor beats,
            PushService pushes,
            PushMetrics figures,
            HttpSubscriptions http,
            UdpEndpoint udp) {
        gauge("registry.services", services, ServiceManager::serviceCount);
        gauge("registry.instances", services, ServiceManager::instanceCount);
        gauge("registry.connections", clients, c -> c.connections().size());
        gauge("registry.clients", clients, c -> c.connections().size() + beats.size());
        gauge("registry.subscribers", pushes, PushService::slots);
        gauge("registry.subscribers.bytes", pushes, PushService::subscriptionBytes);
        gauge("registry.push.outstanding", pushes, PushService::outstanding);
        gauge("registry.loop.queue", loop, RegistryLoop::waiting);
        counter("registry.loop.turns", loop, RegistryLoop::turns);
        counter("registry.loop.refused", loop, RegistryLoop::refused);
        counter("registry.loop.failures", loop, RegistryLoop::failures);
        FunctionCounter.builder("registry.loop.busy", loop, l -> l.busyNanos() / 1e9)
                .baseUnit("seconds")
                .register(meters);
        counter("registry.push.failures", figures, PushMetrics::failed);
        counter("registry.push.empty", figures, PushMetrics::empty);
        counter("registry.udp.sent", udp, UdpEndpoint::sent);
        counter("registry.udp.failed", udp, UdpEndpoint::failed);

        monitor("naming", "serviceCount", services, ServiceManager::serviceCount);
        monitor("naming", "ipCount", services, ServiceManager::instanceCount);
        monitor("naming", "subscriberCount", pushes, PushService::slots);
        monitor("naming", "totalPush", figures, PushMetrics::total);
        monitor("naming", "failedPush", figures, f -> f.failed() + udp.failed());
        monitor("naming", "emptyPush", figures, PushMetrics::empty);
        monitor("naming", "avgPushCost", figures, PushMetrics::averageMillis);
        monitor("naming", "maxPushCost", figures, PushMetrics::maxMillis);
        monitor("naming", "totalPushCountForAvg", figures, PushMetrics::acknowledged);
        monitor("naming", "totalPushCostForAvg", figures, PushMetrics::costMillis);
        monitor("naming", "pushPendingTaskCount", pushes, PushService::outstanding);
        monitor("naming", "serviceChangedEventQueueSize", loop, RegistryLoop::waiting);
        monitor("naming", "serviceSubscribedEventQueueSize", loop, RegistryLoop::waiting);
        monitor("core", "longConnection", clients, c -> c.connections().size());
        versioned("nacos_naming_subscriber", "v1", http, HttpSubscriptions::size);
        versioned("nacos_naming_subscriber", "v2", pushes, p -> Math.max(0, p.slots() - http.size()));
        versioned("nacos_naming_publisher", "v1", beats, HeartbeatMonitor::size);
        versioned("nacos_naming_publisher", "v2", services, s -> Math.max(0, s.instanceCount() - beats.size()));
    }

    /** Registers the figures of losses that are held back. */
    public void bind(MassLossProtection guard) {
        gauge("registry.loss.guard.held", guard, MassLossProtection::held);
        gauge("registry.loss.guard.services", guard, MassLossProtection::holds);
        counters("registry.loss.guard.holds", "cause", guard.begun());
    }

    /**
     * Registers counters of one kind.
     *
     * @param tag what tells them apart
     * @param counters by the value of the tag
     */
    public void counters(String name, String tag, Map<String, LongAdder> counters) {
        counters.forEach((value, counter) -> FunctionCounter.builder(name, counter, LongAdder::sum)
                .tag(tag, value)
                .register(meters));
    }

    /** Registers a counter that its source keeps. */
    public <T> void counter(String name, T source, ToDoubleFunction<T> value) {
        FunctionCounter.builder(name, source, value).register(meters);
    }

    /** Registers a figure that its source has at any time. */
    public <T> void gauge(String name, T source, ToDoubleFunction<T> value) {
        Gauge.builder(name, source, value).register(meters);
    }

    private <T> void monitor(String module, String name, T source, ToDoubleFunction<T> value) {
        Gauge.builder("nacos_monitor", source, value)
                .tag("module", module)
                .tag("name", name)
                .register(meters);
    }

    private <T> void versioned(String name, String version, T source, ToDoubleFunction<T> value) {
        Gauge.builder(name, source, value).tag("version", version).register(meters);
    }
}

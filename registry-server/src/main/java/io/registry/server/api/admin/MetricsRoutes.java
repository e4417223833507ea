package io.registry.server.api.admin;

import io.registry.server.core.client.ClientManager;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.push.PushService;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import io.registry.server.metrics.PushMetrics;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Nacos's status probe and its few counters. The actuator serves the full metrics. */
final class MetricsRoutes {

    private static final Param.Given<Boolean> ONLY_STATUS = Param.bool(
                    "onlyStatus", "Whether to leave out the counts. The status alone needs no login.")
            .orElse(true);

    private enum Api {
        V1,
        V2,
        V3
    }

    record NodeStatus(String status) {}

    /** Only v1 has {@code responsibleInstanceCount}, and v3 lacks the last three. */
    record Metrics(
            String status,
            int serviceCount,
            int instanceCount,
            int subscribeCount,
            @Nullable Integer responsibleInstanceCount,
            int clientCount,
            int connectionBasedClientCount,
            long ephemeralIpPortClientCount,
            long persistentIpPortClientCount,
            int responsibleClientCount,
            @Nullable Double cpu,
            @Nullable Double load,
            @Nullable Double mem) {}

    /** Before the first push, {@code ratio} is written without a fraction. */
    record PushState(long succeed, long total, Number ratio, PushCost detail, boolean reset) {}

    /** In milliseconds; -1 until a push is acknowledged. */
    record PushCost(long avgPushCost, long maxPushCost) {}

    private final Readiness readiness;
    private final ServiceManager services;
    private final ClientManager clients;
    private final ClientCatalog catalog;
    private final PushService pushes;
    private final PushMetrics pushMetrics;

    MetricsRoutes(
            Readiness readiness,
            ServiceManager services,
            ClientManager clients,
            ClientCatalog catalog,
            PushService pushes,
            PushMetrics pushMetrics) {
        this.readiness = readiness;
        this.services = services;
        this.clients = clients;
        this.catalog = catalog;
        this.pushes = pushes;
        this.pushMetrics = pushMetrics;
    }

    void addTo(Routes routes) {
        Access probe = Access.inspect(Subject.ALL).openWhere(MetricsRoutes::statusOnly);
        routes.under(List.of("/v1/ns/operator", "/v1/ns/ops"), probe)
                .get("/metrics", bareMetricsOperation())
                .with(Access.inspect(Subject.ALL))
                .get("/push/state", pushStateOperation().costing(Cost.SMALL));
        routes.under(List.of("/v2/ns/operator", "/v2/ns/ops"), probe).get("/metrics", metricsOperation(Api.V2));
        routes.under("/v3/admin/ns/ops", probe).get("/metrics", metricsOperation(Api.V3));
    }

    /** A status probe bypasses the concurrency limit. */
    private Operation bareMetricsOperation() {
        return metrics(Api.V1, RecordJson::bare).returnsBare(NodeStatus.class).returnsBare(Metrics.class);
    }

    private Operation metricsOperation(Api api) {
        return metrics(api, RecordJson::success).returns(NodeStatus.class).returns(Metrics.class);
    }

    private Operation metrics(Api api, Function<Object, Response> respond) {
        Handler handler = call -> respond.apply(statusOnly(call) ? new NodeStatus(readiness.status()) : count(api));
        return Operation.of("Reports this member's status, and counts its services and clients.", handler)
                .costing(call -> statusOnly(call) ? Cost.URGENT : Cost.SMALL)
                .params(ONLY_STATUS);
    }

    private static boolean statusOnly(HttpCall call) {
        return call.params().get(ONLY_STATUS);
    }

    private Metrics count(Api api) {
        ClientCatalog.Counts counts = catalog.counts();
        int all = counts.connections() + counts.ephemeral() + counts.persistent();
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        boolean withSystem = api != Api.V3;
        return new Metrics(
                readiness.status(),
                services.serviceCount(),
                services.instanceCount(),
                pushes.slots(),
                api == Api.V1 ? services.instanceCount() : null,
                all,
                clients.connections().size(),
                counts.ephemeral(),
                counts.persistent(),
                all,
                withSystem ? cpu(system) : null,
                withSystem ? finite(system.getSystemLoadAverage()) : null,
                withSystem ? memory(system) : null);
    }

    private static double cpu(OperatingSystemMXBean system) {
        return system instanceof com.sun.management.OperatingSystemMXBean sun ? finite(sun.getCpuLoad()) : 0;
    }

    private static double memory(OperatingSystemMXBean system) {
        return system instanceof com.sun.management.OperatingSystemMXBean sun
                ? finite(1 - (double) sun.getFreeMemorySize() / sun.getTotalMemorySize())
                : 0;
    }

    private static double finite(double value) {
        return Double.isFinite(value) ? value : 0;
    }

    private Operation pushStateOperation() {
        return Operation.of("Reports the number and duration of this member's pushes.", call -> pushState())
                .returnsBare(PushState.class);
    }

    private Response pushState() {
        long total = pushMetrics.total();
        long succeeded = total - pushMetrics.failed();
        Number ratio = 0;
        if (total > 0) {
            ratio = (double) succeeded / total;
        }
        PushCost cost = pushMetrics.acknowledged() > 0
                ? new PushCost(pushMetrics.averageMillis(), pushMetrics.maxMillis())
                : new PushCost(-1, -1);
        return RecordJson.bare(new PushState(succeeded, total, ratio, cost, false));
    }
}

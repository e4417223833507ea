package io.registry.server.boot;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.member.Reason;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.diagnostics.Shortages;
import io.registry.server.diagnostics.Shortages.Resource;
import io.registry.server.grpc.GrpcConfig;
import io.registry.server.grpc.GrpcCounters;
import io.registry.server.health.CheckResolver;
import io.registry.server.http.Permits;
import io.registry.server.http.servlet.BodyBudget;
import io.registry.server.http.servlet.HttpCapacity;
import io.registry.server.http.servlet.HttpConnections;
import io.registry.server.http.servlet.HttpCounters;
import io.registry.server.http.servlet.HttpLimits;
import io.registry.server.http.servlet.ReservedPaths;
import io.registry.server.metrics.Meters;
import io.registry.server.peer.http.DatumServlet;
import io.registry.server.settings.HeapShares;
import io.registry.server.settings.RegistryProperties;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** The resources that clients can use up, and what is kept from them for probes, diagnosis and members. */
final class NodeCapacity {

    private static final List<String> RESERVED_PATHS = List.of(
            "/actuator/health",
            "/actuator/health/liveness",
            "/actuator/health/readiness",
            "/v1/console/health/liveness",
            "/v1/console/health/readiness",
            "/v2/console/health/liveness",
            "/v2/console/health/readiness",
            "/v3/console/health/liveness",
            "/v3/console/health/readiness",
            "/v3/admin/core/state/liveness",
            "/v3/admin/core/state/readiness",
            DatumServlet.PATH);

    private static final List<String> DIAGNOSIS_PATHS =
            List.of("/actuator/prometheus", "/v3/admin/core/state/problems");

    final HttpLimits httpLimits;
    final HttpCapacity http;
    final BodyBudget bodies;
    final CheckResolver checkResolver;
    final GrpcCounters grpc = new GrpcCounters();

    NodeCapacity(NodeBase base, ProblemWatch problems, DistroClock coreClock) {
        RegistryProperties properties = base.properties();
        NodeThreads threads = base.threads();
        SystemClock clock = base.clock();
        HeapShares heap = properties.heap();
        HttpCounters counters = new HttpCounters();
        httpLimits = heap.http(
                properties.limits().httpConnections(), properties.tls().http());
        HttpConnections connections = new HttpConnections(httpLimits, counters, clock::nanos);
        http = new HttpCapacity(
                connections,
                counters,
                new ReservedPaths(uris(RESERVED_PATHS), uris(DIAGNOSIS_PATHS)),
                threads.httpReserve(),
                new Permits(
                        heap.scans(),
                        httpLimits.bytes() / 4 * 3,
                        connections::isMostlyHeld,
                        base.heldBack(),
                        clock::nanos));
        bodies = new BodyBudget(properties.limits().httpBodyBytes(), heap.httpBodies(), counters.buffers);
        checkResolver = new CheckResolver(
                threads.pool("registry-check-names", 8),
                threads.pool("registry-slow-names", 8),
                InetAddress::getByName,
                clock::nanos);
        List<Resource> resources = resources(counters, properties.grpcConfig().limits());
        problems.add(new Shortages(base.info().address(), resources, coreClock));
        bind(base.meters(), resources);
    }

    private void bind(Meters meters, List<Resource> resources) {
        meters.gauge("registry.http.connections", "Open HTTP connections of clients.", http.connections()::count);
        meters.gauge(
                "registry.http.connections.bytes",
                "Memory counted for the buffers of HTTP connections.",
                http.connections()::bytes);
        resources.forEach(resource -> meters.counter(
                "registry.limit.reached",
                "Times that a resource has reached its limit.",
                resource.reached()::getAsLong,
                "resource",
                resource.name()));
    }

    private List<Resource> resources(HttpCounters counters, GrpcConfig.Limits grpcLimits) {
        return List.of(
                new Resource(
                        Reason.HTTP_CONNECTIONS,
                        counters.connections::sum,
                        Map.of("connections", httpLimits.connections(), "megabytes", httpLimits.bytes() >> 20)),
                new Resource(Reason.HTTP_DEADLINE, counters.deadlines::sum),
                new Resource(Reason.HTTP_THREADS, counters.threads::sum),
                new Resource(Reason.HTTP_BUFFERS, counters.buffers::sum),
                new Resource(Reason.LONG_POLLS, counters.polls::sum),
                new Resource(Reason.CHANGE_STREAMS, counters.streams::sum, Map.of("streams", httpLimits.streams())),
                new Resource(
                        Reason.GRPC_CONNECTIONS,
                        events(grpc, "refused-connection", "refused-socket"),
                        Map.of("total", grpcLimits.total(), "pending", grpcLimits.pending())),
                new Resource(Reason.GRPC_BUFFERS, events(grpc, "unfinished")),
                new Resource(Reason.CHECK_RESOLVER, checkResolver::slowLookups));
    }

    private static LongSupplier events(GrpcCounters grpc, String... names) {
        List<LongAdder> counters = List.of(names).stream()
                .map(name -> Objects.requireNonNull(grpc.streams().get(name), name))
                .toList();
        return () -> counters.stream().mapToLong(LongAdder::sum).sum();
    }

    private static List<String> uris(List<String> paths) {
        return paths.stream().map(path -> RegistryNode.CONTEXT_PATH + path).toList();
    }
}

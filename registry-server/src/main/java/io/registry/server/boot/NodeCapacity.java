package io.registry.server.boot;

import io.registry.server.diagnostics.Shortages.Resource;
import io.registry.server.grpc.GrpcConfig;
import io.registry.server.grpc.GrpcCounters;
import io.registry.server.health.CheckResolver;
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

    private static final String MORE_HTTP = "Add members, or raise the heap or registry.limits.http-connections.";

    final HttpLimits httpLimits;
    final HttpCapacity http;
    final BodyBudget bodies;
    final CheckResolver checkResolver;
    final List<Resource> resources;

    NodeCapacity(RegistryProperties properties, NodeThreads threads, SystemClock clock, GrpcCounters grpc) {
        HeapShares heap = HeapShares.ofThisJvm();
        HttpCounters counters = new HttpCounters();
        httpLimits = heap.http(properties.limits(), properties.tls().http());
        http = new HttpCapacity(
                new HttpConnections(httpLimits, counters, clock::nanos),
                counters,
                new ReservedPaths(uris(RESERVED_PATHS), uris(DIAGNOSIS_PATHS)),
                threads.httpReserve());
        bodies = new BodyBudget(properties.limits().httpBodyBytes(), heap.httpBodies(), counters.buffers);
        checkResolver = new CheckResolver(
                threads.pool("registry-check-names", 8),
                threads.pool("registry-slow-names", 8),
                InetAddress::getByName,
                clock::nanos);
        resources = resources(counters, properties.grpcConfig().limits(), grpc);
    }

    void bind(Meters meters) {
        meters.gauge("registry.http.connections", http.connections()::count);
        meters.gauge("registry.http.connections.bytes", http.connections()::bytes);
        resources.forEach(resource ->
                meters.counter("registry.limit.reached", resource.reached()::getAsLong, "resource", resource.name()));
    }

    private List<Resource> resources(HttpCounters counters, GrpcConfig.Limits grpcLimits, GrpcCounters grpc) {
        return List.of(
                new Resource(
                        "http-connections",
                        counters.connections::sum,
                        "HTTP connections are closed to stay within " + httpLimits.connections() + " connections and "
                                + (httpLimits.bytes() >> 20) + " MB of buffers.",
                        MORE_HTTP),
                new Resource(
                        "http-deadline",
                        counters.deadlines::sum,
                        "HTTP requests are dropped because they do not arrive in time.",
                        "Look for a slow network, or for clients that begin requests and do not finish them."),
                new Resource(
                        "http-threads",
                        counters.threads::sum,
                        "HTTP requests wait for a thread.",
                        "Look for other problems that slow down requests, or for clients that do not read responses."),
                new Resource(
                        "http-buffers",
                        counters.buffers::sum,
                        "Large HTTP requests or responses are rejected because too many are in flight.",
                        "Raise the heap, or look for clients that send or read slowly."),
                new Resource("long-polls", counters.polls::sum, "Configuration long polls are rejected.", MORE_HTTP),
                new Resource(
                        "change-streams",
                        counters.streams::sum,
                        "Change streams are rejected because " + httpLimits.streams() + " are open.",
                        "Close consoles that nobody watches."),
                new Resource(
                        "grpc-connections",
                        events(grpc, "refused-connection", "refused-socket"),
                        "gRPC connections are rejected; there is room for " + grpcLimits.total() + ", and for "
                                + grpcLimits.pending() + " before their setup.",
                        "Add members, or raise the heap or the limits registry.limits.connections*."),
                new Resource(
                        "grpc-buffers",
                        events(grpc, "unfinished"),
                        "gRPC calls are ended because too many messages are incomplete.",
                        "Look for clients that begin calls and do not finish them."),
                new Resource(
                        "check-resolver",
                        checkResolver::slowLookups,
                        "Health checks are late because DNS takes more than a second for their host names.",
                        "Look at the name server, or register these instances by IP address."));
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

package io.registry.server.grpc;

import io.registry.proto.payload.ServerCheckRequest;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counters of the gRPC port, exported as metrics.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class GrpcCounters {

    private final Map<String, LongAdder> requests = new LinkedHashMap<>();

    final LongAdder unknownTypes = new LongAdder();
    final LongAdder malformed = new LongAdder();
    final LongAdder unregistered = new LongAdder();
    final LongAdder forbidden = new LongAdder();
    final LongAdder refusals = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder pushes = new LongAdder();
    final LongAdder acks = new LongAdder();
    final LongAdder failedAcks = new LongAdder();
    final LongAdder setups = new LongAdder();
    final LongAdder probes = new LongAdder();
    final LongAdder evictions = new LongAdder();
    final LongAdder resets = new LongAdder();
    final LongAdder refusedConnections = new LongAdder();
    final LongAdder refusedSockets = new LongAdder();
    final LongAdder setupTimeouts = new LongAdder();
    final LongAdder unfinished = new LongAdder();

    public GrpcCounters() {
        requests.put(ServerCheckRequest.TYPE, new LongAdder());
        RequestTable.types().stream().sorted().forEach(type -> requests.put(type, new LongAdder()));
    }

    void countRequest(String type) {
        Objects.requireNonNull(requests.get(type), type).increment();
    }

    /** Returns a counter for every unary request type that the server handles. */
    public Map<String, LongAdder> requests() {
        return Collections.unmodifiableMap(requests);
    }

    /**
     * Returns the counters of rejected unary requests by reason. {@code forbidden} means a missing permission, {@code
     * refused} a violated rule or limit, and {@code failed} a server fault.
     */
    public Map<String, LongAdder> rejections() {
        Map<String, LongAdder> byReason = new LinkedHashMap<>();
        byReason.put("unknown-type", unknownTypes);
        byReason.put("malformed", malformed);
        byReason.put("unregistered", unregistered);
        byReason.put("forbidden", forbidden);
        byReason.put("refused", refusals);
        byReason.put("failed", failures);
        return byReason;
    }

    /** Returns the counters of stream and connection events. */
    public Map<String, LongAdder> streams() {
        Map<String, LongAdder> byEvent = new LinkedHashMap<>();
        byEvent.put("setup", setups);
        byEvent.put("push", pushes);
        byEvent.put("ack", acks);
        byEvent.put("failed-ack", failedAcks);
        byEvent.put("probe", probes);
        byEvent.put("eviction", evictions);
        byEvent.put("reset", resets);
        byEvent.put("refused-connection", refusedConnections);
        byEvent.put("refused-socket", refusedSockets);
        byEvent.put("setup-timeout", setupTimeouts);
        byEvent.put("unfinished", unfinished);
        return byEvent;
    }
}

package io.registry.benchmark;

import io.registry.proto.envelope.OutboundEnvelope;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;

/** What naming calls cost, over gRPC and HTTP, on services without subscribers. */
final class CallsTrial implements Trial {

    /** Each registers one instance per service, so this is also the size of a service. */
    private static final int CONNECTIONS = 20;

    static final int SMALL = 10;
    static final int LARGE = 1000;

    private final Target target;
    private final Options options;
    private final boolean floor;
    private final int calls;
    private final Clients clients;
    private final HttpApi http;
    private final WarmUp warmUp = new WarmUp();
    private List<Connection> connections = List.of();
    private List<Connection> onEachMember = List.of();
    private boolean httpInstancesRemain;

    /** @param floor whether the target is the {@link Floor}, which stores nothing and has no HTTP port */
    CallsTrial(Target target, Options options, boolean floor) {
        this.target = target;
        this.options = options;
        this.floor = floor;
        this.calls = options.calls;
        this.clients = new Clients(target, "naming");
        this.http = new HttpApi(target.server(), target.network().httpThreads(), target.timeout());
    }

    @Override
    public void prepare() throws InterruptedException {
        connections = clients.connect(CONNECTIONS);
        onEachMember = clients.connect(target.server().members().size());
        for (int size : List.of(SMALL, LARGE)) {
            clients.await(connection(0).call(Requests.registerBatch(queried(size), size)));
            clients.untilListed(onEachMember, queried(size), Fingerprint.ofRange(0, size));
        }
    }

    @Override
    public void round(boolean measured) throws InterruptedException {
        Throughput throughput = new Throughput(target, clients, warmUp, measured);
        if (options.makes(Call.REGISTER)) {
            write(throughput, "gRPC register", true, i -> Requests.register(service("g", i), i));
            write(throughput, "gRPC deregister", false, i -> Requests.deregister(service("g", i), i));
        }
        if (options.makes(Call.QUERY)) {
            query(throughput, "gRPC query of 10", SMALL, calls);
        }
        if (options.makes(Call.LARGE_QUERY)) {
            query(throughput, "gRPC query of 1,000", LARGE, calls / 10);
        }
        if (options.makes(Call.HTTP_QUERY) && !floor) {
            Fingerprint small = Fingerprint.ofRange(0, SMALL);
            throughput.measure(
                    httpRow("query of 10"),
                    calls / 2,
                    i -> http.query(i, queried(SMALL)).thenAccept(list -> check(list, small)));
        }
        if (options.makes(Call.HTTP_REGISTER) && !floor) {
            writeOverHttp(throughput);
        }
    }

    /** Names the API, so that figures of different ones never share a row. */
    private String httpRow(String call) {
        return "HTTP " + target.server().clients().api() + " " + call;
    }

    private void writeOverHttp(Throughput throughput) throws InterruptedException {
        int instances = httpInstances();
        http.useNextPort();
        httpInstancesRemain = true;
        throughput.measure(
                httpRow("register"),
                instances,
                i -> http.register(i, service("h", i), i),
                () -> untilListed("h", instances - 1, instances, true));
        throughput.measure(
                httpRow("heartbeat"), calls / 2, i -> http.heartbeat(i, service("h", i % instances), i % instances));
        untilListed("h", 0, instances, true);
        deregisterOverHttp(clients);
        untilListed("h", 0, instances, false);
    }

    @Override
    public List<String> unsettled() {
        return warmUp.unsettled();
    }

    @Override
    public void cleanUp() throws InterruptedException {
        clients.close();
        if (httpInstancesRemain) {
            try (Clients fresh = new Clients(target, "naming")) {
                deregisterOverHttp(fresh);
            }
        }
    }

    private void write(Throughput throughput, String row, boolean listed, IntFunction<OutboundEnvelope> request)
            throws InterruptedException {
        throughput.measure(
                row,
                calls,
                i -> connection(i).call(request.apply(i)),
                () -> untilListed("g", calls - 1, calls, listed));
        untilListed("g", 0, calls, listed);
    }

    private void query(Throughput throughput, String row, int size, int count) throws InterruptedException {
        OutboundEnvelope request = Requests.query(queried(size));
        Fingerprint expected = Fingerprint.ofRange(0, size);
        long bytesBefore = clients.wire().toClients();
        throughput.measure(
                row,
                count,
                i -> connection(i)
                        .call(request)
                        .thenAccept(list -> check(InstanceList.scan(list).fingerprint(), expected)));
        if (throughput.measured()) {
            target.report(
                    row + ": response on the wire (bytes)",
                    (double) (clients.wire().toClients() - bytesBefore) / count);
        }
    }

    private void deregisterOverHttp(Clients waiting) throws InterruptedException {
        waiting.run(httpInstances(), Clients.IN_FLIGHT, i -> http.deregister(i, service("h", i), i));
        httpInstancesRemain = false;
    }

    /** Checks the services of a range of instances on every member: each lists all its instances, or none. */
    private void untilListed(String kind, int from, int to, boolean listed) throws InterruptedException {
        if (floor) {
            return;
        }
        IntUnaryOperator first = i -> (from / CONNECTIONS + i) * CONNECTIONS;
        clients.untilListed(
                onEachMember,
                (to - 1) / CONNECTIONS - from / CONNECTIONS + 1,
                i -> service(kind, first.applyAsInt(i)),
                i -> listed
                        ? Fingerprint.ofRange(first.applyAsInt(i), Math.min(to, first.applyAsInt(i + 1)))
                        : Fingerprint.EMPTY);
    }

    private static void check(Fingerprint listed, Fingerprint expected) {
        if (!listed.equals(expected)) {
            throw new BenchmarkException("a query returned " + listed.insteadOf(expected));
        }
    }

    private int httpInstances() {
        return calls / 4;
    }

    private Connection connection(int call) {
        return connections.get(call % CONNECTIONS);
    }

    private String service(String kind, int instance) {
        return target.prefix() + kind + instance / CONNECTIONS;
    }

    private String queried(int size) {
        return target.prefix() + "q" + size;
    }
}

package io.registry.server.dns;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.query.Discovery;
import io.registry.server.metrics.Meters;
import io.registry.server.net.RateLimitedLog;
import io.registry.server.net.UnavailablePortException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of DNS, which exist only if it is turned on.
 *
 * <p><b>Threading</b>: {@link #onEvent} and {@link #reportClashes} on the loop; {@link #nameOf} on any thread.
 */
final class DnsServer {

    private static final Logger LOG = LoggerFactory.getLogger(DnsServer.class);
    private static final int CLASHING_NAMED_MAX = 5;

    private final DnsConfig config;
    private final LongSupplier nanos;
    private final ServiceIndex index;
    private final Zone zone;
    private final Responder responder;
    private final QueryCounts counts = new QueryCounts();
    private final AtomicInteger connections = new AtomicInteger();
    private final LongAdder rejected = new LongAdder();
    private volatile @Nullable UdpPort udp;
    private volatile @Nullable TcpPort tcp;

    /** {@code ip} is this member's address, for the SOA and NS records. */
    DnsServer(DnsConfig config, String ip, Discovery discovery, LongSupplier wallMillis, LongSupplier nanos) {
        this.config = config;
        this.nanos = nanos;
        RecordFactory records = new RecordFactory(config);
        index = new ServiceIndex(discovery, config, records);
        zone = new Zone(index, records, ip, wallMillis);
        responder = new Responder(zone, config.networks(), discovery, counts, new RateLimitedLog(nanos));
    }

    Responder responder() {
        return responder;
    }

    void onEvent(RegistryEvent event) {
        if (event instanceof RegistryEvent.ServiceChanged changed) {
            index.refresh(changed.service());
        } else if (event instanceof RegistryEvent.ServiceRemoved removed) {
            index.refresh(removed.service());
        }
    }

    @Nullable
    String nameOf(ServiceKey key) {
        ServiceAnswers named = index.service(ServiceIndex.path(key));
        return named != null && named.view().key().equals(key) ? zone.nameOf(key) : null;
    }

    void reportClashes(Consumer<Problem> found) {
        for (List<ServiceKey> clash : index.clashes()) {
            String name = zone.nameOf(clash.get(0));
            String services = clash.stream()
                    .limit(CLASHING_NAMED_MAX)
                    .map(ServiceKey::fullName)
                    .collect(Collectors.joining(", "));
            Map<String, ?> values = Map.of("count", clash.size(), "services", services);
            found.accept(Reason.DNS_CLASH.warning(name, values));
        }
    }

    void bind(Meters meters) {
        counts.bind(meters);
        meters.gauge("registry.dns.connections", "Open TCP connections for DNS.", connections::get);
        meters.counter(
                "registry.dns.connections.rejected",
                "TCP connections for DNS that were closed at a limit.",
                rejected::sum);
    }

    /** {@code thread} makes a thread of a name. After a failure, call {@link #close}. */
    void open(Function<String, Executor> thread, TcpPort.Limits limits) throws UnavailablePortException {
        int port = config.address().getPort();
        try {
            UdpPort datagrams = UdpPort.open(config.address(), responder);
            udp = datagrams;
            tcp = new TcpPort(
                    config.address(),
                    thread.apply("registry-dns-tcp"),
                    responder,
                    limits,
                    nanos,
                    connections,
                    rejected);
            thread.apply("registry-dns-udp").execute(datagrams::serve);
        } catch (IOException e) {
            throw new UnavailablePortException(DnsConfig.PORT, port, e);
        }
        LOG.info(
                "dns: port={} domain={} namespaces={}",
                port,
                config.domain(),
                config.namespaces() == null ? "*" : String.join(",", config.namespaces()));
    }

    void close() throws IOException {
        UdpPort datagrams = udp;
        TcpPort streams = tcp;
        try (datagrams;
                streams) {
            udp = null;
            tcp = null;
        }
    }
}

package io.registry.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.Readiness;
import io.registry.server.metrics.Meters;
import io.registry.server.net.ip.IpNetworks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** DNS over a real core on manual time. It needs no socket. */
final class DnsFixture {

    static final String DOMAIN = ".registry.internal.";
    static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    final CoreFixture core = new CoreFixture();
    final AtomicLong nanos = new AtomicLong();
    final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    final DnsServer server;

    /** Makes every answer with an SOA record throw. */
    boolean clockFails;

    private final Map<String, ClientId> clients = new HashMap<>();

    DnsFixture() {
        this(null, 0);
    }

    DnsFixture(@Nullable Set<String> namespaces, int port) {
        DnsConfig config = new DnsConfig(
                new InetSocketAddress(LOOPBACK, port),
                "registry.internal",
                Duration.ofSeconds(5),
                namespaces,
                IpNetworks.of(List.of("127.0.0.1", "127.0.0.3")));
        server = new DnsServer(config, "127.0.0.1", core.discovery, this::wallMillis, nanos::get);
        server.bind(new Meters(meters));
        core.witness = server::onEvent;
        core.start(List.of());
        core.readiness.enter(Readiness.Phase.UP);
    }

    private long wallMillis() {
        if (clockFails) {
            throw new IllegalStateException("a clock that fails");
        }
        return 1_700_000_000_999L;
    }

    /** Replaces the instances of a service. */
    void publish(ServiceKey service, Instance... instances) {
        publish("client", service, List.of(instances));
    }

    void publish(String service, Instance... instances) {
        publish(CoreFixture.service(service), instances);
    }

    /** Gives a service numbered instances, a hundred from each client. */
    void publish(String service, int count, IntFunction<Instance> instance) {
        for (int from = 0; from < count; from += 100) {
            List<Instance> batch = IntStream.range(from, Math.min(count, from + 100))
                    .mapToObj(instance)
                    .toList();
            publish("client" + from, CoreFixture.service(service), batch);
        }
    }

    private void publish(String client, ServiceKey service, List<Instance> instances) {
        ClientId id = clients.computeIfAbsent(client, name -> core.connect(name).client);
        assertThat(core.operators.connections().registerBatch(CoreFixture.CALLER, id, service, instances))
                .isCompleted();
    }

    /** An instance with a host name of 124 characters: 456 of them fill a reply over TCP. */
    static Instance longHost(int number) {
        return Instance.of("h" + (1000 + number) + "." + "a".repeat(59) + "." + "b".repeat(58), 80);
    }

    /** The name is below the domain unless it ends with a dot. */
    static Message query(String name, int type) {
        Name absolute = Name.fromConstantString(name.endsWith(".") ? name : name + DOMAIN);
        return Message.newQuery(Record.newRecord(absolute, type, DClass.IN));
    }

    static Message withEdns(Message query, int size) {
        query.addRecord(new OPTRecord(size, 0, 0), Section.ADDITIONAL);
        return query;
    }

    Message ask(String name, int type) {
        return ask(query(name, type), Responder.Transport.TCP);
    }

    Message ask(Message query, Responder.Transport transport) {
        return parse(Objects.requireNonNull(server.responder().respond(query.toWire(), LOOPBACK, transport)));
    }

    /** Returns the data of the answers, in their order. */
    List<String> answers(String name, int type) {
        Message reply = ask(name, type);
        assertThat(reply.getRcode()).as("rcode for %s", name).isEqualTo(Rcode.NOERROR);
        return data(reply, Section.ANSWER);
    }

    List<String> addresses(String name) {
        return answers(name, Type.A);
    }

    double counted(String type, String result) {
        return meters.get("registry.dns.queries")
                .tags("type", type, "result", result)
                .functionCounter()
                .count();
    }

    static List<String> data(Message message, int section) {
        return message.getSection(section).stream()
                .filter(record -> record.getType() != Type.OPT)
                .map(Record::rdataToString)
                .toList();
    }

    static Message parse(byte[] bytes) {
        try {
            return new Message(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

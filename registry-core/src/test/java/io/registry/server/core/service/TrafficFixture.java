package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.command.TrafficOperator;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.push.Push;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;

/** A serving node with the zones east (10.1.0.0/16) and west (10.2.0.0/16), and one connection for each instance. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
abstract class TrafficFixture {

    static final TrafficRule NEARBY = new TrafficRule(true, 2, 70, 0);
    static final Viewer EAST = Viewer.of(null, "10.1.9.9");
    static final Viewer WEST = Viewer.of(null, "10.2.9.9");
    static final Viewer NOWHERE = Viewer.of(null, "192.0.2.1");

    final CoreFixture core = new CoreFixture();
    final ServiceKey orders = service("orders");
    final TrafficOperator traffic = core.operators.traffic();

    @BeforeEach
    void start() {
        core.start(List.of());
        core.readiness.enter(Readiness.Phase.UP);
        traffic.putZone(new Zone("east", List.of("10.1.0.0/16")));
        traffic.putZone(new Zone("west", List.of("10.2.0.0/16")));
    }

    /** Registers the first hosts of a network, such as {@code 10.1.0.}, and returns their addresses. */
    List<String> register(String network, int count) {
        List<String> ips =
                IntStream.rangeClosed(1, count).mapToObj(i -> network + i).toList();
        ips.forEach(ip -> register(ip, instance(ip, 80)));
        return ips;
    }

    void register(String client, Instance instance) {
        if (core.clients.details(new ClientId(client)) == null) {
            core.connect(client);
        }
        core.operators.connections().register(CoreFixture.CALLER, new ClientId(client), orders, instance);
    }

    void deregister(String client) {
        core.operators.connections().deregister(CoreFixture.CALLER, new ClientId(client), orders);
    }

    void lose(String client) {
        core.operators.connections().gone(new ClientId(client), false);
    }

    List<String> shown(Viewer viewer) {
        return shown(Selection.of("", viewer));
    }

    List<String> shown(Selection selection) {
        return core.discovery.instances(orders, selection).stream()
                .map(Instance::ip)
                .toList();
    }

    /** Subscribes, and leaves no push under way. */
    CoreFixture.Receiver subscribe(String client, Viewer viewer) {
        CoreFixture.Receiver receiver = core.connect(client);
        core.operators.connections().subscribe(receiver.client, orders, Selection.of("", viewer));
        take(receiver);
        return receiver;
    }

    /** Lets a second pass, and acknowledges and returns the new pushes. */
    List<Push> take(CoreFixture.Receiver receiver) {
        pass(1_000);
        List<Push> taken = List.copyOf(receiver.pushes);
        receiver.pushes.clear();
        taken.forEach(push -> core.loop.post(() -> core.pushes.acknowledged(receiver.client, push.id(), true)));
        return taken;
    }

    void pass(long millis) {
        core.time.advance(Duration.ofMillis(millis));
    }
}

package io.registry.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.server.ListSource;
import io.registry.client.sim.SimRuntime;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import io.registry.distro.sim.engine.SimProcess;
import io.registry.proto.codec.KnownHosts;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.payload.WireService;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AskedListsTest {

    private final SimLoop time = new SimLoop();
    private final ClientLoop loop =
            new SimRuntime(time, new SimProcess(time), new Chance(1), its -> ServiceCacheTest.NOWHERE).loop();
    private final AskedLists lists = new AskedLists(loop, "public");

    private static WireService service(String name, String... ips) {
        String hosts = Arrays.stream(ips)
                .map(ip -> "{\"ip\":\"" + ip + "\",\"port\":80,\"weight\":1.0,\"healthy\":true,\"enabled\":true}")
                .collect(Collectors.joining(","));
        String body = "{\"name\":\"" + name + "\",\"groupName\":\"G\",\"hosts\":[" + hosts + "],\"lastRefTime\":1}";
        try {
            return ServerDecoder.httpService(body.getBytes(StandardCharsets.UTF_8), KnownHosts.none());
        } catch (MalformedBodyException e) {
            throw new IllegalStateException(e);
        }
    }

    private ListSource newServer() {
        return new ListSource(loop, Duration.ofSeconds(10));
    }

    private List<String> ask(ListSource source, String name, String... answer) {
        return lists.completed(source, service(name, answer)).hosts().instances().stream()
                .map(Instance::ip)
                .toList();
    }

    @Test
    void aNewServerRemovesNoRecentlyListedInstance() {
        ask(newServer(), "orders", "10.0.0.1", "10.0.0.2");
        time.pass(30_000);

        assertThat(ask(newServer(), "orders", "10.0.0.2")).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2");
    }

    @Test
    void anUnlistedInstanceExpiresThoughEachAnswerIsOfANewServer() {
        ask(newServer(), "orders", "10.0.0.1", "10.0.0.2");
        for (int i = 0; i < 7; i++) {
            time.pass(10_000);
            ask(newServer(), "orders", "10.0.0.2");
        }

        assertThat(ask(newServer(), "orders", "10.0.0.2")).containsExactly("10.0.0.2");
    }

    @Test
    void anInstanceSeenAnHourAgoIsNotMergedIntoANewServersList() {
        ask(newServer(), "orders", "10.0.0.1", "10.0.0.2");
        time.pass(3_600_000);

        assertThat(ask(newServer(), "orders", "10.0.0.2")).containsExactly("10.0.0.2");
    }

    @Test
    void servicesWithoutInstancesAreForgottenToo() {
        ListSource first = newServer();
        ask(first, "orders", "10.0.0.1");
        for (int i = 0; i < 10_000; i++) {
            ask(first, "none-" + i);
        }

        assertThat(ask(newServer(), "orders")).isEmpty();
    }
}

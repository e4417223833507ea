package io.registry.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Network;
import io.registry.client.server.ListSource;
import io.registry.client.sim.SimRuntime;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import io.registry.distro.sim.engine.SimProcess;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.payload.WireService;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServiceCacheTest {

    static final Network NOWHERE = new Network() {
        @Override
        public ManagedChannel channel(InetSocketAddress address, @Nullable SslContext tls, String authority) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<HttpAnswer> call(HttpCall call) {
            throw new UnsupportedOperationException();
        }
    };

    private static final ServiceKey ORDERS = new ServiceKey("public", "G", "orders");

    private final SimLoop time = new SimLoop();
    private final ClientLoop loop = new SimRuntime(time, new SimProcess(time), new Chance(1), its -> NOWHERE).loop();
    private final List<ServiceView> changes = new ArrayList<>();
    private final ServiceCache cache = new ServiceCache("public", false, changes::add);
    private final ListSource first = new ListSource(loop, Duration.ofSeconds(10));

    private WireService service(long time, String... ips) {
        StringBuilder hosts = new StringBuilder();
        for (String ip : ips) {
            hosts.append(hosts.isEmpty() ? "" : ",")
                    .append("{\"ip\":\"")
                    .append(ip)
                    .append("\",\"port\":80,\"weight\":1.0,\"healthy\":true,\"enabled\":true,\"ephemeral\":true}");
        }
        String body =
                "{\"name\":\"orders\",\"groupName\":\"G\",\"hosts\":[" + hosts + "],\"lastRefTime\":" + time + "}";
        try {
            return ServerDecoder.httpService(body.getBytes(StandardCharsets.UTF_8), cache);
        } catch (MalformedBodyException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<String> known() {
        ServiceView view = cache.view(ORDERS);
        return view == null
                ? List.of()
                : view.instances().stream().map(Instance::ip).toList();
    }

    /** Returns a connection that was made when the first one had lasted. */
    private ListSource second() {
        time.pass(60_000);
        return new ListSource(loop, Duration.ofSeconds(10));
    }

    /** Has a connection speak for long enough that it is no longer new. */
    private void last(ListSource source) {
        for (int i = 0; i < 3; i++) {
            time.pass(2_500);
            source.accepted();
            source.messageReceived();
        }
    }

    @Test
    void aServerThatAnsweredOnlyTwiceIsStillNew() {
        time.pass(7_500);
        first.accepted();
        first.messageReceived();

        assertThat(first.isNew()).isTrue();
    }

    @Test
    void aNewConnectionAddsInstancesAndRemovesNone() {
        cache.applyUpdate(first, service(5, "10.0.0.1", "10.0.0.2"), false);
        ListSource second = second();

        cache.answered(second, service(1, "10.0.0.2", "10.0.0.3"));
        assertThat(known()).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2", "10.0.0.3");
        cache.applyUpdate(second, service(2), false);
        assertThat(known()).containsExactly("10.0.0.1");

        last(second);
        cache.applyDeferredRemovals(second);
        assertThat(known()).isEmpty();
    }

    @Test
    void anInstanceThatReturnsDuringProbationIsNeverRemoved() {
        cache.answered(first, service(5, "10.0.0.1"));
        ListSource second = second();
        cache.answered(second, service(1));
        cache.applyUpdate(second, service(2, "10.0.0.1"), false);
        last(second);
        cache.applyDeferredRemovals(second);

        assertThat(known()).containsExactly("10.0.0.1");
        assertThat(changes).allSatisfy(view -> assertThat(view.instances()).hasSize(1));
    }

    @Test
    void aNewServerDeregistersOnlyInstancesThatItHasListed() {
        cache.answered(first, service(5, "10.0.0.1", "10.0.0.2"));
        ListSource second = second();
        cache.applyUpdate(second, service(1, "10.0.0.2"), false);
        cache.applyUpdate(second, service(2), true);

        assertThat(known()).containsExactly("10.0.0.1");
    }

    @Test
    void emptyProtectionKeepsNoListFromDisk() {
        ServiceCache wary = new ServiceCache("public", true, changes::add);
        wary.restore(service(5, "10.0.0.1"));

        wary.answered(second(), service(6));

        assertThat(Objects.requireNonNull(wary.view(ORDERS)).instances()).isEmpty();
    }

    @Test
    void aDeregistrationAppliesAfterProbationDespiteEmptyProtection() {
        ServiceCache wary = new ServiceCache("public", true, changes::add);
        wary.answered(first, service(5, "10.0.0.1"));
        ListSource second = second();
        wary.applyUpdate(second, service(1), true);
        wary.answered(second, service(1));
        assertThat(wary.views())
                .singleElement()
                .satisfies(view -> assertThat(view.instances()).hasSize(1));

        last(second);
        wary.applyDeferredRemovals(second);
        assertThat(wary.views())
                .singleElement()
                .satisfies(view -> assertThat(view.instances()).isEmpty());
    }

    @Test
    void deferredRemovalsOfAReplacedConnectionAreIgnored() {
        cache.answered(first, service(5, "10.0.0.1"));
        ListSource second = second();
        cache.answered(second, service(1));
        ListSource third = second();
        cache.answered(third, service(1));
        cache.applyDeferredRemovals(second);
        assertThat(known()).containsExactly("10.0.0.1");

        last(third);
        cache.applyDeferredRemovals(third);
        assertThat(known()).isEmpty();
    }

    @Test
    void removalsApplyAtOnceAfterProbation() {
        cache.answered(first, service(5, "10.0.0.1"));
        ListSource second = second();
        last(second);
        cache.answered(second, service(1));

        assertThat(known()).isEmpty();
    }

    @Test
    void onTheSameConnectionAnEmptyAnswerCounts() {
        cache.answered(first, service(5, "10.0.0.1"));
        cache.answered(first, service(6));

        assertThat(known()).isEmpty();
    }

    @Test
    void anOlderListOnTheSameConnectionIsDropped() {
        cache.answered(first, service(5, "10.0.0.1"));
        cache.applyUpdate(first, service(4, "10.0.0.2"), false);

        assertThat(known()).containsExactly("10.0.0.1");
    }

    @Test
    void aServerWhoseClockIsSetBackIsStillAccepted() {
        cache.applyUpdate(first, service(7_200_000, "10.0.0.1"), false);
        cache.applyUpdate(first, service(3_600_000, "10.0.0.2"), false);

        assertThat(known()).containsExactly("10.0.0.2");
    }

    @Test
    void aSlightlyOlderPushIsVerifiedByAQuery() {
        cache.applyUpdate(first, service(5_000, "10.0.0.1"), false);
        assertThat(cache.applyUpdate(first, service(3_000, "10.0.0.2"), false)).isFalse();
        ServiceView doubted = Objects.requireNonNull(cache.view(ORDERS));

        cache.verified(first, doubted, service(3_500, "10.0.0.2"));
        assertThat(known()).containsExactly("10.0.0.2");

        cache.verified(first, doubted, service(3_400, "10.0.0.3"));
        assertThat(known()).as("overtaken by a newer view").containsExactly("10.0.0.2");
    }
}

package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor.MethodType;
import io.registry.api.NamingService;
import io.registry.client.Transport;
import io.registry.client.http.EndpointList;
import io.registry.client.server.ServerAddress;
import io.registry.client.server.ServerList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connecting and checking a connection continue after any failure, at a bounded rate. */
class ReconnectTest {

    private final SimFixture sim = new SimFixture();
    private final List<SimChannel> channels = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"exception", "linkage", "memory"})
    void anAttemptThatThrowsIsRetriedWithinTheCall(String failure) {
        onFirstChannel(channel -> {
            switch (failure) {
                case "exception" -> throw new IllegalStateException("injected");
                case "linkage" -> throw new NoSuchMethodError("injected");
                default -> throw new OutOfMemoryError("injected");
            }
        });

        sim.client(Transport.GRPC).registerInstance("s", "10.1.0.1", 80);

        assertThat(channels).hasSize(2);
    }

    @Test
    void anAttemptThatNeverFinishesTimesOut() {
        onFirstChannel(channel -> channel.failNextCall(MethodType.BIDI_STREAMING));
        NamingService naming = sim.client(Transport.GRPC);

        sim.time.pass(16_000);

        assertThat(naming.getServerStatus()).isEqualTo("UP");
        assertThat(channels).extracting(SimChannel::isOpen).containsExactly(false, true);
    }

    /** The seed is fixed, so one of the two orders starts with the bad address. */
    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1:64900,10.0.0.1:8848", "10.0.0.1:8848,10.0.0.1:64900"})
    void aServerWhoseGrpcPortIsOutOfRangeIsSkipped(String servers) {
        NamingService naming =
                sim.process().build(sim.optionsWithoutServer(Transport.GRPC).serverAddr(servers));

        naming.registerInstance("s", "10.1.0.1", 80);

        assertThat(naming.status().server()).isEqualTo("10.0.0.1:8848");
    }

    @Test
    void droppedConnectionsBackOffUntilOneLasts() {
        sim.onChannel = channel -> sim.time.after(200, channel::broken);
        NamingService naming = sim.client(Transport.GRPC);

        sim.time.pass(60_000);
        // Five short delays, then 1.5 to 3 s each. Without backoff there would be about 300.
        assertThat(naming.figures().connections()).isBetween(20L, 42L);

        sim.onChannel = channels::add;
        sim.time.pass(10_000);
        sim.server.resetConnections();
        sim.time.pass(20);
        assertThat(channels).hasSize(2);
    }

    @Test
    void silenceIsNoticedAfterAHealthCheckHasThrown() {
        sim.onChannel = channels::add;
        NamingService naming = sim.client(Transport.GRPC);
        sim.time.pass(1_000);
        channels.get(0).failNextCall(MethodType.UNARY);
        sim.time.pass(10_000);
        assertThat(naming.getServerStatus()).isEqualTo("UP");

        sim.server.cutOff(true);
        sim.time.pass(15_000);

        assertThat(naming.getServerStatus()).isEqualTo("DOWN");
    }

    @Test
    void endpointPollingSurvivesAnError() {
        SimRuntime runtime = sim.runtime();
        ServerList servers = new ServerList(List.of(), 0);
        Runnable changed = () -> {
            throw new OutOfMemoryError("injected");
        };
        sim.proxy = call -> SimFixture.answer(200, "10.0.0.1");
        runtime.loop()
                .execute(new EndpointList(runtime, "http://endpoint/list", servers, changed, () -> {}, null)::start);
        sim.await(() -> !servers.all().isEmpty());

        sim.proxy = call -> SimFixture.answer(200, "10.0.0.2");
        sim.time.pass(31_000);

        assertThat(servers.all()).containsExactly(ServerAddress.parse("10.0.0.2"));
    }

    private void onFirstChannel(Consumer<SimChannel> fault) {
        sim.onChannel = channel -> {
            channels.add(channel);
            if (channels.size() == 1) {
                fault.accept(channel);
            }
        };
    }
}

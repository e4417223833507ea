package io.registry.server.udp;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.CoreFixture;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.Viewer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class UdpEndpointTest {

    private final CoreFixture core = new CoreFixture();
    private final CoreFixture.Receiver publisher = core.connect("p");
    private final Queue<Runnable> offTheLoop = new ArrayDeque<>();
    private final List<DatagramSocket> sockets = new ArrayList<>();
    private final UdpEndpoint udp = new UdpEndpoint(
            InetAddress.getLoopbackAddress(),
            core.loop,
            core.loop::post,
            () -> core.time.monotonicMillis() * 1_000_000,
            () -> 10_000,
            Duration.ofMillis(50),
            offTheLoop::add);
    private final HttpSubscriptions subscriptions = new HttpSubscriptions(core.loop, core.time, core.pushes, udp);

    @BeforeEach
    void open() throws IOException {
        udp.open();
    }

    @AfterEach
    void close() throws IOException {
        udp.close();
        sockets.forEach(DatagramSocket::close);
    }

    @Test
    void allSubscribersOfAServiceAreSentTheSameBytesWhichAreMadeOffTheLoop() throws IOException {
        for (int i = 0; i < 5; i++) {
            subscribe();
        }
        advance(Duration.ofSeconds(7));
        sockets.forEach(UdpEndpointTest::received);

        for (int port = 1; port <= 20; port++) {
            publish(port);
        }
        core.time.advance(Duration.ofSeconds(1));
        assertThat(sockets).allSatisfy(socket -> assertThat(received(socket)).isEmpty());
        advance(Duration.ZERO);

        List<byte[]> first = received(sockets.get(0));
        assertThat(text(last(first))).contains("\\\"port\\\":20,");
        assertThat(sockets.subList(1, 5))
                .allSatisfy(socket -> assertThat(last(received(socket))).isEqualTo(last(first)));
    }

    @Test
    void eachZoneIsSentItsOwnListOfOneRevision() throws IOException {
        core.operators.traffic().putZone(new Zone("east", List.of("10.0.0.0/16")));
        core.operators.traffic().putZone(new Zone("west", List.of("10.2.0.0/16")));
        publish(80);
        core.operators
                .connections()
                .register(CoreFixture.CALLER, core.connect("q").client, service("orders"), instance("10.2.0.1", 80));
        DatagramSocket east = subscribe(Selection.of("", Viewer.of("east", "")));
        DatagramSocket west = subscribe(Selection.of("", Viewer.of("west", "")));
        advance(Duration.ofSeconds(1));

        core.operators.traffic().putRule(service("orders"), new TrafficRule(true, 1, 0, 0));
        advance(Duration.ofSeconds(1));

        assertThat(text(last(received(east)))).contains("10.0.0.1").doesNotContain("10.2.0.1");
        assertThat(text(last(received(west)))).contains("10.2.0.1").doesNotContain("10.0.0.1");
    }

    @Test
    void onlyTheNewestIsRepeatedAndOnce() throws IOException {
        DatagramSocket silent = subscribe();
        publish(1);
        advance(Duration.ofSeconds(1));
        publish(2);
        advance(Duration.ofSeconds(1));
        List<byte[]> sent = received(silent);
        assertThat(text(last(sent))).contains("\\\"port\\\":2,");

        advance(Duration.ofSeconds(30));

        assertThat(received(silent)).containsExactly(last(sent));
    }

    /** Gives the loop and the other thread turns until both have done what there is. */
    private void advance(Duration by) {
        for (long left = by.toMillis(); left >= 0; left -= 10) {
            core.time.advance(Duration.ofMillis(Math.min(left, 10)));
            while (!offTheLoop.isEmpty()) {
                offTheLoop.remove().run();
            }
        }
    }

    private DatagramSocket subscribe() throws IOException {
        return subscribe(Selection.ALL);
    }

    private DatagramSocket subscribe(Selection selection) throws IOException {
        DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        socket.setSoTimeout(20);
        sockets.add(socket);
        subscriptions.renew(
                service("orders"),
                selection,
                new HttpSubscriptions.Endpoint("127.0.0.1", socket.getLocalPort(), "Nacos-Java-Client:v1.4.6", ""));
        return socket;
    }

    private void publish(int port) {
        core.operators
                .connections()
                .register(CoreFixture.CALLER, publisher.client, service("orders"), instance("10.0.0.1", port));
    }

    private static List<byte[]> received(DatagramSocket socket) {
        List<byte[]> all = new ArrayList<>();
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[65_536], 65_536);
                socket.receive(packet);
                all.add(java.util.Arrays.copyOf(packet.getData(), packet.getLength()));
            }
        } catch (SocketTimeoutException e) {
            return all;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] last(List<byte[]> all) {
        assertThat(all).isNotEmpty();
        return all.get(all.size() - 1);
    }

    private static String text(byte[] datagram) throws IOException {
        boolean zipped = datagram[0] == 0x1f;
        byte[] plain = zipped ? new GZIPInputStream(new ByteArrayInputStream(datagram)).readAllBytes() : datagram;
        return new String(plain, StandardCharsets.UTF_8);
    }
}

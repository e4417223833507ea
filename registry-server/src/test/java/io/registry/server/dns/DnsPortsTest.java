package io.registry.server.dns;

import static io.registry.server.dns.DnsFixture.LOOPBACK;
import static io.registry.server.dns.DnsFixture.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.model.Instance;
import io.registry.server.core.command.Readiness;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.testing.Loopback;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** The sockets of DNS, with their limits. */
class DnsPortsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration IDLE = TcpPort.Limits.DEFAULTS.idle();

    private static final InetAddress SECOND_HOST = new InetSocketAddress("127.0.0.3", 0).getAddress();

    private final int port = Ports.free();
    private final DnsFixture dns = new DnsFixture(null, port);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closingEndsTheThreadsAndFreesThePort() throws Exception {
        dns.server.close();
        threads.shutdown();
        assertThat(threads.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(connections()).isZero();
        new DatagramSocket(port, LOOPBACK).close();
        new ServerSocket(port, 1, LOOPBACK).close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void eitherPortBeingTakenFailsTheStart() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(port, LOOPBACK)) {
            assertThatThrownBy(() -> open(TcpPort.Limits.DEFAULTS))
                    .hasMessage("registry.dns.port: " + taken.getLocalPort());
        }
        try (ServerSocket taken = new ServerSocket(port, 1, LOOPBACK)) {
            assertThatThrownBy(() -> open(TcpPort.Limits.DEFAULTS))
                    .hasMessage("registry.dns.port: " + taken.getLocalPort());
        }
    }

    @Test
    void aMemberThatIsNotReadyClosesTheConnection() throws IOException {
        open(TcpPort.Limits.DEFAULTS);
        Socket socket = ask(connect());

        dns.core.readiness.enter(Readiness.Phase.STARTING);
        socket.getOutputStream().write(frames("orders", Type.A, 1));

        assertThat(socket.getInputStream().read()).isEqualTo(-1);
        dns.core.readiness.enter(Readiness.Phase.UP);
        ask(connect());
    }

    @Test
    void randomBytesStopNeitherPort() throws IOException {
        open(TcpPort.Limits.DEFAULTS);
        Random random = new Random(1);
        try (DatagramSocket noise = new DatagramSocket(0, LOOPBACK);
                DatagramSocket socket = new DatagramSocket(0, LOOPBACK)) {
            for (int i = 0; i < 20; i++) {
                byte[] bytes = new byte[i * 100];
                random.nextBytes(bytes);
                noise.send(new DatagramPacket(bytes, bytes.length, LOOPBACK, port));
                try (Socket stream = connect()) {
                    stream.getOutputStream().write(bytes);
                }
            }
            byte[] query = query("orders", Type.A).toWire();
            socket.send(new DatagramPacket(query, query.length, LOOPBACK, port));
            DatagramPacket reply = new DatagramPacket(new byte[512], 512);
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.receive(reply);

            assertThat(DnsFixture.data(
                            DnsFixture.parse(Arrays.copyOf(reply.getData(), reply.getLength())), Section.ANSWER))
                    .containsExactly("10.0.0.1");
        }
        ask(connect());
    }

    @Test
    void joinedAndSplitQueriesAreAllAnsweredInOrderAlsoAfterTheClientsEnd() throws IOException {
        open(TcpPort.Limits.DEFAULTS);
        Socket socket = connect();
        byte[] joined = frames("orders", Type.A, 100);

        // Each part ends inside the next query: within its length, or after it.
        int one = joined.length / 100;
        socket.getOutputStream().write(joined, 0, one + 1);
        assertThat(read(socket).getHeader().getID()).isZero();
        socket.getOutputStream().write(joined, one + 1, one + 9);
        assertThat(read(socket).getHeader().getID()).isOne();
        socket.getOutputStream().write(joined, 2 * one + 10, joined.length - 2 * one - 10);
        socket.shutdownOutput();

        for (int id = 2; id < 100; id++) {
            assertThat(read(socket).getHeader().getID()).isEqualTo(id);
        }
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void aQueryThatArrivesByteByByteIsAnswered() throws IOException {
        open(TcpPort.Limits.DEFAULTS);
        Socket socket = ask(connect());
        Socket other = connect();

        for (byte each : frames("orders", Type.A, 2)) {
            socket.getOutputStream().write(each);
            // One thread serves both, so it reads each byte by itself.
            ask(other);
        }

        assertThat(read(socket).getHeader().getID()).isZero();
        assertThat(read(socket).getHeader().getID()).isOne();
    }

    @Test
    void aConnectionWithoutACompleteQueryIsClosed() throws IOException {
        open(TcpPort.Limits.DEFAULTS);
        Socket active = connect();
        Socket idle = connect();
        ask(idle);

        dns.nanos.addAndGet(IDLE.toNanos() - 1);
        idle.getOutputStream().write(0);
        ask(active);
        ask(active);
        assertThat(connections()).isEqualTo(2);
        dns.nanos.addAndGet(1);
        ask(active);

        Await.until("the idle one is closed", PATIENCE, () -> connections() == 1);
        ask(active);
    }

    @Test
    void theHostWithTheMostConnectionsGivesUpItsLongestIdleOne() throws IOException {
        open(new TcpPort.Limits(4, 0, IDLE));
        Socket balancer = ask(connect(SECOND_HOST));
        Socket active = ask(connect());
        Socket idle = ask(connect());
        Socket younger = ask(connect());
        ask(active);

        ask(connect(SECOND_HOST));

        assertThat(idle.getInputStream().read()).isEqualTo(-1);
        for (Socket kept : List.of(balancer, active, younger)) {
            ask(kept);
        }
        assertThat(connections()).isEqualTo(4);
        assertThat(rejected()).isOne();
    }

    @Test
    void aFloodOfConnectionsDoesNotCloseThatOfAnotherHost() throws IOException {
        open(new TcpPort.Limits(10, 0, IDLE));
        Socket balancer = ask(connect(SECOND_HOST));

        for (int i = 0; i < 50; i++) {
            ask(connect());
        }

        ask(balancer);
        assertThat(connections()).isEqualTo(10);
    }

    @Test
    void aQueryBeyondItsLimitClosesTheConnection() throws IOException {
        open(TcpPort.Limits.DEFAULTS);
        Socket first = ask(connect());

        first.getOutputStream()
                .write(ByteBuffer.allocate(2).putChar((char) 1_233).array());
        assertThat(first.getInputStream().read()).isEqualTo(-1);

        ask(connect());
        assertThat(rejected()).isOne();
    }

    @Test
    void otherNetworksAreRefusedAndCannotTakeAllConnections() throws IOException {
        InetAddress other = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        open(new TcpPort.Limits(10, 0, IDLE));
        Socket first = connect(other);
        first.getOutputStream().write(frames("orders", Type.A, 1));

        assertThat(read(first).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(connect(other).getInputStream().read()).isEqualTo(-1);
        ask(connect());
    }

    @Test
    void unreadAnswersApplyBackpressure() throws IOException {
        dns.publish("hosts", 500, DnsFixture::longHost);
        open(TcpPort.Limits.DEFAULTS);
        Socket slow = connect();
        slow.getOutputStream().write(frames("hosts", Type.SRV, 20));
        Await.until("the first answer", PATIENCE, () -> dns.counted("SRV", "answer") > 0);

        ask(connect());

        assertThat(dns.counted("SRV", "answer")).isLessThan(20);
        for (int id = 0; id < 20; id++) {
            assertThat(read(slow).getHeader().getID()).isEqualTo(id);
        }
    }

    @Test
    void beyondTheMemoryForUnreadAnswersAConnectionIsClosed() throws IOException {
        dns.publish("hosts", 500, DnsFixture::longHost);
        open(new TcpPort.Limits(10, 100_000, IDLE));

        connect().getOutputStream().write(frames("hosts", Type.SRV, 20));
        connect().getOutputStream().write(frames("hosts", Type.SRV, 20));

        Await.until("one of them is closed", PATIENCE, () -> rejected() == 1 && connections() == 1);
        ask(connect());
    }

    private void open(TcpPort.Limits limits) throws IOException {
        dns.publish("orders", Instance.of("10.0.0.1", 80));
        dns.server.open(name -> threads, limits);
    }

    private Socket connect() throws IOException {
        return connect(LOOPBACK);
    }

    private Socket connect(InetAddress from) throws IOException {
        Loopback.assume(from.getHostAddress());
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(64 << 10);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.bind(new InetSocketAddress(from, 0));
        socket.connect(new InetSocketAddress(LOOPBACK, port));
        return socket;
    }

    private static Socket ask(Socket socket) throws IOException {
        socket.getOutputStream().write(frames("orders", Type.A, 1));
        assertThat(DnsFixture.data(read(socket), Section.ANSWER)).containsExactly("10.0.0.1");
        return socket;
    }

    /** Returns queries with the ids from 0. */
    private static byte[] frames(String name, int type, int count) {
        byte[] query = query(name, type).toWire();
        ByteBuffer frames = ByteBuffer.allocate(count * (2 + query.length));
        for (int id = 0; id < count; id++) {
            frames.putChar((char) query.length).putChar((char) id).put(query, 2, query.length - 2);
        }
        return frames.array();
    }

    private static Message read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return DnsFixture.parse(in.readNBytes(in.readUnsignedShort()));
    }

    private double connections() {
        return dns.meters.get("registry.dns.connections").gauge().value();
    }

    private double rejected() {
        return dns.meters
                .get("registry.dns.connections.rejected")
                .functionCounter()
                .count();
    }
}

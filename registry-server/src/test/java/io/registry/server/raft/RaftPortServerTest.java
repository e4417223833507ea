package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.net.PeerSecret;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.raft.port.RaftPortSocket;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Ports;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("raft")
class RaftPortServerTest {

    private static final PeerSecret SECRET = new PeerSecret("test", "a secret of the tests");
    private static final String MARK = "registry-raft-1\n";
    private static final int PATIENCE_MILLIS = 20_000;
    private static final int HEARD_BYTES_MAX = 1 << 16;
    private static final byte[] QUESTION = "what?".getBytes(StandardCharsets.US_ASCII);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private InetSocketAddress address;
    private RaftPortServer server;

    @BeforeEach
    void start() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = new InetSocketAddress(InetAddress.getLoopbackAddress(), free.getLocalPort());
        }
        server = new RaftPortServer(
                SECRET, null, GroupFixture.blankNode(), (kind, question) -> question, threads, System::nanoTime);
        server.open(address);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        threads.shutdownNow();
    }

    @Test
    void callerWithTheSecretIsServed() throws IOException {
        assertThat(ask(SECRET)).isEqualTo(QUESTION);
    }

    @Test
    void callersWithEitherOfTwoSecretsAreServed() throws IOException {
        server.close();
        PeerSecret both = new PeerSecret("test", "the next secret of the tests", SECRET.secret());
        server = new RaftPortServer(
                both, null, GroupFixture.blankNode(), (kind, question) -> question, threads, System::nanoTime);
        server.open(address);

        assertThat(ask(SECRET)).isEqualTo(QUESTION);
        assertThat(ask(new PeerSecret("test", both.secret()))).isEqualTo(QUESTION);
        assertThatThrownBy(() -> ask(new PeerSecret("test", "a third secret of the tests", SECRET.secret())))
                .hasMessageContaining("registry.cluster.secret");
    }

    /** A starting member that is short of CPU runs into such timeouts, and must not turn ready because of them. */
    @Test
    @Tag("slow")
    void aHandshakeThatTimesOutDoesNotEndARefusal() throws IOException {
        PeerSecret wrong = new PeerSecret("test", "another secret of the tests");
        try (RaftPortClient client =
                new RaftPortClient(address, GroupFixture.HOSTS, wrong, null, GroupFixture.blankNode())) {
            assertThatThrownBy(() -> client.call(1, QUESTION, PATIENCE_MILLIS))
                    .hasMessageContaining("registry.cluster.secret");
            server.close();
            try (ServerSocket silent = new ServerSocket()) {
                silent.setReuseAddress(true);
                silent.bind(address);

                assertThatThrownBy(() -> client.call(1, QUESTION, PATIENCE_MILLIS))
                        .hasMessageContaining("no handshake");
            }

            assertThat(client.refusal()).contains("registry.cluster.secret");
        }
    }

    /** Ratis interrupts the threads of a leader that steps down, and answers no request until they have ended. */
    @Test
    void anInterruptEndsACall() throws Exception {
        server.close();
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch over = new CountDownLatch(1);
        RaftPortServer.Handler hanging = (kind, question) -> {
            asked.countDown();
            return await(over);
        };
        server = new RaftPortServer(SECRET, null, GroupFixture.blankNode(), hanging, threads, System::nanoTime);
        server.open(address);
        FutureTask<byte[]> call = new FutureTask<>(() -> ask(SECRET));
        Thread caller = new Thread(call, "caller");
        caller.start();
        assertThat(asked.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isTrue();

        caller.interrupt();

        assertThatThrownBy(call::get).hasCauseInstanceOf(ClosedByInterruptException.class);
        over.countDown();
    }

    @Test
    @Tag("slow")
    void aChangeThatWasHeldUpOnItsWayIsRefused() throws IOException {
        try (CutProxy network = CutProxy.publishing(Ports.free(), address);
                RaftPortClients clients =
                        new RaftPortClients(GroupFixture.HOSTS, SECRET, null, GroupFixture.blankNode())) {
            RaftPortClient client = clients.to(network.address());
            Supplier<byte[]> heldUp = () -> {
                network.delay(Duration.ofSeconds(4));
                return QUESTION;
            };

            assertThatThrownBy(() -> client.callOnce(RaftPortMessages.PROPOSE, heldUp, PATIENCE_MILLIS))
                    .isInstanceOf(RaftPortClient.Refused.class)
                    .hasMessageContaining("too late");

            network.delay(Duration.ZERO);
            assertThat(client.callOnce(RaftPortMessages.PROPOSE, () -> QUESTION, PATIENCE_MILLIS))
                    .isEqualTo(QUESTION);
        }
    }

    @Test
    void thePortIsFreeOnceItIsClosed() throws IOException {
        for (int i = 0; i < 20; i++) {
            assertThat(ask(SECRET)).isEqualTo(QUESTION);
            server.close();
            server = new RaftPortServer(
                    SECRET, null, GroupFixture.blankNode(), (kind, question) -> question, threads, System::nanoTime);
            server.open(address);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"another secret of the tests", ""})
    void callerWithAWrongSecretIsRejected(String other) {
        PeerSecret wrong = other.isEmpty() ? new PeerSecret("another", SECRET.secret()) : new PeerSecret("test", other);

        assertThatThrownBy(() -> ask(wrong)).isInstanceOf(RaftPortClient.Unreached.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1\r\nHost: x\r\n\r\n",
                "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
                "\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003 a TLS client says so",
                "registry-raft-2\n0123456789abcdef",
                ""
            })
    void aCallerWithAnotherProtocolReceivesNothing(String words) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(words.getBytes(StandardCharsets.ISO_8859_1));
            socket.shutdownOutput();

            assertThat(heard(socket)).isEmpty();
        }
    }

    /** No byte comes too late for the one before it; all of them together do. */
    @Test
    @Tag("slow")
    void aHandshakeHasOneTimeForAllOfIt() throws IOException, InterruptedException {
        try (Socket slow = connect();
                Socket silent = connect()) {
            CompletableFuture<Integer> sent = CompletableFuture.supplyAsync(() -> trickle(slow), threads);

            assertThat(heard(silent)).isEmpty();
            heard(slow);
            assertThat(sent.join()).as("bytes that were taken").isLessThan(MARK.length() + PeerSecret.NONCE_BYTES);
        }
    }

    private static int trickle(Socket socket) {
        byte[] hello = (MARK + "0123456789abcdef").getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < hello.length; i++) {
            try {
                socket.getOutputStream().write(hello[i]);
                // Nothing is waited for: the slowness is what is tried.
                TimeUnit.MILLISECONDS.sleep(500);
            } catch (IOException e) {
                return i;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return i;
            }
        }
        return hello.length;
    }

    @Test
    void aCrowdThatProvesNothingKeepsNoMemberOut() throws IOException {
        List<Socket> crowd = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) {
                Socket socket = connect();
                socket.getOutputStream().write(MARK.getBytes(StandardCharsets.US_ASCII));
                crowd.add(socket);
            }

            assertThat(ask(SECRET)).isEqualTo(QUESTION);
        } finally {
            for (Socket socket : crowd) {
                socket.close();
            }
        }
    }

    /** A replay of a member's bytes does not authenticate. */
    @Test
    void aHandshakeThatIsRepeatedIsRefused() throws IOException {
        byte[] said;
        try (Tap tap = new Tap(address, threads)) {
            try (RaftPortClient client =
                    new RaftPortClient(tap.address(), GroupFixture.HOSTS, SECRET, null, GroupFixture.blankNode())) {
                assertThat(client.call(1, QUESTION, PATIENCE_MILLIS)).isEqualTo(QUESTION);
            }
            said = tap.captured();
        }

        try (Socket socket = connect()) {
            socket.getOutputStream().write(said);
            socket.shutdownOutput();

            assertThat(heard(socket))
                    .as("a mark and a nonce, which anybody gets who begins like a member")
                    .hasSize(MARK.length() + PeerSecret.NONCE_BYTES);
        }
    }

    @Test
    void aFrameThatIsChangedAfterTheHandshakeIsRefused() throws IOException {
        try (Socket changer = new QuestionChanger();
                ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress()) {
                    @Override
                    public Socket accept() throws IOException {
                        implAccept(changer);
                        return changer;
                    }
                }) {
            var answered = threads.submit(() -> {
                RaftPortSocket called = RaftPortSocket.accept(port.accept(), SECRET, null);
                called.send(new RaftPortSocket.Frame(1, new byte[] {1}));
                called.send(new RaftPortSocket.Frame(1, QUESTION));
                return true;
            });
            try (RaftPortSocket caller =
                    RaftPortSocket.connect((InetSocketAddress) port.getLocalSocketAddress(), SECRET, null)) {
                assertThat(caller.receive(PATIENCE_MILLIS).content()).containsExactly(1);
                assertThatThrownBy(() -> caller.receive(PATIENCE_MILLIS)).hasMessageContaining("changed on its way");
                assertThat(answered).succeedsWithin(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Sends another text of the same length in place of the question. */
    private static final class QuestionChanger extends Socket {
        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    String sent = new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
                    out.write(sent.replace("what?", "that!").getBytes(StandardCharsets.ISO_8859_1));
                }
            };
        }
    }

    /** Like a peer whose machine has gone: nothing is read, and the connection is not closed. */
    @Test
    @Tag("long")
    void aMemberThatStopsReadingBlocksNoCallerForMinutes() throws IOException {
        CountDownLatch over = new CountDownLatch(1);
        RaftPortServer deaf = new RaftPortServer(
                SECRET, null, GroupFixture.blankNode(), (kind, question) -> await(over), threads, System::nanoTime);
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = (InetSocketAddress) free.getLocalSocketAddress();
        }
        deaf.open(address);
        try (RaftPortSocket socket = RaftPortSocket.connect(address, SECRET, null)) {
            socket.send(new RaftPortSocket.Frame(RaftPortMessages.INTRODUCE, new byte[0]));
            byte[] question = new byte[RaftPortSocket.FRAME_BYTES_MAX];
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 10; i++) {
                            socket.send(new RaftPortSocket.Frame(1, question));
                        }
                    })
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasMessage("frame not sent within 30000 ms");
        } finally {
            over.countDown();
            deaf.close();
        }
    }

    private static byte[] await(CountDownLatch over) {
        try {
            over.await();
            return new byte[0];
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private byte[] ask(PeerSecret secret) throws IOException {
        try (RaftPortClient client =
                new RaftPortClient(address, GroupFixture.HOSTS, secret, null, GroupFixture.blankNode())) {
            return client.call(1, QUESTION, PATIENCE_MILLIS);
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(PATIENCE_MILLIS);
        return socket;
    }

    /** Returns all that comes until the server closes the connection. */
    private static byte[] heard(Socket socket) throws IOException {
        ByteArrayOutputStream heard = new ByteArrayOutputStream();
        try {
            for (int next = socket.getInputStream().read();
                    next >= 0 && heard.size() < HEARD_BYTES_MAX;
                    next = socket.getInputStream().read()) {
                heard.write(next);
            }
        } catch (SocketException e) {
            // Reset, since something of ours was not read: closed all the same.
        }
        return heard.toByteArray();
    }
}

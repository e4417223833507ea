package io.registry.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpServer;
import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.client.stub.StubServer;
import io.registry.proto.codec.Answers;
import io.registry.proto.codec.ConfigAnswers;
import io.registry.proto.payload.PayloadError;
import io.registry.testing.Loopback;
import java.io.IOException;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A name stands for all its addresses. The pom makes this JVM read names from {@code src/test/resources/hosts}. */
class HostNamesTest {

    private static final String FIRST = "127.0.0.2";
    private static final String SECOND = "127.0.0.3";
    private static final String THIRD = "127.0.0.4";
    private static final String TOKEN = "{\"accessToken\":\"T1\",\"tokenTtl\":18000}";
    private static final String LIST = "{\"name\":\"s\",\"groupName\":\"DEFAULT_GROUP\",\"hosts\":[]}";
    private static final int HANG_UP = 0;

    /** gRPC takes the addresses in a random order, so a test repeats its start. */
    private static final int STARTS = 12;

    private enum Fault {
        DOWN,
        SILENT,
        UNREADY
    }

    private final List<AutoCloseable> servers = new ArrayList<>();

    /** The address, method and header {@code Host} of each HTTP request. */
    private final List<String> requests = new CopyOnWriteArrayList<>();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private int port;

    /** The socket keeps other programs from getting the port, where there is an address to spare for it. */
    @BeforeEach
    void choosePort() throws IOException {
        if (Loopback.has("127.0.0.5")) {
            port = silent("127.0.0.5").getLocalPort();
        } else {
            try (ServerSocket free = silent("127.0.0.1")) {
                port = free.getLocalPort();
            }
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable server : servers) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void localhostIsReadAtWhicheverAddressItsServerHas(String ip) {
        grpc(ip);

        assertFirstReadsSucceed("localhost", STARTS);
    }

    @Test
    void aFirstReadPassesOverASilentAndAnUnreadyMember() throws IOException {
        silent(FIRST);
        grpc(SECOND).answer(request -> Answers.error(PayloadError.NOT_READY, "starting"));
        grpc(THIRD);

        assertFirstReadsSucceed("cluster.test", 4);
    }

    @Test
    void aFirstReadPassesOverMembersThatRefuseTheSetUp() {
        grpc(FIRST).refuseSetups();
        grpc(SECOND).refuseSetups();
        grpc(THIRD);

        assertFirstReadsSucceed("cluster.test", STARTS);
    }

    @Test
    void aReadFailsOnceAllAddressesHaveFailed() {
        StubServer full = grpc(FIRST);
        full.refuseSetups();
        StubServer unready = grpc(SECOND);
        unready.answer(request -> Answers.error(PayloadError.NOT_READY, "starting"));

        try (ConfigService config = client("cluster.test").buildConfig()) {
            assertThatThrownBy(() -> config.getConfig("app.yaml")).isInstanceOf(RegistryException.class);

            assertThat(full.received("ConnectionSetupRequest")).isNotEmpty();
            assertThat(unready.requests("ServerCheckRequest")).isNotEmpty();
        }
    }

    @Test
    void aRefusedSetUpIsNamedBesideTheAddressesThatAreDown() {
        grpc(FIRST).refuseSetups();

        for (int start = 0; start < STARTS; start++) {
            try (ConfigService config = client("cluster.test").buildConfig()) {
                assertThatThrownBy(() -> config.getConfig("app.yaml")).hasMessageContaining("RESOURCE_EXHAUSTED");
            }
        }
    }

    @Test
    void clientsSpreadOverTheAddresses() {
        List<StubServer> members = List.of(grpc(FIRST), grpc(SECOND), grpc(THIRD));

        assertFirstReadsSucceed("cluster.test", 2 * STARTS);

        assertThat(members)
                .filteredOn(member -> !member.requests("ConfigQueryRequest").isEmpty())
                .hasSizeGreaterThan(1);
    }

    @ParameterizedTest
    @EnumSource
    void aLoginGoesOnToTheNextAddressUnderTheSameName(Fault fault) throws IOException {
        fail(FIRST, fault);
        http(SECOND, 200, TOKEN);
        StubServer grpc = StubServer.start(SECOND, 0);
        servers.add(grpc);

        try (NamingService naming = client("cluster.test")
                .grpcPortOffset(grpc.port() - port)
                .credentials("me", "secret")
                .build()) {
            naming.registerInstance("s", "10.0.0.1", 80);
        }

        assertThat(requests).contains(request(SECOND, "POST"));
        assertThat(grpc.requests("InstanceRequest"))
                .isNotEmpty()
                .allMatch(request -> "T1".equals(request.header("accessToken")));
    }

    @ParameterizedTest
    @EnumSource
    void theListOfServersComesFromTheNextAddress(Fault fault) throws IOException {
        StubServer grpc = StubServer.start();
        servers.add(grpc);
        fail(FIRST, fault);
        http(THIRD, 200, grpc.address());

        try (NamingService naming = RegistryClient.builder()
                .endpoint("http://cluster.test:" + port + "/nacos/serverlist")
                .grpcPortOffset(0)
                .cacheDirectory(directory)
                .build()) {
            naming.registerInstance("s", "10.0.0.1", 80);

            assertThat(naming.status().server()).isEqualTo(grpc.address());
        }
    }

    @Test
    void readsStayWithTheAddressThatServedThem() throws IOException {
        http(FIRST, 503, "starting");
        http(SECOND, 200, LIST);

        try (NamingService naming = overHttp()) {
            naming.getAllInstances("s", false);
            requests.clear();
            naming.getAllInstances("s", false);
        }

        assertThat(requests).containsExactly(request(SECOND, "GET"));
    }

    @Test
    void aWriteThatCouldNotBeSentGoesOn() throws IOException {
        http(THIRD, 200, "ok");

        try (NamingService naming = overHttp()) {
            registerPersistent(naming);
        }

        assertThat(requests).containsExactly(request(THIRD, "POST"));
    }

    @ParameterizedTest
    @ValueSource(ints = {HANG_UP, 503})
    void aWriteThatMayHaveArrivedStopsThereAndTheNextGoesElsewhere(int status) throws IOException {
        http(FIRST, status, "no leader");
        http(SECOND, 200, "ok");

        try (NamingService naming = overHttp()) {
            assertThatThrownBy(() -> registerPersistent(naming)).isInstanceOf(RegistryException.class);
            assertThat(requests).containsExactly(request(FIRST, "POST"));

            registerPersistent(naming);
            assertThat(requests).containsExactly(request(FIRST, "POST"), request(SECOND, "POST"));
        }
    }

    @Test
    void aFailureHasTheCauseOfEachAddress() throws IOException {
        http(FIRST, 503, "still starting");

        try (NamingService naming = overHttp()) {
            assertThatThrownBy(() -> naming.getAllInstances("s", false))
                    .hasMessageContainingAll("still starting", "Connection refused");
        }
    }

    @Test
    @SuppressWarnings("AddressSelection") // an IP
    void aProxyResolvesTheNameAndIsNamedWhenItFails() throws IOException {
        HttpServer proxy = http("127.0.0.1", 200, "ok");
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress("127.0.0.1", port)));
        try (NamingService naming =
                client("only-the-proxy-knows.test").transport(Transport.HTTP).build()) {
            registerPersistent(naming);
            assertThat(requests).containsExactly("127.0.0.1 POST only-the-proxy-knows.test:" + port);

            proxy.stop(0);
            assertThatThrownBy(() -> registerPersistent(naming))
                    .hasMessageContainingAll("through the proxy", "127.0.0.1:" + port);
        } finally {
            ProxySelector.setDefault(before);
        }
    }

    @Test
    void theAuthenticatorOfTheJvmAnswersAGatewayThatChallengesAWrite() throws IOException {
        HttpServer gateway = http("127.0.0.1", 200, "ok");
        gateway.createContext("/nacos", exchange -> {
                    requests.add(exchange.getRequestMethod());
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                })
                .setAuthenticator(new BasicAuthenticator("gateway") {
                    @Override
                    public boolean checkCredentials(String user, String password) {
                        return user.equals("me") && password.equals("secret");
                    }
                });
        Authenticator before = Authenticator.getDefault();
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                return new PasswordAuthentication("me", "secret".toCharArray());
            }
        });
        try (NamingService naming =
                client("localhost").transport(Transport.HTTP).build()) {
            registerPersistent(naming);
        } finally {
            Authenticator.setDefault(before);
        }

        assertThat(requests).containsExactly("POST");
    }

    /** Without a disk copy, a read throws as soon as the client concludes that there is an outage. */
    private void assertFirstReadsSucceed(String name, int starts) {
        for (int start = 0; start < starts; start++) {
            try (ConfigService config = client(name).buildConfig()) {
                assertThat(config.getConfig("entry-" + start)).isEmpty();
            }
        }
    }

    private static void registerPersistent(NamingService naming) {
        naming.registerInstance(
                "s", Instance.builder("10.0.0.1", 80).ephemeral(false).build());
    }

    private RegistryClient client(String name) {
        return RegistryClient.builder()
                .serverAddr(name + ":" + port)
                .grpcPortOffset(0)
                .singleServerAttempts(1)
                .cacheDirectory(directory);
    }

    private NamingService overHttp() {
        return client("cluster.test").transport(Transport.HTTP).build();
    }

    private String request(String ip, String method) {
        return ip + " " + method + " cluster.test:" + port;
    }

    private void fail(String ip, Fault fault) throws IOException {
        if (fault == Fault.SILENT) {
            silent(ip);
        } else if (fault == Fault.UNREADY) {
            http(ip, 503, "starting");
        }
    }

    private ServerSocket silent(String ip) throws IOException {
        Loopback.assume(ip);
        ServerSocket socket = new ServerSocket(port, 50, InetAddress.getAllByName(ip)[0]);
        servers.add(socket);
        return socket;
    }

    private StubServer grpc(String ip) {
        Loopback.assume(ip);
        StubServer server = StubServer.start(ip, port);
        servers.add(server);
        server.answer(request -> request.type().equals("ConfigQueryRequest") ? ConfigAnswers.absent() : null);
        return server;
    }

    private HttpServer http(String ip, int status, String body) throws IOException {
        Loopback.assume(ip);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getAllByName(ip)[0], port), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            requests.add(ip + " " + exchange.getRequestMethod() + " "
                    + exchange.getRequestHeaders().getFirst("Host"));
            if (status != HANG_UP) {
                byte[] bytes = body.getBytes(UTF_8);
                exchange.sendResponseHeaders(status, bytes.length);
                exchange.getResponseBody().write(bytes);
            }
            exchange.close();
        });
        server.start();
        servers.add(() -> server.stop(0));
        return server;
    }
}

package io.registry.server.testkit.nacos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The other side of a mirror, behind a link that can be cut: the {@link StandIn}, or the real Nacos on 127.0.0.1 that
 * {@code -Dtests.nacos=127.0.0.1:8848,...} names. {@code -Dtests.nacos.password} is that of its user {@code nacos}.
 */
public final class Nacos implements AutoCloseable {

    private static final String REAL = System.getProperty("tests.nacos", "");

    /** Empty if Nacos needs no login. */
    public static final String PASSWORD = System.getProperty("tests.nacos.password", "");

    private final @Nullable StandIn standIn;
    private final List<Integer> ports;
    private final List<CutProxy> link;
    private final String password;
    private final String token;

    private Nacos(@Nullable StandIn standIn, List<Integer> ports, String password) {
        this.password = password;
        this.standIn = standIn;
        this.ports = ports;
        this.link = ports.stream().map(CutProxy::to).toList();
        this.token = password.isEmpty() ? "" : logIn();
    }

    /** Returns the real Nacos if one is named, else starts a stand-in with these arguments. */
    public static Nacos open(StandIn.Version version, int size, Duration gather) {
        if (!REAL.isEmpty()) {
            return new Nacos(
                    null,
                    Stream.of(REAL.split(",", -1))
                            .map(address -> URI.create("http://" + address).getPort())
                            .toList(),
                    PASSWORD);
        }
        StandIn standIn = StandIn.start(version, size, gather);
        return new Nacos(standIn, standIn.ports(), PASSWORD);
    }

    /** Like {@link #open}, but the stand-in is one node of 3.3 that needs a login, as Nacos does by default. */
    public static Nacos withLogin() {
        Duration gather = Duration.ofMillis(20);
        if (!REAL.isEmpty()) {
            return open(StandIn.Version.V3_3, 1, gather);
        }
        StandIn standIn = StandIn.start(StandIn.Version.V3_3, 1, gather);
        standIn.requireLogin();
        return new Nacos(standIn, standIn.ports(), "at-the-stand-in");
    }

    /** Returns that of the user {@code nacos}; empty without a login. */
    public String password() {
        return password;
    }

    /** Calls the first node as its administrator. */
    public Http http() {
        Http http = Http.at("http://127.0.0.1:" + ports.get(0) + "/nacos");
        return token.isEmpty() ? http : http.bearer(token);
    }

    public boolean isReal() {
        return standIn == null;
    }

    /** Returns the stand-in, to stage a fault; skips the test beside a real Nacos. */
    public StandIn staged() {
        assumeTrue(standIn != null, "the fault cannot be staged in a real Nacos");
        return Objects.requireNonNull(standIn);
    }

    /** Returns the HTTP port of each node, for its own clients. */
    public List<Integer> ports() {
        return ports;
    }

    /** Returns the addresses for its own clients, with commas between them. */
    public String addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Returns what lies between the mirror and each node. */
    public List<CutProxy> link() {
        return link;
    }

    /** Returns the options of a server that mirrors the first nodes over the link, followed by further ones. */
    public String[] mirrorOptions(int nodes, String... more) {
        String servers = link.stream().limit(nodes).map(CutProxy::address).collect(Collectors.joining(","));
        Stream<String> login = password.isEmpty()
                ? Stream.of()
                : Stream.of("--registry.mirror.username=nacos", "--registry.mirror.password=" + password);
        return Stream.of(Stream.of("--registry.mirror.servers=" + servers), login, Stream.of(more))
                .flatMap(options -> options)
                .toArray(String[]::new);
    }

    /** Returns what requests carry as {@code accessToken}; empty without a login. */
    public String token() {
        return token;
    }

    /** Sets the protection threshold of an existing service in the default group and namespace. */
    public void protect(String service, double threshold) {
        String query =
                "?serviceName=" + service + "&protectThreshold=" + threshold + "&ephemeral=true&accessToken=" + token;
        Response response = send("PUT", "/v1/ns/service" + query);
        if (response.statusCode() != 200) {
            response = send("PUT", "/v3/admin/ns/service" + query);
        }
        var unused = success(response);
    }

    private String logIn() {
        return Node.JSON
                .readTree(success(send("POST", "/v1/auth/login?username=nacos&password=" + password)))
                .required("accessToken")
                .asString();
    }

    private Response send(String method, String path) {
        return Http.at("http://127.0.0.1:" + ports.get(0) + "/nacos").exchange(method, path);
    }

    private static String success(Response response) {
        if (response.statusCode() != 200) {
            throw new AssertionError(response.uri().getPath() + ": " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    @Override
    public void close() {
        link.forEach(CutProxy::close);
        if (standIn != null) {
            standIn.close();
        }
    }
}

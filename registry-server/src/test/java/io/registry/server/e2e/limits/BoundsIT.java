package io.registry.server.e2e.limits;

import static io.registry.server.testkit.NamingClient.instance;
import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;

/** Exceeds bounds of {@code docs/reference/limits.md} again and again, on a server with a small heap. */
@Tag("limits")
class BoundsIT {

    private static final int HEAP_MEGABYTES = 300;
    private static final int LARGE_SERVICES = 20;

    /** A caller's text that the server does not need: 1.5 MB, so that a few dozen of them fill the heap. */
    private static final int LONG = 1_500_000;

    private static TestServer server;
    private static NamingClient client;
    private static DatagramSocket pushes;

    private final List<AutoCloseable> open = new ArrayList<>();

    /** The response: whether the server failed, and its message. */
    private record Reply(boolean failed, String text) {

        static Reply of(Response answer) {
            return new Reply(answer.statusCode() >= 500, answer.body());
        }

        static Reply of(Message answer) {
            return new Reply(answer.errorCode() == 500, answer.toString());
        }
    }

    /** One call, with other content for each number. */
    private interface Call {
        Reply make(int number) throws IOException;
    }

    private Map<String, Executable> rows() {
        Map<String, Executable> rows = new LinkedHashMap<>();
        rows.put(
                "HTTP response buffers",
                holds(12, 80, "responses in flight: \\d+ bytes", keepingRefusal(this::unread)));
        rows.put("Page with all instances", holds(8, 50, "this page: more than \\d+", i -> page("500")));
        rows.put("Cluster filter", holds(20, 8, "clusters: \\d+ characters .*4096", i -> list("clusters", i)));
        rows.put("Cached filtered lists per service", holds(100, 15, "", BoundsIT::filtered));
        rows.put("Application name", holds(20, 8, "app: \\d+ characters .*256", i -> list("app", i)));
        rows.put("Instances per batch", holds(20, 8, "1001 instances.*1000", i -> Reply.of(batch("b" + i, 1_001))));
        rows.put("Metadata of an instance, service or cluster", holds(20, 8, "Metadata.*8192", BoundsIT::registered));
        rows.put("Override metadata", holds(20, 8, "metadata set for .*: \\d+ char.*8192", BoundsIT::merged));
        rows.put("Selector expression", holds(20, 8, "selector expression: \\d+ char.*4096", BoundsIT::selected));
        rows.put("Health check path", holds(20, 8, "healthChecker path: \\d+ char.*2048", i -> checked("path", i)));
        rows.put(
                "Health check headers",
                holds(20, 8, "healthChecker headers: \\d+ char.*4096", i -> checked("headers", i)));
        rows.put("Configuration text", holds(20, 8, "content: \\d+ bytes .*2097152", BoundsIT::configured));
        rows.put("Persistent state", holds(5, 25, "persistent state: \\d+ and \\d+ more", BoundsIT::filled));
        return rows;
    }

    @BeforeAll
    static void start() throws IOException {
        // A snapshot holds copies of all instances for a moment, which would be taken for what a row has left.
        server = TestServer.forkWithHeap(
                HEAP_MEGABYTES, "--registry.limits.persistent-percent=1", "--registry.distro.snapshot-interval=1h");
        client = NamingClient.on(server.port());
        pushes = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        ok("InstanceResponse", client.register("one", "10.0.0.1", 1));
        for (int i = 0; i < LARGE_SERVICES; i++) {
            ok("BatchInstanceResponse", batch("large" + i, 1_000));
        }
    }

    @AfterAll
    static void stop() {
        pushes.close();
        client.close();
        server.close();
    }

    @TestFactory
    Stream<DynamicTest> eachBoundHolds() {
        return rows().entrySet().stream().map(row -> DynamicTest.dynamicTest(row.getKey(), row.getValue()));
    }

    /**
     * Makes calls that each want the server to keep something.
     *
     * @param megabytes what the heap may have grown by at their end
     * @param refusal the message for the last one, which names the parameter, its value and the rule; empty where it is
     *     served
     */
    private Executable holds(int times, int megabytes, String refusal, Call call) {
        return () -> {
            long before = server.heapAfterCollection();
            String last = "";
            for (int i = 0; i < times; i++) {
                Reply reply = call.make(i);
                assertThat(reply.failed()).as(reply.text()).isFalse();
                last = reply.text();
            }
            long grown = (server.heapAfterCollection() - before) >> 20;
            for (AutoCloseable each : open) {
                each.close();
            }

            assertThat(last).containsPattern(refusal);
            assertThat(grown).as("megabytes more in the heap").isLessThanOrEqualTo(megabytes);
            assertThat(client.query("one").addresses()).containsExactly("10.0.0.1:1");
            assertThat(form("GET", "/v1/ns/instance/list", "serviceName", "G1@@one")
                            .text())
                    .contains("10.0.0.1");
            assertThat(server.log()).doesNotContain("OutOfMemoryError");
        };
    }

    /** Stalled responses time out and make room again, so on a slow machine the last call need not be the refused one. */
    private static Call keepingRefusal(Call call) {
        List<Reply> refusals = new ArrayList<>();
        return number -> {
            Reply reply = call.make(number);
            if (!reply.text().startsWith("HTTP/1.1 200")) {
                refusals.add(reply);
            }
            return refusals.isEmpty() ? reply : refusals.get(refusals.size() - 1);
        };
    }

    private static Reply form(String method, String path, Object... parameters) {
        return Reply.of(server.http()
                .header("User-Agent", "Nacos-Java-Client:v1.4.6")
                .form(parameters)
                .exchange(method, path));
    }

    private static Message batch(String service, int size) {
        List<Map<String, Object>> instances = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            Map<String, String> metadata = Map.of("pad", "x".repeat(900));
            instances.add(instance("10.0.1.1", i, "clusterName", "c" + i % 10, "metadata", metadata));
        }
        return client.batch(service, instances);
    }

    /** A text of names that nothing else has sent. */
    private static String text(int number) {
        return "n" + number + "n".repeat(LONG);
    }

    /** A query as 1.x clients send it, who are pushed to then: to a socket of this test. */
    private static Reply list(String parameter, int number) {
        String port = Integer.toString(pushes.getLocalPort());
        String names = ("n" + number + "n".repeat(50) + ",").repeat(LONG / 60);
        return form(
                "GET",
                "/v1/ns/instance/list",
                "serviceName",
                "G1@@large" + number % LARGE_SERVICES,
                "udpPort",
                port,
                parameter,
                names);
    }

    private static Reply page(String size) {
        return form("GET", "/v1/ns/catalog/services", "withInstances", "true", "pageSize", size);
    }

    /** Each number stands for other clusters of those that there are. */
    private static Reply filtered(int number) {
        String clusters = IntStream.range(0, 10)
                .filter(i -> (number + 900 & 1 << i) != 0)
                .mapToObj(i -> "c" + i)
                .collect(Collectors.joining(","));
        Reply reply = form("GET", "/v1/ns/instance/list", "serviceName", "G1@@large0", "clusters", clusters);
        return new Reply(reply.failed(), reply.text().substring(0, 100));
    }

    private static Reply registered(int number) {
        String metadata = "{\"k\":\"" + text(number) + "\"}";
        return form("POST", "/v1/ns/instance", "serviceName", "m", "ip", "10.0.0.2", "port", "1", "metadata", metadata);
    }

    private static Reply configured(int number) {
        String text = number + "x".repeat(2_097_152);
        return form("POST", "/v1/cs/configs", "dataId", "bound", "group", "G1", "content", text);
    }

    private static Reply merged(int number) {
        String metadata = "{\"k" + number + "\":\"" + "x".repeat(1_000) + "\"}";
        return form("PUT", "/v1/ns/instance/metadata/batch", "serviceName", "G1@@one", "metadata", metadata);
    }

    private static Reply selected(int number) {
        String selector = "{\"type\":\"label\",\"expression\":\"" + text(number) + "\"}";
        return form("POST", "/v1/ns/service", "serviceName", "s" + number, "selector", selector);
    }

    private static Reply checked(String member, int number) {
        String checker = "{\"type\":\"HTTP\",\"" + member + "\":\"" + text(number) + "\"}";
        return form(
                "PUT",
                "/v3/admin/ns/cluster",
                "serviceName",
                "one",
                "groupName",
                "G1",
                "clusterName",
                "c" + number,
                "checkPort",
                "80",
                "useInstancePort4Check",
                "true",
                "healthChecker",
                checker);
    }

    private static Reply filled(int number) {
        String metadata = "{\"k\":\"" + "x".repeat(1_000) + "\"}";
        return form("PUT", "/v1/ns/instance/metadata/batch", "serviceName", "G1@@large" + number, "metadata", metadata);
    }

    /** Asks for some megabytes, and takes no more of them than the first line. */
    private Reply unread(int number) throws IOException {
        Socket socket = new Socket();
        open.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(server.host(), server.port()));
        String path = server.url("/v1/ns/catalog/services").getPath();
        socket.getOutputStream()
                .write(("GET " + path + "?withInstances=true&pageSize=10&n=" + number + " HTTP/1.1\r\nHost: "
                                + server.address() + "\r\nAuthorization: " + Administrator.AUTHORIZATION + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        BufferedReader in =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8), 64);
        String status = in.readLine();
        if (status.contains(" 200")) {
            return new Reply(false, status);
        }
        StringBuilder text = new StringBuilder(status);
        for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
            text.append(line);
        }
        char[] body = new char[200];
        text.append(body, 0, Math.max(0, in.read(body)));
        return new Reply(status.contains(" 5"), text.toString());
    }
}

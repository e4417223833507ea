package io.registry.server.http.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Rule;
import io.registry.server.console.LineStream;
import io.registry.server.core.CoreFixture;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.http.Access;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.CallListener;
import io.registry.server.http.CrossSiteCheck;
import io.registry.server.http.Dialect;
import io.registry.server.http.Guard;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.NacosRoutes;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Permits;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.LogCapture;
import io.registry.server.testkit.RawConnections;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Wrapper;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.http2.Http2Protocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The servlet in a real container, over a table of a few routes. */
class ApiServletTest {

    private static final Guard ANYBODY = new Guard() {
        @Override
        public AccessPolicy.Decision decide(Access access, HttpCall call) {
            return new AccessPolicy.Decision(Principal.ANONYMOUS, null);
        }

        @Override
        public AccessPolicy.Decision deny(Rule rule, HttpCall call, String why) {
            return new AccessPolicy.Decision(call.caller(), why);
        }
    };

    private static final CallListener NO_OP_LISTENER = new CallListener() {
        @Override
        public void answered(Access access, HttpCall call, Response answer) {}

        @Override
        public void failed(Access access, HttpCall call, ErrorCode code) {}
    };

    @TempDir
    private static Path directory;

    private static final String FORM = "Content-Type: application/x-www-form-urlencoded";
    private static final int BODY_BYTES_MAX = 2 * 1024 * 1024;
    private static final Tomcat TOMCAT = new Tomcat();
    private static final ExecutorService RESERVE = Executors.newSingleThreadExecutor();
    private static final Http HTTP = Http.at("").ownConnections(client -> client.version(HttpClient.Version.HTTP_2));

    /** The query strings of the requests that released their thread before they were answered. */
    private static final Set<String> SUSPENDED = ConcurrentHashMap.newKeySet();

    private static final AtomicLong SKIPPED_NANOS = new AtomicLong();

    private static final ResponseBudget LINES = new ResponseBudget(3_000_000, new LongAdder(), SKIPPED_NANOS::get);
    private static final BlockingQueue<LineStream> STREAMS = new LinkedBlockingQueue<>();
    private static final Set<LineStream> ENDED_STREAMS = ConcurrentHashMap.newKeySet();

    private static final byte[] LONG = "x".repeat(2_000_000).getBytes(StandardCharsets.UTF_8);

    /** Larger than a socket's buffers, and without repetition, so that a lost or reordered write shows. */
    private static final String NUMBERS =
            IntStream.range(0, 1_000_000).mapToObj(Integer::toString).collect(Collectors.joining(","));

    /** A second port, whose send buffers are as small as those of a new connection on a real network. Offers HTTP/2. */
    private static Connector smallBuffers;

    record Order(String item) {}

    private static Routes routes() {
        Param.Given<String> a = Param.text("a", "Echoed.").large().orElse("-");
        Param<String> name = Param.text("name", "Echoed.");
        Operation echo = of(call ->
                        Response.text(200, call.method() + " " + call.params().get(a)))
                .params(a);
        Runnable broken = () -> {
            throw new IllegalStateException("broken callback");
        };
        Routes routes = NacosRoutes.open()
                .mount("/v1/ns/closed", NacosDialect.NAMING_V1, (method, uri, path) -> Response.bare(503, "closed"));
        routes.mount("/shop", Dialect.JSON)
                .under("/shop", Access.OPEN)
                .post(
                        "/orders",
                        of(call -> Response.text(200, call.json(Order.class).item()))
                                .body(Order.class));
        routes.under("/v1/ns", Access.OPEN)
                .get(
                        "/numbers",
                        of(call -> Response.json(
                                new byte[] {'['}, NUMBERS.getBytes(StandardCharsets.UTF_8), new byte[] {']'})))
                .get("/echo", echo)
                .patch("/echo", echo)
                .get("/long", of(call -> Response.json(LONG, LONG, LONG)))
                .get(
                        "/sized",
                        of(call -> Response.json(
                                        new byte[Integer.parseInt(call.params().get(a))]))
                                .params(a))
                .get("/medium", of(call -> Response.json(new byte[20_000])))
                .get("/reserved", of(call -> Response.json(new byte[20_000])))
                .get("/refuse", of(call -> {
                    throw new RegistryException(ErrorCode.KIND_MISMATCH, "no");
                }));
        routes.under("/v2", Access.OPEN)
                .get(
                        "/segment/{name}",
                        of(call -> Response.text(200, call.variable(name))).params(name))
                .get("/ns/echo", echo)
                .delete("/ns/echo", echo)
                .get("/ns/break", of(call -> {
                    throw new IllegalStateException("secret");
                }))
                .get("/ns/overflow", of(call -> {
                    throw new StackOverflowError();
                }))
                .get("/ns/lines", Operation.stream("A test.", (request, response) -> {
                    new LineStream(request, response, LINES).start(broken, broken);
                    return null;
                }))
                .get("/ns/stream", Operation.stream("A test.", (request, response) -> {
                    LineStream stream = new LineStream(request, response, LINES);
                    stream.start(() -> STREAMS.add(stream), () -> ENDED_STREAMS.add(stream));
                    return null;
                }));
        return routes;
    }

    private static Operation of(Handler handler) {
        return Operation.of("A test.", handler);
    }

    @BeforeAll
    static void start() throws LifecycleException {
        TOMCAT.setBaseDir(directory.toString());
        HttpCounters counters = new HttpCounters();
        HttpCapacity capacity = new HttpCapacity(
                new HttpConnections(
                        new HttpLimits(1_000, 1L << 30, false),
                        counters,
                        () -> System.nanoTime() + SKIPPED_NANOS.get()),
                counters,
                new ReservedPaths(List.of("/nacos/v1/ns/reserved"), List.of()),
                RESERVE,
                new Permits(3, 1L << 30, () -> false, new HeldBack("here", new CoreFixture().time), System::nanoTime));
        TOMCAT.setConnector(connector(capacity));
        smallBuffers = connector(capacity);
        smallBuffers.setProperty("socket.txBufSize", "16384");
        smallBuffers.addUpgradeProtocol(new Http2Protocol());
        TOMCAT.getService().addConnector(smallBuffers);
        TOMCAT.getEngine().getPipeline().addValve(new UnreadBodies());
        TOMCAT.getEngine().getPipeline().addValve(new MalformedRequests());
        TOMCAT.getEngine().getPipeline().addValve(new ValveBase(true) {
            @Override
            public void invoke(Request request, org.apache.catalina.connector.Response response)
                    throws IOException, ServletException {
                getNext().invoke(request, response);
                if (request.isAsync()) {
                    SUSPENDED.add(String.valueOf(request.getQueryString()));
                }
            }
        });
        Context context = TOMCAT.addContext("/nacos", null);
        Wrapper servlet = Tomcat.addServlet(
                context,
                "naming",
                new ApiServlet(
                        routes(),
                        new AuthFilter(ANYBODY, NO_OP_LISTENER, new CrossSiteCheck(List.of())),
                        new BodyBudget(BODY_BYTES_MAX, 3 * 1024 * 1024, counters.buffers),
                        capacity));
        servlet.setAsyncSupported(true);
        servlet.addMapping("/*");
        TOMCAT.start();
    }

    private static Connector connector(HttpCapacity capacity) {
        TomcatProtocol protocol = new TomcatProtocol();
        protocol.limit(capacity);
        Connector connector = new Connector(protocol);
        connector.setPort(0);
        connector.setProperty("address", "127.0.0.1");
        connector.setProperty("minSpareThreads", "2");
        connector.setProperty("maxThreads", "2");
        return connector;
    }

    @AfterAll
    static void stop() throws LifecycleException {
        TOMCAT.stop();
        TOMCAT.destroy();
        RESERVE.shutdown();
    }

    private static Http.Response send(String method, String path, String contentType, String body) {
        return HTTP.to("http://127.0.0.1:" + TOMCAT.getConnector().getLocalPort() + "/nacos")
                .header("Content-Type", contentType.isEmpty() ? null : contentType)
                .body(BodyPublishers.ofString(body))
                .exchange(method, path);
    }

    private static String line(String method, String path, String contentType, String body) {
        Http.Response response = send(method, path, contentType, body);
        String type = response.headers().firstValue("Content-Type").orElse("none");
        return response.statusCode() + " " + type + " " + response.body();
    }

    @Test
    void aHandlerThatOverflowsItsStackGivesItsPermitBack() {
        for (int call = 0; call <= 100; call++) {
            send("GET", "/v2/ns/overflow", "", "").expect(500);
        }
    }

    @Test
    void aFormBodyIsReadWithAnyMethodAndOtherBodiesAreNot() throws Exception {
        String form = "application/x-www-form-urlencoded;charset=UTF-8";

        assertThat(line("PATCH", "/v1/ns/echo", form, "a=1")).isEqualTo("200 text/plain;charset=UTF-8 PATCH 1");
        assertThat(line("DELETE", "/v2/ns/echo", form, "a=1")).isEqualTo("200 text/plain;charset=UTF-8 DELETE 1");
        assertThat(line("PATCH", "/v1/ns/echo/", form, "a=1")).isEqualTo("200 text/plain;charset=UTF-8 PATCH 1");
        assertThat(line("PATCH", "/v1/ns/echo?a=2", form, "a=1")).isEqualTo("200 text/plain;charset=UTF-8 PATCH 2");
        assertThat(line("PATCH", "/v1/ns/echo", "application/json", "{\"a\":1}"))
                .isEqualTo("200 text/plain;charset=UTF-8 PATCH -");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | /shop/orders | text/plain       | {}                     | 415 | Content-Type: text/plain (expected: application/json)
            POST | /shop/orders | application/json | {"item":               | 400 | body: malformed at line 1
            POST | /shop/orders | application/json | {"item":"a","other":1} | 400 | body.other: unknown (expected: one of item)
            POST | /shop/orders | application/json | {}                     | 400 | body.item: absent
            PUT  | /shop/orders | application/json | {}                     | 405 | method: PUT (expected: POST)
            POST | /shop/other  | application/json | {}                     | 404 | no such path
            """)
    void badRequestsGetTheErrorsOfTheJsonDialect(
            String method, String path, String type, String body, int status, String message) {
        assertThat(send(method, path, type, body).expect(status).body())
                .startsWith("{\"code\":")
                .contains(message);
    }

    @Test
    void unknownPathOrMethodGetsTheErrorOfItsDialect() throws Exception {
        assertThat(line("GET", "/v1/ns/nosuch", "", ""))
                .startsWith("501 application/json {\"timestamp\":\"")
                .endsWith("\"status\":501,\"error\":\"Not Implemented\","
                        + "\"message\":\"no such api:GET:/nacos/v1/ns/nosuch\",\"path\":\"/nacos/v1/ns/nosuch\"}");
        assertThat(line("POST", "/v1/ns/echo", "", "")).contains("no such api:POST:/nacos/v1/ns/echo");
        assertThat(line("GET", "/v2/ns/nosuch", "", ""))
                .startsWith("404 application/json")
                .contains("\"message\":\"No message available\"");
        Http.Response wrongMethod = send("PUT", "/v2/ns/echo", "", "");
        assertThat(wrongMethod.statusCode()).isEqualTo(405);
        assertThat(wrongMethod.headers().firstValue("Allow")).contains("GET, DELETE");
        assertThat(wrongMethod.body()).contains("\"message\":\"Method 'PUT' is not supported.\"");
    }

    @Test
    @Timeout(30)
    void aStreamWhoseCallbacksFailIsClosedAndBothFailuresAreLogged() throws Exception {
        try (LogCapture log = LogCapture.of(LineStream.class)) {
            assertThat(send("GET", "/v2/ns/lines", "", "").body()).isEmpty();
            assertThat(log.errors()).hasSize(2);
        }
    }

    @Test
    @Timeout(60)
    void aSlowStreamIsCutOffWhenAnotherNeedsItsMemory() throws Exception {
        try (RawConnections readers = new RawConnections(smallBuffers.getLocalPort())) {
            readers.open(RawConnections.get("/v2/ns/stream"));
            LineStream slow = STREAMS.take();
            Socket reader = readers.open(RawConnections.get("/v2/ns/stream"));
            LineStream other = STREAMS.take();
            assertThat(slow.offer(LONG)).isTrue();
            assertThat(other.offer(LONG)).isFalse();

            SKIPPED_NANOS.addAndGet(ResponseBudget.GRACE.toNanos());

            assertThat(other.offer(LONG)).isTrue();
            Await.until("the slow stream ends", Duration.ofSeconds(20), () -> ENDED_STREAMS.contains(slow));
            assertThat(RawConnections.head(reader)).startsWith("HTTP/1.1 200");
            reader.getInputStream().skipNBytes(LONG.length);
            Await.until("the next line is taken", Duration.ofSeconds(20), () -> other.offer(LONG));
            assertThat(ENDED_STREAMS).doesNotContain(other);
        }
    }

    @Test
    void checksComeInTheirOrder() throws Exception {
        assertThat(line("GET", "/v1/ns/closed?serviceName=@@x", "", "")).isEqualTo("503 none closed");
        assertThat(line("GET", "/v1/ns/nosuch?serviceName=@@x", "", ""))
                .contains(
                        "Service name filter error,caused: Param 'serviceName' is illegal, groupName can't be empty;");
        assertThat(line("GET", "/v1/ns/nosuch?port=x", "", "")).startsWith("501");
        assertThat(line("GET", "/v1/ns/echo?port=x", "", ""))
                .isEqualTo("400 none Param 'port' is illegal, the value should be between 0 and 65535.\r\n");
        assertThat(raw("GET", "/v2/ns/echo?a=%zz", "", ""))
                .startsWith("HTTP/1.1 400")
                .contains("\"code\":20002");
    }

    @Test
    void errorsRevealNoInternals() throws Exception {
        assertThat(line("GET", "/v1/ns/refuse", "", ""))
                .isEqualTo("400 text/plain;charset=UTF-8 errCode: 400, errMsg: no ");
        assertThat(line("GET", "/v2/ns/break", "", ""))
                .isEqualTo("500 application/json {\"code\":30000,\"message\":\"server error\",\"data\":null}");
    }

    @Test
    void aBodyThatAnnouncesTooMuchIsRefusedBeforeItComes() throws Exception {
        try (Socket socket = open("PATCH /nacos/v1/ns/echo", FORM, "Content-Length: 20000000", "", "")) {
            String end = "(expected: at most 2097152 bytes)";
            StringBuilder answer = new StringBuilder();
            while (answer.indexOf(end) < 0) {
                answer.append((char) socket.getInputStream().read());
            }
            assertThat(answer.toString()).startsWith("HTTP/1.1 413").endsWith("body too large " + end);
        }
    }

    @Test
    void theLargestBodyIsReadAndOneByteMoreIsNot() throws Exception {
        String form = "application/x-www-form-urlencoded";
        String largest = "a=" + "x".repeat(BODY_BYTES_MAX - 2);
        String chunk = Integer.toHexString(BODY_BYTES_MAX + 1);

        assertThat(line("PATCH", "/v1/ns/echo", form, largest)).startsWith("200");
        assertThat(line("PATCH", "/v1/ns/echo", form, largest + "x")).startsWith("413");
        assertThat(raw(
                        "PATCH",
                        "/v1/ns/echo",
                        FORM,
                        "Transfer-Encoding: chunked",
                        "",
                        chunk,
                        largest + "x",
                        "0",
                        "",
                        ""))
                .startsWith("HTTP/1.1 413");
    }

    @Test
    void bodiesThatArriveWithTheirHeadersAreAnsweredInOnePass() throws IOException {
        String first =
                "PATCH /nacos/v1/ns/echo?whole HTTP/1.1\r\nHost: x\r\n" + FORM + "\r\nContent-Length: 3\r\n\r\na=1";

        try (Socket socket = open(first + "PATCH /nacos/v1/ns/echo?whole", FORM, "Content-Length: 4", "", "a=22")) {
            assertThat(readAll(socket)).contains("PATCH 1HTTP/1.1 200").endsWith("PATCH 22");
        }
        assertThat(SUSPENDED).doesNotContain("whole");
    }

    @Test
    void aBodyThatLacksItsLastByteIsAwaitedWithoutAThread() throws IOException {
        try (Socket socket = open("PATCH /nacos/v1/ns/echo?late", FORM, "Content-Length: 4", "", "a=2")) {
            Await.until("the request is suspended", Duration.ofSeconds(5), () -> SUSPENDED.contains("late"));
            socket.getOutputStream().write('3');

            assertThat(readAll(socket)).startsWith("HTTP/1.1 200").endsWith("PATCH 23");
        }
    }

    @Test
    void aBodyWithoutALengthIsReadToItsEnd() throws Exception {
        assertThat(raw(
                        "PATCH",
                        "/v1/ns/echo",
                        FORM,
                        "Transfer-Encoding: chunked",
                        "",
                        "3",
                        "a=1",
                        "2",
                        "23",
                        "0",
                        "",
                        ""))
                .startsWith("HTTP/1.1 200")
                .endsWith("PATCH 123");
    }

    @Test
    void aForeignPreflightAndAnOddPathAreRefused() throws Exception {
        assertThat(raw(
                        "OPTIONS",
                        "/v1/ns/echo",
                        "Origin: http://example.com",
                        "Access-Control-Request-Method: GET",
                        "",
                        ""))
                .startsWith("HTTP/1.1 403")
                .endsWith("Invalid CORS request");
        assertThat(raw("GET", "/v1/ns/echo;x=1", "", ""))
                .startsWith("HTTP/1.1 400")
                .contains("malformed path");
    }

    @Test
    void stalledBodiesAndUnreadAnswersHoldNoThread() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                sockets.add(open("PATCH /nacos/v1/ns/echo", FORM, "Content-Length: 5", "", "a=1"));
                sockets.add(open("GET /nacos/v1/ns/long", "", ""));
            }
            for (int i = 0; i < 10; i++) {
                sockets.add(open("PATCH /nacos/v1/ns/echo", FORM, "Content-Length: 20000000", "", "a=1"));
                sockets.add(open("POST /nacos/v2/nosuch", "Content-Length: 50", "", "a=1"));
            }

            assertThat(line("GET", "/v1/ns/echo?a=here", "", "")).endsWith("GET here");

            for (int i = 0; i < 20; i += 2) {
                Socket stalled = sockets.get(i);
                stalled.getOutputStream().write("23".getBytes(StandardCharsets.ISO_8859_1));
                assertThat(readAll(stalled)).startsWith("HTTP/1.1 200").endsWith("PATCH 123");
                assertThat(readAll(sockets.get(i + 1)))
                        .startsWith("HTTP/1.1 200")
                        .hasSizeGreaterThan(3 * LONG.length)
                        .endsWith("xxx");
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void bodiesInFlightShareOneBound() throws Exception {
        String most = "a=" + "1".repeat(1_800_000);
        Socket[] first = {upload(most)};
        // Until the first has been read so far, there is room for the second, which may even take the room of the
        // first.
        Await.until("no room for a second body", Duration.ofSeconds(20), () -> {
            try (Socket second = upload(most + "1")) {
                boolean refused = new String(second.getInputStream().readNBytes(12), StandardCharsets.ISO_8859_1)
                        .equals("HTTP/1.1 503");
                if (!refused && first[0].getInputStream().available() > 0) {
                    first[0].close();
                    first[0] = upload(most);
                }
                return refused;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        try (Socket kept = first[0]) {
            kept.getOutputStream().write('1');
            assertThat(readAll(kept)).startsWith("HTTP/1.1 200");
        }
        assertThat(raw("PATCH", "/v1/ns/echo", FORM, "Content-Length: 1800002", "", most))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void longResponsesKeepTheirOrderOnASlowConnection() throws IOException {
        String request = "GET /nacos/v1/ns/numbers HTTP/1.1\r\nHost: x\r\n";
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(4_096);
            socket.setSoTimeout(10_000);
            socket.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), TOMCAT.getConnector().getLocalPort()));
            socket.getOutputStream()
                    .write((request + "\r\n" + request + "Connection: close\r\n\r\n").getBytes(StandardCharsets.UTF_8));

            String bodies = readAll(socket).replaceAll("(?s)HTTP/1.1 200.*?\r\n\r\n", "|");

            assertThat(bodies.replace(NUMBERS, "numbers")).isEqualTo("|[numbers]|[numbers]");
        }
    }

    /** Some of them fill the socket with their last bytes. If they waited on a thread, one would cut off another. */
    @Test
    void theEndOfALongResponseHoldsNoThread() throws IOException {
        try (RawConnections readers = new RawConnections(smallBuffers.getLocalPort())) {
            Map<Integer, Socket> bySize = new LinkedHashMap<>();
            for (int size = 17_000; size < 64_000; size += 2_000) {
                Socket reader = readers.open(RawConnections.get("/v1/ns/sized?a=" + size));
                assertThat(RawConnections.head(reader)).startsWith("HTTP/1.1 200");
                bySize.put(size, reader);
            }

            for (Map.Entry<Integer, Socket> each : bySize.entrySet()) {
                int size = each.getKey();
                assertThat(each.getValue().getInputStream().readNBytes(size).length)
                        .isEqualTo(size);
            }
        }
    }

    @Test
    @Timeout(30)
    void aLongResponseIsSentOverHttp2() throws Exception {
        HttpResponse<byte[]> response = HTTP.to("http://127.0.0.1:" + smallBuffers.getLocalPort()).stream(
                        "GET", "/nacos/v1/ns/sized?a=300000", HttpResponse.BodyHandlers.ofByteArray())
                .join();

        assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body().length).isEqualTo(300_000);
    }

    @Test
    void aLongResponseToHeadHasNoBody() throws IOException {
        assertThat(raw("HEAD", "/v1/ns/medium", "", ""))
                .startsWith("HTTP/1.1 200")
                .contains("Content-Length: 20000")
                .endsWith("\r\n\r\n");
    }

    @Test
    void responsesOfReservedPathsHaveABudgetOfTheirOwn() throws IOException {
        try (Socket unread = new Socket()) {
            unread.setReceiveBufferSize(4_096);
            unread.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), TOMCAT.getConnector().getLocalPort()));
            RawConnections.send(unread, RawConnections.get("/v1/ns/numbers"));
            assertThat(RawConnections.head(unread)).startsWith("HTTP/1.1 200");

            assertThat(raw("GET", "/v1/ns/long", "", "")).contains("responses in flight");
            assertThat(raw("GET", "/v1/ns/reserved", "", "")).startsWith("HTTP/1.1 200");
        }
        awaitRoomForAResponse();
    }

    @Test
    void aSlowReaderIsCutOffWhenAnotherNeedsItsMemory() throws IOException {
        try (RawConnections readers = new RawConnections(TOMCAT.getConnector().getLocalPort())) {
            Socket slow = readers.open(RawConnections.get("/v1/ns/numbers"));
            assertThat(RawConnections.head(slow)).startsWith("HTTP/1.1 200");
            assertThat(raw("GET", "/v1/ns/long", "", "")).contains("responses in flight");

            SKIPPED_NANOS.addAndGet(ResponseBudget.GRACE.toNanos());

            assertThat(raw("GET", "/v1/ns/long", "", ""))
                    .startsWith("HTTP/1.1 200")
                    .hasSizeGreaterThan(3 * LONG.length);
            assertThat(readAll(slow)).hasSizeLessThan(NUMBERS.length());
        }
    }

    @Test
    void aReaderThatDisconnectsReleasesItsBudget() throws IOException {
        try (Socket socket = open("GET /nacos/v1/ns/numbers", "", "")) {
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        }

        awaitRoomForAResponse();
    }

    private static void awaitRoomForAResponse() {
        Await.until("room for another response", Duration.ofSeconds(20), () -> {
            try {
                return raw("GET", "/v1/ns/numbers", "", "").startsWith("HTTP/1.1 200");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void unencodedUtf8InAUrlIsAccepted() throws IOException {
        for (String text : List.of("杭州", "größe", "🚀")) {
            String sent = unencoded(text, StandardCharsets.UTF_8);

            assertThat(raw("GET", "/v1/ns/echo?a=" + sent + "%21", "", "")).endsWith("GET " + text + "!");
            assertThat(raw("GET", "/v2/segment/" + sent, "", "")).endsWith("\r\n" + text);
        }
    }

    @Test
    void anotherEncodingInAUrlIsRejectedWithTheParameter() throws IOException {
        assertThat(raw("GET", "/v1/ns/echo?a=" + unencoded("杭州", Charset.forName("GBK")), "", ""))
                .startsWith("HTTP/1.1 400")
                .contains("Parameter 'a'", "expected: text in UTF-8");
    }

    @Test
    void anUnparsableUrlIsAnsweredWithWhatToEncode() throws IOException {
        for (String rest : List.of("?a=b c", "?a=#fff", "/80%", "?a=" + "x".repeat(8_200))) {
            assertThat(raw("GET", "/v1/ns/echo" + rest, "", ""))
                    .startsWith("HTTP/1.1 400")
                    .contains("text/plain", "%20 for a space")
                    .doesNotContain("<html");
        }
    }

    @Test
    void aMalformedLengthGets400() throws IOException {
        for (String length : List.of("", "-1", "x", "1\r\nContent-Length: 2")) {
            assertThat(raw("PATCH", "/v1/ns/echo", FORM, "Content-Length: " + length, "", ""))
                    .startsWith("HTTP/1.1 400")
                    .contains("malformed or oversized request line or headers");
        }
    }

    @Test
    void aMalformedChunkGets400() throws IOException {
        assertThat(raw("PATCH", "/v1/ns/echo", FORM, "Transfer-Encoding: chunked", "", "3", "a=1", "zz", ""))
                .startsWith("HTTP/1.1 400")
                .endsWith("or valid chunks)\n");
    }

    private static String unencoded(String text, Charset charset) {
        return new String(text.getBytes(charset), StandardCharsets.ISO_8859_1);
    }

    /** Announces 1,800,003 bytes. A server that refuses them responds and closes, perhaps before all are written. */
    private static Socket upload(String body) throws IOException {
        Socket socket = open("PATCH /nacos/v1/ns/echo", FORM, "Content-Length: 1800003", "", "");
        try {
            socket.getOutputStream().write(body.getBytes(StandardCharsets.ISO_8859_1));
        } catch (SocketException e) {
            if (socket.getInputStream().available() == 0) {
                throw e;
            }
        }
        return socket;
    }

    private static Socket open(String request, String... lines) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), TOMCAT.getConnector().getLocalPort());
        socket.setSoTimeout(10_000);
        String head = request + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";
        socket.getOutputStream().write((head + String.join("\r\n", lines)).getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private static String readAll(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Sends the lines as they are, which a client library would not. */
    private static String raw(String method, String path, String... lines) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), TOMCAT.getConnector().getLocalPort())) {
            socket.setSoTimeout(10_000);
            String head = method + " /nacos" + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";
            OutputStream out = socket.getOutputStream();
            out.write((head + String.join("\r\n", lines)).getBytes(StandardCharsets.ISO_8859_1));
            InputStream in = socket.getInputStream();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}

package io.registry.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.http.StreamHandler;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Envelope;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives every parameter of every route, and every field of every body and gRPC request, its largest value in each {@link
 * Shape}, and bounds what the server allocates for it. Garbage counts too, so far less is alive at any time.
 *
 * <p>Archives and syntax checks are not measured. They need more, and so have limits on how many run at once.
 */
@NullMarked
@Tag("slow")
@Tag("fuzzing")
class AllocationTest {

    /** Buffering and decoding a {@link Shape#WIDE} text take most of this. Splitting at every comma takes 30 more. */
    private static final int BYTES_PER_BYTE = 24;

    /** For the connection, the login and a response of the usual size. */
    private static final int BYTES_PER_REQUEST = 384 << 10;

    private static final int ROOM_FOR_THE_REST = 2 << 10;
    private static final int HEAD_MAX = (16 << 10) - ROOM_FOR_THE_REST;
    private static final int BODY_MAX = (2 << 20) - ROOM_FOR_THE_REST;
    private static final int MESSAGE_MAX = (10 << 20) - ROOM_FOR_THE_REST;

    /** Enough to show a value that is parsed again for each row of a list. */
    private static final int ROWS = 30;

    private static final String HOLE = "\"the varied value\"";
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private final Map<String, String> values = new HashMap<>();
    private final Set<Object> covered = new HashSet<>();
    private final List<String> findings = new ArrayList<>();
    private final TestServer server = TestServer.start();
    private boolean exhaustive;
    private int requests;

    @AfterEach
    void stop() {
        server.close();
    }

    /** What several routes or request types share is tried in one of them. */
    @Test
    void noDeclaredValueGrowsBeyondTheBound() throws Exception {
        sweep();
    }

    @Test
    @Tag("long")
    void noValueGrowsBeyondTheBoundOnAnyRoute() throws Exception {
        exhaustive = true;
        sweep();
    }

    private void sweep() throws Exception {
        for (int i = 0; i < ROWS; i++) {
            create(SampleRequests.NAME + i);
        }
        List<Route> routes = new ArrayList<>(server.bean(Routes.class).all());
        // In v1 one route does many things, and reads most of its parameters only for some of them.
        routes.sort(
                Comparator.comparing(Route::path).thenComparing(Route::method).reversed());
        boolean changed = true;
        for (Route route : routes) {
            if (changed) {
                create(SampleRequests.NAME);
            }
            int before = requests;
            parameters(route);
            bodies(route);
            changed = requests > before && route.method().equals("DELETE");
        }
        grpc();

        assertThat(findings).isEmpty();
        assertThat(server.log()).doesNotContain("request failed");
    }

    private void create(String name) {
        Http http = server.http();
        http.post("/v1/cs/configs", "dataId", name, "group", "DEFAULT_GROUP", "content", name)
                .ok();
        http.post(
                        "/v1/ns/instance",
                        "serviceName",
                        name,
                        "ip",
                        "127.0.0.1",
                        "port",
                        1,
                        "metadata",
                        "preserved.ip.delete.timeout=3600000")
                .ok();
        http.json(SampleRequests.EUREKA)
                .post("/eureka/apps/" + SampleRequests.NAME)
                .expect(204);
        // The user may still exist.
        http.post("/v3/auth/user", "username", name, "password", name);
    }

    private void parameters(Route route) throws Exception {
        for (Param<?> param : route.operation().parameters()) {
            String name = param.name();
            if (!isNew(List.of(
                    name,
                    param.description(),
                    param.isHeader(),
                    param.isLarge() || route.method().equals("GET")))) {
                continue;
            }
            boolean inHead = param.isHeader() || route.segmentOf(name) >= 0 || !readsForm(route);
            int length = inHead ? HEAD_MAX : param.isLarge() ? bodyMax(route) : Param.LENGTH_MAX;
            for (Shape shape : param.type() == String.class ? Shape.PARAMETER : Set.of(Shape.WORD)) {
                // The target of a request may need three bytes for a character.
                parameter(route, param, shape, inHead && !param.isHeader() ? length / 3 : length);
            }
            // Authorization and the audit log read some parameters before their length is checked.
            if (!inHead && covered.add(name)) {
                parameter(route, param, Shape.COMMAS, exhaustive ? BODY_MAX : 4 * Param.LENGTH_MAX);
            }
        }
    }

    private void parameter(Route route, Param<?> param, Shape shape, int length) throws Exception {
        Map<String, String> sent = SampleRequests.parameters(route, param.name());
        String value = value(shape, length);
        String header = param.isHeader() ? param.name() + ": " + value + "\r\n" : "";
        if (!param.isHeader()) {
            sent.put(param.name(), value);
        }
        String what = param.name() + " " + shape;
        if (readsForm(route)) {
            http(
                    route,
                    what,
                    path(route, sent),
                    header + "Content-Type: " + Http.FORM + "\r\n",
                    form(route, sent, text -> text));
        } else {
            http(route, what, target(route, sent), header, "");
        }
    }

    private void bodies(Route route) throws Exception {
        String target = target(route, SampleRequests.parameters(route, "")) + "&clone=true";
        for (Operation.Content content : route.operation().bodies()) {
            if (content.type() == byte[].class || !isNew(content.type())) {
                continue;
            }
            for (Field field : fields(SampleRequests.body("", content.type()))) {
                for (Shape shape : field.sample().isContainer()
                        ? Shape.JSON
                        : exhaustive ? Set.of(Shape.COMMAS, Shape.WIDE) : Set.of(Shape.COMMAS)) {
                    http(
                            route,
                            field.path() + " " + shape,
                            target,
                            "Content-Type: application/json\r\n",
                            fill(field, shape, bodyMax(route)));
                }
            }
            if (route.dialect().bodyTypes().contains("application/xml")) {
                for (Shape shape : Shape.XML) {
                    String xml = "<instance><metadata>" + value(shape, BODY_MAX) + "</metadata></instance>";
                    http(route, "XML " + shape, target, "Content-Type: application/xml\r\n", xml);
                }
            }
        }
    }

    private void grpc() throws Exception {
        assertThat(Files.readAllLines(Path.of("src/test/resources/access/payloads.txt")))
                .filteredOn(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2)[0])
                .containsExactlyInAnyOrderElementsOf(SampleRequests.GRPC.keySet());
        Map<String, String> login = Map.of("accessToken", server.http().login("nacos", Administrator.PASSWORD));
        try (SdkConnection connection = SdkConnection.register(server.port())) {
            for (Map.Entry<String, String> request : SampleRequests.GRPC.entrySet()) {
                String type = request.getKey();
                String sample = "{" + request.getValue() + "}";
                boolean setup = type.equals("ConnectionSetupRequest");
                if (!setup) {
                    assertThat(connection.request(type, sample, login).resultCode())
                            .as(type)
                            .isEqualTo(200);
                }
                for (Field field : fields(JsonMapper.shared().readTree(sample))) {
                    boolean container = field.sample().isContainer();
                    if (container && !isNew(field.path().replaceFirst(".*/", "/"))) {
                        continue;
                    }
                    int length =
                            container ? MESSAGE_MAX : field.path().endsWith("/content") ? BODY_MAX : Param.LENGTH_MAX;
                    for (Shape shape : container ? Shape.JSON : Shape.PLAIN) {
                        byte[] message = Envelope.of(type, login, "127.0.0.1", fill(field, shape, length))
                                .encoded();
                        measure(
                                type + " " + field.path() + " " + shape,
                                message.length,
                                () -> setup ? setUp(message) : connection.request(message));
                    }
                }
            }
        }
    }

    /** A malformed setup gets no response, so the end of the stream shows that it was read. */
    private Object setUp(byte[] message) {
        try (SdkConnection connection = SdkConnection.open(server.port())) {
            connection.openStream();
            connection.send(message);
            connection.halfClose();
            return connection.awaitEnd(Duration.ofMinutes(1));
        }
    }

    private void http(Route route, String what, String target, String headers, String body) throws Exception {
        byte[] content = body.getBytes(UTF_8);
        byte[] head = (route.method() + " /nacos" + target
                        + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nAuthorization: "
                        + Administrator.AUTHORIZATION + "\r\nContent-Length: " + content.length + "\r\n" + headers
                        + "\r\n")
                .getBytes(UTF_8);
        measure(route.method() + " " + route.path() + " " + what, head.length + content.length, () -> {
            try (RawConnection connection = RawConnection.open(server.port(), 60_000)) {
                connection.send(head, content);
                int status = connection.receive().status();
                assertThat(status).as("%s %s", route.path(), what).isPositive();
                return status;
            }
        });
    }

    /** Loading classes and other work in this JVM can only add to a measurement, so the lowest of three counts. */
    private void measure(String what, int received, Callable<Object> request) throws Exception {
        requests++;
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            Map<Long, Long> before = allocatedByOtherThreads();
            request.call();
            long allocated = allocatedByOtherThreads().entrySet().stream()
                    .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                    .sum();

            if (allocated <= BYTES_PER_REQUEST + (long) BYTES_PER_BYTE * received) {
                return;
            }
            lowest = Math.min(lowest, allocated);
        }
        findings.add(what + ": " + lowest + " bytes for " + received);
    }

    @SuppressWarnings("deprecation") // Its replacement needs Java 19.
    private static Map<Long, Long> allocatedByOtherThreads() {
        long[] ids = THREADS.getAllThreadIds();
        long[] bytes = THREADS.getThreadAllocatedBytes(ids);
        Map<Long, Long> byThread = new HashMap<>();
        for (int i = 0; i < ids.length; i++) {
            byThread.put(ids[i], bytes[i]);
        }
        assertThat(byThread.remove(Thread.currentThread().getId()))
                .as("the JVM counts allocations")
                .isPositive();
        return byThread;
    }

    private boolean isNew(Object declaration) {
        return covered.add(declaration) || exhaustive;
    }

    private String value(Shape shape, int length) {
        return values.computeIfAbsent(shape + " " + length, key -> shape.of(length));
    }

    /** @param template the whole body, with a hole in the place of this field */
    private record Field(String path, JsonNode sample, String template) {}

    private String fill(Field field, Shape shape, int length) {
        String value = value(shape, length);
        return field.template()
                .replace(
                        HOLE,
                        Shape.JSON.contains(shape) ? value : JsonMapper.shared().writeValueAsString(value));
    }

    /** Returns a value itself and all that it contains. Lists have one element. */
    private static List<Field> fields(JsonNode node) {
        List<Field> fields = new ArrayList<>(List.of(new Field("", node, HOLE)));
        if (node.isArray()) {
            fields(node.get(0))
                    .forEach(inner ->
                            fields.add(new Field("/0" + inner.path(), inner.sample(), "[" + inner.template() + "]")));
        }
        for (String name : node.propertyNames()) {
            String around = ((ObjectNode) node)
                    .deepCopy()
                    .set(name, JsonMapper.shared().readTree(HOLE))
                    .toString();
            fields(node.get(name))
                    .forEach(inner -> fields.add(new Field(
                            "/" + name + inner.path(), inner.sample(), around.replace(HOLE, inner.template()))));
        }
        return fields;
    }

    private static boolean readsForm(Route route) {
        return route.dialect().bodyTypes().contains(Http.FORM) && !(route.handler() instanceof StreamHandler.Streaming);
    }

    private static int bodyMax(Route route) {
        return Math.max(BODY_MAX, 3 * route.operation().textBytes());
    }

    private static String target(Route route, Map<String, String> sent) {
        return path(route, sent) + "?" + form(route, sent, Http::encode);
    }

    private static String path(Route route, Map<String, String> sent) {
        return Pattern.compile("\\{(\\w+)}")
                .matcher(route.path())
                .replaceAll(variable -> Http.encode(Objects.requireNonNull(sent.get(variable.group(1)))));
    }

    private static String form(Route route, Map<String, String> sent, UnaryOperator<String> escape) {
        return sent.entrySet().stream()
                .filter(each -> route.segmentOf(each.getKey()) < 0)
                .map(each -> each.getKey() + "=" + escape.apply(each.getValue()))
                .collect(Collectors.joining("&"));
    }
}

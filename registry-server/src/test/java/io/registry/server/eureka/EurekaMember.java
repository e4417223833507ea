package io.registry.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.DenialReport;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.ManualTime;
import io.registry.server.core.Trio;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.query.Discovery;
import io.registry.server.http.HttpCall;
import io.registry.server.http.PageBody;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Eureka's routes over a core on manual time, without a servlet container and without logins. */
final class EurekaMember {

    static final Map<String, String> JSON = Map.of("Accept", "application/json");

    /** What decides whether a delta asks for a full fetch without need. */
    DoubleSupplier random = () -> 1;

    /** The address of the caller. */
    String from = "127.0.0.1";

    private final Routes routes = new Routes(() -> true);
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    EurekaMember(CoreFixture core) {
        this(core, PageBody.BYTES_MAX);
    }

    EurekaMember(CoreFixture core, long listBytesMax) {
        this(core.discovery, core.operators.instances(), core.loop, core.time, listBytesMax);
    }

    EurekaMember(Trio trio, int number) {
        this(
                trio.node(number).core.discovery(),
                trio.node(number).core.operators().instances(),
                trio.node(number).loop,
                trio.time,
                PageBody.BYTES_MAX);
    }

    private EurekaMember(
            Discovery discovery, InstanceOperator instances, RegistryLoop loop, ManualTime time, long listBytesMax) {
        AccessPolicy open = new AccessPolicy(
                new PersistentStore(),
                credentials -> Authenticator.Identity.unknown("no logins"),
                new AccessConfig(AccessConfig.Login.OPEN, AccessConfig.Login.OPEN, AccessConfig.Login.OPEN),
                new DenialReport(() -> 0),
                () -> 0,
                event -> {});
        EurekaApi api = new EurekaApi(
                discovery,
                instances,
                loop,
                open,
                () -> time.monotonicMillis() * 1_000_000,
                () -> random.getAsDouble(),
                listBytesMax);
        api.addTo(routes);
        api.bind(new Meters(meters));
    }

    /** Returns the fields of a minimal registration, to be changed at will. */
    static ObjectNode instance(String name, String id, String host, int port) {
        ObjectNode instance = RecordJson.MAPPER
                .createObjectNode()
                .put("instanceId", id)
                .put("app", name.toUpperCase(Locale.ROOT))
                .put("vipAddress", name)
                .put("hostName", host);
        instance.putObject("port").put("$", port).put("@enabled", "true");
        return instance;
    }

    static String body(JsonNode instance) {
        return "{\"instance\":" + instance + "}";
    }

    void register(ObjectNode instance) {
        Response response = post(instance.get("app").asString(), body(instance));
        assertThat(response.status()).as(response.body()).isEqualTo(204);
    }

    Response post(String app, String body) {
        return send("POST", "/apps/" + app, JSON, body);
    }

    int status(String method, String target) {
        return send(method, target, JSON, "").status();
    }

    JsonNode get(String target) {
        Response response = send("GET", target, JSON, "");
        assertThat(response.status()).as("%s %s", target, response.headers()).isEqualTo(200);
        return RecordJson.MAPPER.readTree(response.body());
    }

    Response send(String method, String target, Map<String, String> headers, String body) {
        String[] parts = ("/eureka" + target).split("\\?", 2);
        Route route = Objects.requireNonNull(routes.find(method, parts[0]), target);
        Params params = Params.parse(parts.length == 1 ? null : parts[1], new byte[0]);
        HttpCall call = new HttpCall(method, parts[0], params, headers::get, from)
                .on(route)
                .with(body.getBytes(StandardCharsets.UTF_8));
        try {
            return route.handler().handle(call);
        } catch (RegistryException e) {
            return route.dialect().error(e.code(), String.valueOf(e.getMessage()));
        }
    }

    double rejections(String reason) {
        return meters.get("registry.eureka.rejections")
                .tag("reason", reason)
                .functionCounter()
                .count();
    }

    double cachedBytes() {
        return meters.get("registry.eureka.cache").gauge().value();
    }
}

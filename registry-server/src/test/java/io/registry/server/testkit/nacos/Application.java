package io.registry.server.testkit.nacos;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SdkConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A gRPC client of either side of a mirror, in the default group. It does not reconnect, and it keeps every
 * pushed list. An instance is described as in {@code 127.0.4.1} or {@code copy of 127.0.4.1, unhealthy, weight 2.0}.
 */
public final class Application implements AutoCloseable {

    private static final Duration SOON = Duration.ofMinutes(1);

    private final SdkConnection connection;
    private final String token;
    private final Map<String, List<List<String>>> lists = new ConcurrentHashMap<>();

    private String namespace = "public";
    private String group = "DEFAULT_GROUP";

    private Application(SdkConnection connection, String token) {
        this.connection = connection;
        this.token = token;
    }

    /** Connects to a server that needs no login. */
    public static Application at(int port) {
        return at(port, "");
    }

    /** Connects to the last node of Nacos. */
    public static Application at(Nacos nacos) {
        return at(nacos.ports().get(nacos.ports().size() - 1), nacos.token());
    }

    private static Application at(int port, String token) {
        Application application = new Application(SdkConnection.register(port), token);
        application.connection.handPushesTo(application::keep);
        // A server may acknowledge the setup before it knows the connection.
        Await.until(
                "connected", SOON, () -> application.connection.healthCheck().resultCode() == 200);
        return application;
    }

    /** Leaves the default namespace. */
    public Application in(String other) {
        namespace = other;
        return this;
    }

    /** Leaves the default group. */
    public Application inGroup(String other) {
        group = other;
        return this;
    }

    /** Returns a healthy instance, to be changed and registered. */
    public static ObjectNode instance(String ip) {
        ObjectNode instance = Node.JSON
                .createObjectNode()
                .put("ip", ip)
                .put("port", 80)
                .put("weight", 1.0)
                .put("healthy", true)
                .put("enabled", true)
                .put("ephemeral", true)
                .put("clusterName", "DEFAULT");
        instance.putObject("metadata");
        return instance;
    }

    /** Replaces what it has registered in a service. */
    public void register(String service, String... ips) {
        register(service, Stream.of(ips).map(Application::instance).toList());
    }

    /** Replaces what it has registered in a service. */
    public void register(String service, List<ObjectNode> instances) {
        ObjectNode request = request(service).put("type", "batchRegisterInstance");
        request.putArray("instances").addAll(instances);
        send("BatchInstanceRequest", request);
    }

    /** Deregisters its only instance of a service. */
    public void deregister(String service, String ip) {
        send(
                "InstanceRequest",
                request(service).put("type", "deregisterInstance").set("instance", instance(ip)));
    }

    public void subscribe(String service) {
        send("SubscribeServiceRequest", request(service).put("subscribe", true).put("clusters", ""));
    }

    /** Asks how many instances a service has. */
    public int count(String service) {
        return send("ServiceQueryRequest", request(service).put("cluster", ""))
                .hosts()
                .size();
    }

    /** Waits until the last pushed list has just these instances. */
    public void await(String service, String... instances) {
        List<String> expected = Stream.of(instances).sorted().toList();
        try {
            Await.until(service + " lists " + expected, SOON, () -> {
                List<List<String>> pushed = lists(service);
                return !pushed.isEmpty() && pushed.get(pushed.size() - 1).equals(expected);
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ", pushed: " + lists(service), e);
        }
    }

    /** Returns the lists that were pushed since the subscription, or since {@link #forget}. */
    public List<List<String>> lists(String service) {
        return List.copyOf(lists.getOrDefault(service, List.of()));
    }

    /** Returns the services of which a list was pushed. */
    public List<String> pushedServices() {
        return List.copyOf(lists.keySet());
    }

    /** Forgets the lists that were pushed so far. */
    public void forget() {
        lists.clear();
    }

    @Override
    public void close() {
        connection.close();
    }

    private ObjectNode request(String service) {
        return Node.JSON
                .createObjectNode()
                .put("namespace", namespace)
                .put("groupName", group)
                .put("serviceName", service);
    }

    private Message send(String type, ObjectNode request) {
        Message response =
                connection.request(type, request.toString(), token.isEmpty() ? Map.of() : Map.of("accessToken", token));
        if (response.resultCode() != 200) {
            throw new AssertionError(type + " was refused: " + response);
        }
        return response;
    }

    private void keep(Message push) {
        if (push.type().equals("NotifySubscriberRequest")) {
            lists.computeIfAbsent(push.serviceInfo().required("name").asString(), name -> new CopyOnWriteArrayList<>())
                    .add(push.hosts().stream()
                            .map(Application::describe)
                            .sorted()
                            .toList());
        }
    }

    private static String describe(JsonNode host) {
        double weight = host.required("weight").asDouble();
        return (host.path("instanceId").asString("").startsWith("mirror:") ? "copy of " : "")
                + host.required("ip").asString()
                + (host.required("healthy").asBoolean() ? "" : ", unhealthy")
                + (weight == 1 ? "" : ", weight " + weight);
    }
}

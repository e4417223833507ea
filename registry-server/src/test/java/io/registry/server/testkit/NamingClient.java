package io.registry.server.testkit;

import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.databind.json.JsonMapper;

/**
 * A naming client on a registered connection: the requests that SDKs send, with every property that they send, for one
 * namespace and group.
 */
public final class NamingClient implements AutoCloseable {

    public static final String NAMESPACE = "public";
    public static final String GROUP = "G1";

    private static final JsonMapper JSON = new JsonMapper();
    private static final Map<String, String> HEADERS = Map.of("app", "unknown");

    private final SdkConnection connection;
    private final String namespace;
    private final String group;

    public NamingClient(SdkConnection connection, String namespace, String group) {
        this.connection = connection;
        this.namespace = namespace;
        this.group = group;
    }

    /** Registers a new connection. */
    public static NamingClient on(int port) {
        return new NamingClient(SdkConnection.register(port), NAMESPACE, GROUP);
    }

    /** Returns the same connection with another group. */
    public NamingClient group(String other) {
        return new NamingClient(connection, namespace, other);
    }

    /** Returns the same connection with another namespace. */
    public NamingClient namespace(String other) {
        return new NamingClient(connection, other, group);
    }

    public SdkConnection connection() {
        return connection;
    }

    /** Makes an instance as the SDK sends it. */
    public static Map<String, Object> instance(String ip, int port, Object... more) {
        Map<String, Object> instance = new LinkedHashMap<>();
        instance.put("ip", ip);
        instance.put("port", port);
        instance.put("weight", 1.0);
        instance.put("healthy", true);
        instance.put("enabled", true);
        instance.put("ephemeral", true);
        instance.put("metadata", Map.of());
        instance.put("instanceHeartBeatInterval", 5000);
        instance.put("instanceHeartBeatTimeOut", 15000);
        instance.put("ipDeleteTimeout", 30000);
        instance.put("instanceIdGenerator", "simple");
        for (int i = 0; i < more.length; i += 2) {
            instance.put((String) more[i], more[i + 1]);
        }
        return instance;
    }

    public Message register(String service, Map<String, Object> instance) {
        return send("InstanceRequest", service, "type", "registerInstance", "instance", instance);
    }

    public Message register(String service, String ip, int port) {
        return register(service, instance(ip, port));
    }

    public Message deregister(String service, String ip, int port) {
        return send("InstanceRequest", service, "type", "deregisterInstance", "instance", instance(ip, port));
    }

    public Message batch(String service, List<Map<String, Object>> instances) {
        return send("BatchInstanceRequest", service, "type", "batchRegisterInstance", "instances", instances);
    }

    public Message persistent(String type, String service, String ip, int port) {
        Map<String, Object> instance = instance(ip, port, "ephemeral", false);
        return send("PersistentInstanceRequest", service, "type", type, "instance", instance);
    }

    public Message query(String service) {
        return query(service, "", false);
    }

    public Message query(String service, String clusters, boolean healthyOnly) {
        return send("ServiceQueryRequest", service, "cluster", clusters, "healthyOnly", healthyOnly, "udpPort", 0);
    }

    public Message subscribe(String service) {
        return subscribe(service, "");
    }

    public Message subscribe(String service, String clusters) {
        return send("SubscribeServiceRequest", service, "subscribe", true, "clusters", clusters);
    }

    public Message unsubscribe(String service, String clusters) {
        return send("SubscribeServiceRequest", service, "subscribe", false, "clusters", clusters);
    }

    public Message list(int pageNo, int pageSize) {
        return send("ServiceListRequest", "", "pageNo", pageNo, "pageSize", pageSize);
    }

    public Message fuzzyWatch(String pattern, String watchType, boolean initializing, List<String> known) {
        return connection.request(
                "NamingFuzzyWatchRequest",
                json(
                        "namespace",
                        namespace,
                        "groupKeyPattern",
                        pattern,
                        "receivedGroupKeys",
                        known,
                        "watchType",
                        watchType,
                        "initializing",
                        initializing),
                HEADERS);
    }

    /** Sends a naming request with further properties, given as names and values in turn. */
    public Message send(String type, String service, Object... more) {
        return connection.request(type, body(service, more), HEADERS);
    }

    /** Makes the body of a naming request. */
    public String body(String service, Object... more) {
        Object[] all = new Object[6 + more.length];
        Object[] common = {"namespace", namespace, "serviceName", service, "groupName", group};
        System.arraycopy(common, 0, all, 0, 6);
        System.arraycopy(more, 0, all, 6, more.length);
        return json(all);
    }

    /** Waits for a push of a service that fits, skipping others. */
    public Message awaitNotify(String service, Predicate<Message> fits) {
        return connection.pushes().await("of " + service, push -> isOf(push, service) && fits.test(push));
    }

    /** Waits for a push that holds just these addresses. */
    public Message awaitNotify(String service, String... addresses) {
        List<String> expected = Arrays.stream(addresses).sorted().toList();
        return connection
                .pushes()
                .await(
                        service + " with " + expected,
                        push -> isOf(push, service) && push.addresses().equals(expected));
    }

    /** Fails where a push of a service comes within the time. */
    public void expectNoNotify(String service, Duration within) {
        Message push = connection.pushes().poll(within, p -> isOf(p, service));
        if (push != null) {
            throw new AssertionError("a push that nobody wants: " + push);
        }
    }

    public Pushes pushes() {
        return connection.pushes();
    }

    @Override
    public void close() {
        connection.close();
    }

    private static boolean isOf(Message push, String service) {
        return push.type().equals("NotifySubscriberRequest")
                && push.serviceInfo().required("name").asString().equals(service);
    }

    private static String json(Object... properties) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("headers", Map.of());
        for (int i = 0; i < properties.length; i += 2) {
            body.put((String) properties[i], properties[i + 1]);
        }
        body.put("module", "naming");
        return JSON.writeValueAsString(body);
    }
}

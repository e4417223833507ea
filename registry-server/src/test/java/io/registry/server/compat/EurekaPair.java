package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.eureka.DeltaFollower;
import io.registry.server.http.RecordJson;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends each call to Eureka's server and to ours, and fails where they differ. A failure lists the calls so far. */
final class EurekaPair {

    private static final Duration SOON = Duration.ofSeconds(30);

    /** The times of a server, an action outside a delta, and how Jackson writes empty metadata. */
    private static final Pattern NOT_COMPARED = Pattern.compile(
            "/(registration|lastRenewal|eviction|serviceUp|lastUpdated)Timestamp=|/actionType=|^/metadata/@class=");

    private final String eureka;
    private final String ours;
    private final List<String> calls = new ArrayList<>();
    private final Set<String> applications = new TreeSet<>();
    private final Set<String> vipQueries = new TreeSet<>();
    private final DeltaFollower eurekasClient = new DeltaFollower();
    private final DeltaFollower ourClient = new DeltaFollower();

    /** Takes the URLs that end in front of {@code /apps}. Both registries must be empty. */
    EurekaPair(String eureka, String ours) {
        this.eureka = eureka;
        this.ours = ours;
    }

    /** Returns the common status. */
    int register(ObjectNode instance) {
        String application = instance.get("app").asString();
        applications.add(application.toUpperCase(Locale.ROOT));
        Stream.of(instance.get("vipAddress").asString().split(",", -1)).forEach(vip -> vipQueries.add("/vips/" + vip));
        vipQueries.add("/svips/" + instance.get("secureVipAddress").asString());
        return call("POST", "/apps/" + application, "application/json", "{\"instance\":" + instance + "}");
    }

    int call(String method, String path) {
        return call(method, path, "application/json", "");
    }

    int call(String method, String path, String type, String body) {
        calls.add(method + " " + path + " " + body);
        int expected = send(method, eureka + path, type, body).statusCode();
        assertThat(send(method, ours + path, type, body).statusCode())
                .as(this::history)
                .isEqualTo(expected);
        return expected;
    }

    /** Compares one instance, which both servers show without delay, and returns it; a missing node if there is none. */
    JsonNode instance(String path) {
        JsonNode expected = get(eureka + path);
        assertSame(path, lines(get(ours + path)), lines(expected));
        return expected.path("instance");
    }

    /** Compares the whole list, those of all applications and vips so far, and those of clients that follow the deltas. */
    void compareLists() {
        JsonNode all = get(eureka + "/apps");
        List<JsonNode> instances = DeltaFollower.instances(all);
        try {
            Await.until(
                    "our list, which may be a second old, is Eureka's",
                    SOON,
                    () -> lines(get(ours + "/apps")).equals(lines(all)));
        } finally {
            // This shows what differs.
            compare("/apps");
        }
        applications.forEach(each -> compare("/apps/" + each));
        vipQueries.forEach(this::compare);
        instances.forEach(each -> compare("/instances/" + each.get("instanceId").asString()));

        eurekasClient.apply(get(eureka + "/apps/delta"));
        ourClient.apply(get(ours + "/apps/delta"));
        assertSame("the clients' lists", lines(ourClient.byId()), lines(eurekasClient.byId()));
        assertSame("our client's list", lines(ourClient.byId()), lines(instances));
        // Node's client goes wrong with Eureka's deltas where instances share an address.
        assertThat(ourClient.byAddress()).as(this::history).isEqualTo(DeltaFollower.addressesOf(instances));
    }

    /** Leaves both registries empty. */
    void cancelAll() {
        for (JsonNode each : DeltaFollower.instances(get(eureka + "/apps"))) {
            call(
                    "DELETE",
                    "/apps/" + each.get("app").asString() + "/"
                            + each.get("instanceId").asString());
        }
    }

    private void compare(String path) {
        assertSame(path, lines(get(ours + path)), lines(get(eureka + path)));
    }

    private void assertSame(String what, List<String> here, List<String> there) {
        assertThat(here)
                .withFailMessage(() -> "%s differ%nonly here: %s%nonly with Eureka: %s%n%s"
                        .formatted(what, without(here, there), without(there, here), history()))
                .isEqualTo(there);
    }

    private static List<String> without(List<String> lines, List<String> others) {
        List<String> rest = new ArrayList<>(lines);
        others.forEach(rest::remove);
        return rest;
    }

    private String history() {
        return "after\n" + String.join("\n", calls);
    }

    private static List<String> lines(JsonNode answer) {
        List<String> lines = new ArrayList<>(lines(DeltaFollower.instances(answer)));
        lines.add("hash=" + answer.at("/applications/apps__hashcode") + " status=" + answer.path("status"));
        return lines;
    }

    private static List<String> lines(List<JsonNode> instances) {
        return instances.stream()
                .flatMap(instance -> fields("", instance)
                        .filter(NOT_COMPARED.asPredicate().negate())
                        .map(field -> instance.get("app").asString() + " "
                                + instance.path("instanceId").asString("") + " " + field))
                .sorted()
                .toList();
    }

    private static Stream<String> fields(String path, JsonNode node) {
        return node.isObject()
                ? node.properties().stream().flatMap(each -> fields(path + "/" + each.getKey(), each.getValue()))
                : Stream.of(path + "=" + node);
    }

    /** Returns the body, or an object with the status of an error. */
    private JsonNode get(String url) {
        Response response = send("GET", url, "application/json", "");
        return response.statusCode() == 200
                ? RecordJson.MAPPER.readTree(response.body())
                : RecordJson.MAPPER.createObjectNode().put("status", response.statusCode());
    }

    private Response send(String method, String url, String type, String body) {
        return Http.at(url)
                .header("Accept", "application/json")
                .body(type, body)
                .timeout(SOON)
                .exchange(method, "");
    }
}

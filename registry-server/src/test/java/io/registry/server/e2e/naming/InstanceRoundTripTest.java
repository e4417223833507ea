package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.check.Names;
import io.registry.api.model.ServiceKey;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.RandomText;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.testing.Soak;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Instances that are registered with all kinds of texts, by every protocol: what is accepted comes back as it was in
 * every list, and what is refused changes nothing and names the error. A failure names the seed;
 * {@code -Dtests.texts.seed=} runs from that seed, {@code -Dtests.texts.seeds=} sets how many the long form takes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("protocols")
@Tag("slow")
class InstanceRoundTripTest {

    /** Short enough that no instance misses its heartbeats before the end. */
    private static final int ROUNDS_PER_SEED = 25;

    private static final List<String> NUMBERS = List.of(
            "1",
            "1.0",
            "01",
            "1e2",
            "2.50",
            "1E-3",
            "-0",
            "0",
            "0.1",
            " 3 ",
            "+4",
            "10000",
            "0.1000000000000000055511151231257827",
            "10000.001",
            "10001",
            "-1",
            "NaN",
            "Infinity",
            "-Infinity",
            "1e999",
            "1,5",
            "0x10",
            "1_0",
            "\u0661",
            "\u00bd",
            "heavy",
            "{}");

    private static final List<String> TRUTHS = List.of(
            "true", "TRUE", "True", "1", "yes", "on", "Y", "false", "FALSE", "0", "no", "off", " true ", "2", "ja",
            "null", "-1", "\u0130");

    private static final List<String> PORTS =
            List.of("0", "65535", "0080", "65536", "-1", "80.5", "99999999999", "http", "80,81");

    private static final List<String> ADDRESSES = List.of(
            "::1",
            "[::1]",
            "2001:db8::7",
            "fe80::1%eth0",
            "::ffff:10.0.0.1",
            "a.b-c.example",
            "HOST",
            "1.2.3",
            "10.0.0.1:80",
            "a_b",
            "http://a",
            "10.0.0.1/8",
            "[::1",
            "10.0.0.1 ",
            "\u5730\u5740",
            "a..b");

    /** What persistent instances are given: the server connects to them, which must never lead out of this machine. */
    private static final List<String> LOCAL_ADDRESSES = List.of(
            "127.4.0.1", "127.4.0.1:80", "http://127.4.0.1", "127.4.0.1/8", "127.4.0.1,127.4.0.2", "127.4.0.1 ");

    /** Refusals of the protocol, to which clients and scripts hold: they say the parameter and the rule only. */
    private static final Pattern OF_THE_PROTOCOL = Pattern.compile(
            ".*Param '[\\w/]+' is (required|illegal).*|.*The weights range from.*"
                    + "|.*Required parameter '\\w+' type \\w+ is not present.*",
            Pattern.DOTALL);

    private static final JsonMapper JSON = new JsonMapper();

    private final TestServer server = TestServer.start("--registry.health-check.networks=127.0.0.0/8");
    private final Http http = server.http();

    @AfterAll
    void stop() {
        server.close();
    }

    /** What all lists show of an instance. */
    private record Shown(
            String ip,
            int port,
            double weight,
            boolean enabled,
            boolean healthy,
            boolean ephemeral,
            String cluster,
            Map<String, String> metadata) {}

    @Test
    void randomTextsRoundTripOrAreRejectedWithoutEffect() {
        run(Long.getLong("tests.texts.seed", 1), 6);
    }

    @Test
    @Tag("long")
    void randomTextsRoundTripOrAreRejectedForMoreSeeds() {
        run(Long.getLong("tests.texts.seed", 1_000), Soak.count("tests.texts.seeds", 60, 500));
    }

    @Test
    void aValueOfControlCharactersIsNotTakenForTheDefault() {
        String service = Unique.name("control");
        for (String path : List.of("/v1/ns/instance", "/v2/ns/instance", "/v3/admin/ns/instance")) {
            for (String name : List.of(
                    "namespaceId", "groupName", "clusterName", "cluster", "port", "weight", "enabled", "metadata")) {
                Response answer = http.post(path, name, " \0", "serviceName", service, "ip", "127.3.0.1", "port", 1);

                assertThat(answer.statusCode()).as("%s %s", path, name).isEqualTo(400);
                assertThat(answer.body())
                        .as(path)
                        .contains(
                                name.startsWith("cluster") ? "'cluster' is illegal" : name.replaceAll("Name$|Id$", ""));
            }
        }
        assertThat(http.get("/v1/ns/instance/list", "serviceName", service).ok())
                .doesNotContain("127.3.0.1");
    }

    /** Half a character can be sent by an escape of JSON, in every parameter that holds some. */
    @Test
    void theSettingsOfAServiceComeBackToo() {
        Random random = new Random(Long.getLong("tests.texts.seed", 1));
        List<String> paths = List.of("/v1/ns/service", "/v2/ns/service", "/v3/admin/ns/service");
        for (int round = 0; round < 30; round++) {
            String path = paths.get(round % 3);
            String service = Unique.name("said");
            Map<String, String> metadata = Map.of(RandomText.any(random), RandomText.any(random));
            String expression = "CONSUMER.label." + RandomText.any(random);
            boolean text = Stream.of(metadata.toString(), expression).allMatch(Names::isText);

            Response answer = http.post(
                    path,
                    "serviceName",
                    service,
                    "metadata",
                    Protocols.ascii(JSON.writeValueAsString(metadata)),
                    "selector",
                    Protocols.ascii(JSON.writeValueAsString(Map.of("type", "label", "expression", expression))));

            String what = path + " " + Protocols.ascii(metadata + " " + expression) + ": " + answer.body();
            assertThat(answer.statusCode()).as(what).isEqualTo(text ? 200 : 400);
            for (String other : paths) {
                Response shown = http.get(other, "serviceName", service);
                assertThat(shown.statusCode() == 200)
                        .as("%s in %s", what, other)
                        .isEqualTo(text);
                if (text) {
                    JsonNode json = JSON.readTree(shown.body());
                    JsonNode data = other.startsWith("/v1") ? json : json.required("data");
                    assertThat(data.required("metadata")).as(what).isEqualTo(JSON.valueToTree(metadata));
                    assertThat(data.required("selector").required("expression").asString())
                            .as(what)
                            .isEqualTo(expression);
                }
            }
        }
    }

    private void run(long first, int seeds) {
        for (long seed = first; seed < first + seeds; seed++) {
            Random random = new Random(seed);
            try (Protocols protocols = new Protocols(server, random);
                    NamingClient observer = NamingClient.on(server.port())) {
                new Episode(random, protocols, observer, seed % 4 == 0).run();
            } catch (AssertionError e) {
                throw new AssertionError("-Dtests.texts.seed=" + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** Registrations of one service by every way in, with one or two texts of each round's own. */
    private final class Episode {

        private static final String ANCHOR = "127.3.0.200";

        private final Random random;
        private final Map<String, Protocols.Protocol> protocols;
        private final NamingClient observer;
        private final boolean persistent;
        private final ServiceKey own = new ServiceKey("public", "DEFAULT_GROUP", Unique.name("texts") + "-");

        /** What has to be there, by what the next registration would replace. */
        private final Map<ServiceKey, Map<String, Shown>> expected = new LinkedHashMap<>();

        private Map<String, String> metadata = Map.of();

        Episode(Random random, Protocols protocols, NamingClient observer, boolean persistent) {
            this.random = random;
            this.protocols = persistent ? protocols.persistent() : protocols.ephemeral();
            this.observer = observer;
            this.persistent = persistent;
        }

        void run() {
            NamingClient subscriber = observer.group(own.group());
            subscriber.subscribe(own.name());
            // One that is healthy and enabled: where none were, all would be shown as healthy.
            http.post("/v1/ns/instance", "serviceName", own.name(), "ip", ANCHOR, "port", 9, "ephemeral", !persistent)
                    .ok();
            expected.put(
                    own,
                    new TreeMap<>(
                            Map.of(ANCHOR, new Shown(ANCHOR, 9, 1, true, true, !persistent, "DEFAULT", Map.of()))));

            for (int round = 0; round < ROUNDS_PER_SEED; round++) {
                round();
            }

            subscriber.awaitNotify(own.name(), push -> shown(push.hosts()).equals(there(own, false)));
            assertThat(services())
                    .isEqualTo(expected.keySet().stream()
                            .filter(key -> key.namespace().equals("public"))
                            .map(ServiceKey::groupedName)
                            .collect(Collectors.toCollection(TreeSet::new)));
            if (persistent) {
                expected.forEach((key, hosts) -> hosts.values().forEach(host -> remove(key, host)));
            }
        }

        private void round() {
            Map<String, String> changed = changes();
            Map<String, Boolean> taken = new TreeMap<>();
            ServiceKey key = own;
            int number = 0;
            for (Map.Entry<String, Protocols.Protocol> protocol : protocols.entrySet()) {
                number++;
                if (!takes(protocol.getKey(), changed)) {
                    continue;
                }
                Map<String, String> written = new TreeMap<>(Map.of(
                        "serviceName",
                        own.name(),
                        "ip",
                        "127.3.0." + number,
                        "port",
                        Integer.toString(7_000 + number)));
                written.putAll(changed);
                key = new ServiceKey(
                        said(written, "namespaceId", "public"),
                        said(written, "groupName", "DEFAULT_GROUP"),
                        said(written, "serviceName", ""));
                String refusal = protocol.getValue().register(written);
                taken.put(protocol.getKey(), refusal == null);
                String what = protocol.getKey() + " " + Protocols.ascii(written.toString());
                if (refusal == null) {
                    register(what, protocol.getKey(), key, written);
                } else {
                    checkReason(what, refusal, changed);
                }
            }
            String what = Protocols.ascii(changed + " " + taken);
            assertThat(taken.values()).as(what).containsOnly(taken.containsValue(true));
            checkLists(what, key);
        }

        private void register(String what, String protocol, ServiceKey key, Map<String, String> written) {
            Shown shown;
            try {
                BigDecimal weight = new BigDecimal(said(written, "weight", "1"));
                shown = new Shown(
                        said(written, "ip", ""),
                        Integer.parseInt(said(written, "port", "")),
                        weight.doubleValue(),
                        truth(said(written, "enabled", "true")),
                        truth(said(written, "healthy", "true")) || persistent,
                        !persistent,
                        said(written, "clusterName", "DEFAULT"),
                        written.containsKey("metadata") ? metadata : Map.of());
            } catch (IllegalArgumentException e) {
                throw new AssertionError("accepted, though it is none: " + what, e);
            }
            Map<String, Shown> hosts = expected.computeIfAbsent(key, unknown -> new TreeMap<>());
            if (protocol.endsWith("beat")) {
                // For a registered instance it only signals liveness.
                hosts.putIfAbsent(shown.ip() + " " + shown.port(), shown);
            } else if (protocol.endsWith("InstanceRequest") && !persistent) {
                hosts.put(protocol, shown);
            } else {
                hosts.put(shown.ip() + " " + shown.port(), shown);
            }
        }

        private static boolean takes(String protocol, Map<String, String> changed) {
            boolean form = protocol.startsWith("/") && !protocol.endsWith("beat");
            boolean pairs = changed.getOrDefault("metadata", "{").startsWith("k");
            return form
                    || !pairs
                            && !(protocol.endsWith("beat")
                                    && (changed.containsKey("enabled") || changed.containsKey("healthy")));
        }

        private Map<String, String> changes() {
            Map<String, String> changed = new TreeMap<>();
            for (int i = 1 + random.nextInt(2); i > 0; i--) {
                switch (random.nextInt(12)) {
                    case 0 ->
                        changed.put("serviceName", random.nextInt(9) == 0 ? "" : own.name() + RandomText.any(random));
                    case 1 -> changed.put("groupName", RandomText.any(random));
                    case 2 -> changed.put("namespaceId", RandomText.any(random));
                    case 3 -> changed.put("clusterName", RandomText.any(random));
                    case 4 -> changed.put("ip", address());
                    case 5 -> changed.put("port", oneOf(PORTS));
                    case 6 -> changed.put("enabled", oneOf(TRUTHS));
                    case 7 -> changed.put("healthy", oneOf(TRUTHS));
                    case 8, 9 -> changed.put("weight", oneOf(NUMBERS));
                    default -> changed.put("metadata", random.nextInt(4) == 0 ? pairs() : object());
                }
            }
            if (changed.containsKey("ip")) {
                changed.remove("port");
            }
            return changed;
        }

        private String address() {
            if (persistent) {
                return oneOf(LOCAL_ADDRESSES);
            }
            return random.nextBoolean() ? oneOf(ADDRESSES) : RandomText.any(random);
        }

        private String object() {
            metadata = new LinkedHashMap<>();
            for (int i = random.nextInt(5); i > 0; i--) {
                metadata.put(RandomText.any(random), RandomText.any(random));
            }
            String text = JSON.writeValueAsString(metadata);
            return random.nextBoolean() || !Names.isText(text) ? Protocols.ascii(text) : text;
        }

        /** Blanks around a value of a form are none of it, so there are none. */
        private String pairs() {
            metadata = new LinkedHashMap<>();
            for (int i = 1 + random.nextInt(3); i > 0; i--) {
                metadata.put(
                        "k" + i + RandomText.any(random).replaceAll("[,=]", ""),
                        RandomText.any(random).replaceAll("[,=]", "") + "v");
            }
            return metadata.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + entry.getValue())
                    .collect(Collectors.joining(","));
        }

        private String oneOf(List<String> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        /** Returns what has to be there, in order; consumers are not shown what is disabled. */
        private List<Shown> there(ServiceKey key, boolean disabledToo) {
            return sorted(expected.getOrDefault(key, Map.of()).values().stream()
                    .filter(host -> disabledToo || host.enabled())
                    .toList());
        }

        private void checkLists(String what, ServiceKey key) {
            Message query =
                    observer.namespace(key.namespace()).group(key.group()).query(key.name());
            if (query.resultCode() != 200) {
                assertThat(expected).as(what).doesNotContainKey(key);
                return;
            }
            assertThat(shown(query.hosts())).as("gRPC after %s", what).isEqualTo(there(key, false));
            for (String path : List.of(
                    "/v1/ns/instance/list",
                    "/v2/ns/instance/list",
                    "/v3/client/ns/instance/list",
                    "/v3/admin/ns/instance/list",
                    "/v3/console/ns/instance/list")) {
                Response answer = http.get(
                        path,
                        "namespaceId",
                        key.namespace(),
                        "groupName",
                        key.group(),
                        "serviceName",
                        key.name(),
                        "pageSize",
                        500);
                List<JsonNode> hosts = new ArrayList<>();
                JsonNode json = JSON.readTree(answer.body());
                JsonNode data = json.path("data").isMissingNode() ? json : json.path("data");
                (data.isArray() ? data : data.path(data.has("hosts") ? "hosts" : "pageItems")).forEach(hosts::add);
                assertThat(shown(hosts))
                        .as("%s after %s", path, what)
                        .isEqualTo(there(key, path.contains("admin") || path.contains("console")));
            }
        }

        private Set<String> services() {
            Set<String> names = new TreeSet<>();
            http.get("/v1/ns/catalog/services", "pageNo", 1, "pageSize", 500, "serviceNameParam", own.name())
                    .expect(200)
                    .json()
                    .required("serviceList")
                    .forEach(service -> names.add(service.required("groupName").asString() + "@@"
                            + service.required("name").asString()));
            return names;
        }

        private List<Shown> shown(List<JsonNode> hosts) {
            return sorted(hosts.stream().map(this::shown).toList());
        }

        private Shown shown(JsonNode host) {
            Map<String, String> attached = new LinkedHashMap<>();
            host.required("metadata")
                    .properties()
                    .forEach(entry ->
                            attached.put(entry.getKey(), entry.getValue().asString()));
            return new Shown(
                    host.required("ip").asString(),
                    host.required("port").asInt(),
                    // There is no other zero.
                    host.required("weight").asDouble() + 0.0,
                    host.required("enabled").asBoolean(),
                    // The health of persistent ones is found out.
                    persistent || host.required("healthy").asBoolean(),
                    host.required("ephemeral").asBoolean(),
                    host.required("clusterName").asString(),
                    attached);
        }

        private void remove(ServiceKey key, Shown host) {
            http.delete(
                            "/v1/ns/instance",
                            "namespaceId",
                            key.namespace(),
                            "groupName",
                            key.group(),
                            "serviceName",
                            key.name(),
                            "ip",
                            host.ip(),
                            "port",
                            host.port())
                    .ok();
        }
    }

    private static List<Shown> sorted(List<Shown> hosts) {
        return hosts.stream().sorted(Comparator.comparing(Shown::toString)).toList();
    }

    private static String said(Map<String, String> written, String name, String otherwise) {
        String value = written.getOrDefault(name, "");
        if (value.isBlank()) {
            return otherwise;
        }
        // Trimming also removes control characters, and what is left of a name of those would mean the default.
        return value.trim().isBlank() ? value : value.trim();
    }

    private static boolean truth(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "true", "1", "yes", "on", "y" -> true;
            case "false", "0", "no", "off" -> false;
            default -> throw new IllegalArgumentException(word);
        };
    }

    /** A refusal names a parameter of those that are not as usual, and its value where the protocol has no text of its own. */
    private static void checkReason(String what, String refusal, Map<String, String> changed) {
        if (OF_THE_PROTOCOL.matcher(refusal).matches()) {
            return;
        }
        boolean says = changed.entrySet().stream().anyMatch(entry -> {
            String value =
                    entry.getValue().substring(0, Math.min(20, entry.getValue().length()));
            // A group may stand before the name of the service.
            return (refusal.contains(entry.getKey()) || refusal.contains("serviceName"))
                    // What is no text is shown as it was sent, or where it stands in the JSON.
                    && (refusal.contains(value) || refusal.contains("UTF-8") || refusal.contains("surrogate"));
        });
        assertThat(says).as("%s: %s", what, refusal).isTrue();
    }
}

package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.config.ConfigOperator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Released clients and a Spring Cloud Alibaba application go through release, widening, stop and promotion on three
 * members. After each step, each of them has had exactly the callbacks that were due to it.
 */
@Tag("configuration")
@Tag("long")
class GrayClientsIT {

    private static final Duration SETTLED = Duration.ofSeconds(90);
    private static final String DATA_ID = "greeter.properties";
    private static final String GROUP = "DEFAULT_GROUP";
    private static final String ENTRY = "/v3/admin/cs/config";
    private static final String GRAY = ENTRY + "/gray";
    private static final String QUERY = "ConfigQueryRequest";
    private static final String LISTEN = "ConfigBatchListenRequest";

    /** A program that listens to the entry, with the texts that its callbacks must have had. */
    private record Client(String name, DrivenProcess process, List<String> due) {
        List<String> heard() {
            return process.events(DATA_ID).stream().map(words -> words.get(0)).toList();
        }
    }

    private final TestCluster cluster = TestCluster.fork(3);
    private final List<Client> clients = new ArrayList<>();
    private String plain = "greeting=first";

    @AfterEach
    void close() {
        clients.forEach(client -> client.process().close());
        cluster.close();
    }

    @Test
    void eachClientHearsExactlyItsOwnChanges() {
        write("POST", ENTRY, "content", plain);
        // Over HTTP it has the address of its connection, and no label.
        Client polling = listener(ClientVersion.V1_4, Map.of());
        // 2.3.2 misspells the name of this variable.
        Client byEnvironment = listener(
                ClientVersion.V2_5,
                Map.of("JDK_JAVA_OPTIONS", declaring("127.0.2.1"), "nacos_app_conn_labels", "from=environment"));
        Client byProperty = listener(
                ClientVersion.V2_3,
                Map.of("JDK_JAVA_OPTIONS", declaring("127.0.2.2")),
                "nacos.app.conn.labels=from=property,team=shop");
        Client bySystemProperty = listener(
                ClientVersion.V3_1,
                Map.of("JDK_JAVA_OPTIONS", declaring("127.0.1.1") + " -Dnacos.app.conn.labels=from=system"));
        Client spring = springApplication("127.0.1.2");
        settle();

        List<Client> wide = List.of(polling, bySystemProperty, spring);
        releaseWidenAndStop(
                "greeting=second",
                "addresses",
                "127.0.0.1,127.0.1.1",
                List.of(polling, bySystemProperty),
                "127.0.0.0/23",
                wide);
        promoteWhile("greeting=second", wide, (leader, promotion) -> {
            promotion.run();
            Await.until(
                    "the leader has promoted", SETTLED, () -> read(leader, GRAY).isEmpty());
        });

        wide = List.of(byProperty, byEnvironment, bySystemProperty);
        releaseWidenAndStop(
                "greeting=third",
                "labels",
                "from=property,system && team=shop",
                List.of(byProperty),
                "from=property,system,environment",
                wide);
        // Each client loses its member, and must bring its labels to one that has restarted.
        for (TestServer member : cluster.nodes()) {
            member.kill();
            cluster.heal();
            settle();
        }
        promoteWhile("greeting=third", wide, (leader, promotion) -> {
            leader.pause();
            promotion.run();
        });

        // A callback that is not due would come before this one.
        step("greeting=last", clients, "POST", ENTRY, "content", "greeting=last");
    }

    /** Leaves the release in force again, with the wide rule. */
    private void releaseWidenAndStop(
            String text, String kind, String narrowRule, List<Client> narrow, String wideRule, List<Client> wide) {
        step(text, narrow, "PUT", GRAY, "grayName", "some", "content", text, kind, narrowRule);
        step(text, without(wide, narrow), "PUT", GRAY, "grayName", "some", kind, wideRule);
        // No client is retrying, so no refresh is forced. BadChangesIT has the stop that heals.
        step(plain, wide, "DELETE", GRAY, "grayName", "some", "heal", "retrying");
        step(text, wide, "PUT", GRAY, "grayName", "some", "content", text, kind, wideRule);
    }

    /** A client that loops makes hundreds of requests a second. A polling one would never be listed as current. */
    private void step(String text, List<Client> reached, String method, String path, Object... parameters) {
        long queries = requests(QUERY);
        long listens = requests(LISTEN);

        write(method, path, parameters);
        reached.forEach(client -> client.due().add(text));
        settle();

        queries = requests(QUERY) - queries;
        listens = requests(LISTEN) - listens;
        System.out.printf("%s %s: reached=%d queries=%d listens=%d%n", method, path, reached.size(), queries, listens);
        assertThat(queries).as("queries; Spring repeats that of its client").isLessThanOrEqualTo(reached.size() + 1L);
        assertThat(listens).as("listen requests").isLessThanOrEqualTo(2L * reached.size() + clients.size());
    }

    /** Kills the leader after {@code beginning} has sent the promotion to a follower, and repeats the call. */
    private void promoteWhile(String text, List<Client> inside, BiConsumer<TestServer, Runnable> beginning) {
        TestServer leader = cluster.leader();
        TestServer follower = without(cluster.nodes(), List.of(leader)).get(0);
        String path = GRAY + "/promote?dataId=" + DATA_ID + "&groupName="
                + GROUP + "&grayName=some&casMd5=" + ConfigOperator.md5(plain) + "&grayMd5="
                + ConfigOperator.md5(text);
        Supplier<CompletableFuture<Response>> promotion = () -> follower.http().start("POST", path);
        List<CompletableFuture<Response>> sent = new ArrayList<>();

        beginning.accept(leader, () -> sent.add(promotion.get()));
        leader.kill();

        // The leader can die after it has promoted and before it has told the follower.
        assertThat(sent.get(0).join())
                .satisfiesAnyOf(answer -> assertThat(answer.statusCode()).isIn(200, 503), answer -> {
                    assertThat(answer.statusCode()).isEqualTo(500);
                    assertThat(answer.body()).contains("may still be committed");
                });
        Await.until("promoted", SETTLED, () -> promotion.get().join().statusCode() == 200);
        plain = text;
        without(clients, inside).forEach(client -> client.due().add(text));
        cluster.heal();
        settle();
        for (TestServer member : cluster.nodes()) {
            assertThat(read(member, GRAY, "consistent", true)).isEmpty();
            assertThat(read(member, ENTRY).path("content").asString()).isEqualTo(text);
        }
    }

    /** Waits until every client has had its callbacks, and listens again with the text that is due to it. */
    private void settle() {
        for (Client client : clients) {
            Await.until(
                    client.name() + " hears " + client.due(),
                    SETTLED,
                    () -> client.heard().size() >= client.due().size());
        }
        Await.until("all listeners are current", SETTLED, () -> {
            JsonNode report = read(cluster.node(0), ENTRY + "/listeners");
            return report.at("/listeners/totalCount").asInt() == clients.size()
                    && report.path("behind").asInt() == 0;
        });
        clients.forEach(client -> assertThat(client.heard()).as(client.name()).isEqualTo(client.due()));
    }

    private Client listener(ClientVersion version, Map<String, String> environment, String... properties) {
        DrivenProcess process = NacosClient.startConfig(version, environment, cluster.addresses(), properties);
        Client client = keep(version.name(), process);
        process.call("listen", DATA_ID, GROUP);
        client.due().add(plain);
        return client;
    }

    private Client springApplication(String address) {
        DrivenProcess process = new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0")
                .compile("spring", "com.alibaba.cloud:spring-cloud-starter-alibaba-nacos-config")
                .start(
                        Map.of("JDK_JAVA_OPTIONS", declaring(address)),
                        "provider.Provider",
                        "--spring.application.name=greeter",
                        "--spring.cloud.nacos.server-addr=" + cluster.addresses(),
                        "--spring.config.import=nacos:" + DATA_ID,
                        "--spring.cloud.nacos.discovery.enabled=false",
                        "--spring.main.web-application-type=none");
        Client client = keep("Spring", process);
        assertThat(process.call("greeting")).containsExactly("first");
        return client;
    }

    private Client keep(String name, DrivenProcess process) {
        Client client = new Client(name, process, new ArrayList<>());
        clients.add(client);
        return client;
    }

    /** The address is only compared; nothing is sent to it. */
    private static String declaring(String address) {
        return "-Dcom.alibaba.nacos.client.local.ip=" + address;
    }

    private long requests(String type) {
        String series = "registry_grpc_requests_total{type=\"" + type + "\"}";
        return cluster.nodes().stream()
                .mapToLong(member -> (long) Metrics.of(member).sum(series))
                .sum();
    }

    private void write(String method, String path, Object... parameters) {
        cluster.node(1).http().exchange(method, path, ofEntry(parameters)).ok();
    }

    private static JsonNode read(TestServer member, String path, Object... parameters) {
        return json(member.http().get(path, ofEntry(parameters)).ok());
    }

    private static Object[] ofEntry(Object... parameters) {
        return Stream.concat(Stream.of("dataId", DATA_ID, "groupName", GROUP), Stream.of(parameters))
                .toArray();
    }

    private static JsonNode json(String answer) {
        return JsonMapper.shared().readTree(answer).required("data");
    }

    private static <T> List<T> without(List<T> all, List<T> some) {
        return all.stream().filter(each -> !some.contains(each)).toList();
    }
}

package io.registry.server.boot;

import static io.registry.server.testkit.RawConnections.form;
import static io.registry.server.testkit.RawConnections.get;
import static io.registry.server.testkit.RawConnections.head;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.core.event.Origin;
import io.registry.server.http.Cost;
import io.registry.server.http.Permits;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.RawConnections;
import io.registry.server.testkit.TestServer;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A caller with many HTTP calls in progress waits for itself, and nobody else does. */
@Tag("limits")
@Tag("slow")
class BusyCallerTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Origin ANONYMOUS = Origin.of(Origin.Protocol.HTTP, "127.0.0.1");
    private static final Origin ADMINISTRATOR = ANONYMOUS.as("nacos");
    private static final String API = "/v3/admin/ns";

    private static TestServer server;

    /** Where no login is required, only a token identifies a user. */
    private static Http http;

    private final List<Permits.Permit> held = new ArrayList<>();
    private RawConnections connections;

    @BeforeAll
    static void start() {
        server = TestServer.start("--registry.access.trusted-proxies=127.0.0.1");
        http = server.http().bearer(server.http().login("nacos", Administrator.PASSWORD));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void connect() {
        connections = new RawConnections(server.port());
    }

    @AfterEach
    void release() {
        held.forEach(Permits.Permit::close);
        connections.close();
    }

    @Test
    void applicationsBehindOneAddressAreAllServedAndLeaveThreadsToOthers() {
        CompletableFuture<Boolean> resume = HttpCapacityTest.blockLoop(server);
        List<Socket> writes;
        try {
            writes = IntStream.rangeClosed(1, 300)
                    .mapToObj(port ->
                            connections.open(form("/v1/ns/instance?serviceName=s&ip=127.0.0.9&port=" + port, 0)))
                    .toList();

            // Tomcat's queue is in order, so without a bound these would come after the writes.
            assertThat(head(connections.open(forwarded("/v1/ns/instance/list?serviceName=other", "127.0.0.2"))))
                    .startsWith("HTTP/1.1 200");
            http.get(API + "/ops/switches").ok();
        } finally {
            resume.complete(true);
        }

        assertThat(writes).allSatisfy(write -> assertThat(head(write)).startsWith("HTTP/1.1 200"));
    }

    @Test
    void callsOfEveryShapeGoOnAfterTheirWait() {
        http.form("content", "x".repeat(300_000))
                .post("/v1/cs/configs", "dataId", "long", "group", "g")
                .ok();
        occupy(ANONYMOUS, Cost.SMALL);
        String publish = "dataId=late&group=g&content=x";
        Socket lateBody = connections.open(form("/v1/cs/configs", publish.length()));
        Socket poll = connections.open(RawConnections.POLL.replace("absent", "late"));
        Socket bad = connections.open(get("/v1/ns/instance/list"));
        connections.open(1, get("/v1/cs/configs?dataId=long&group=g"));
        CompletableFuture<Http.Response> text =
                http.anonymous().start("GET", "/v1/cs/configs", "dataId", "long", "group", "g");
        http.get("/v1/ns/operator/metrics").ok();
        RawConnections.send(lateBody, publish);
        http.get("/v3/admin/cs/config", "dataId", "late", "groupName", "g").expect(404);
        assertThat(text).isNotDone();

        held.forEach(Permits.Permit::close);

        assertThat(head(lateBody)).startsWith("HTTP/1.1 200");
        assertThat(head(poll)).startsWith("HTTP/1.1 200");
        assertThat(head(bad)).startsWith("HTTP/1.1 400");
        assertThat(text.join().ok()).hasSize(300_000);
        Await.until("all permits are back", SOON, () -> {
            held.clear();
            occupy(ANONYMOUS, Cost.SMALL);
            held.forEach(Permits.Permit::close);
            return held.size() == 100;
        });
        assertThat(server.log()).doesNotContain(" ERROR ");
    }

    @Test
    void theScansOfAConsoleWithManyTabsAreAllServed() {
        List<CompletableFuture<Http.Response>> calls = IntStream.range(0, 20)
                .mapToObj(tab -> http.start("GET", API + "/catalog"))
                .toList();

        assertThat(calls).allSatisfy(call -> call.join().ok());
    }

    @Test
    void aDrainWorksWhileItsOwnCallerAndOthersHaveTakenAllThatTheyMay() {
        http.post("/v1/ns/instance", "serviceName", "drained", "ip", "127.1.0.7", "port", 80)
                .ok();
        for (Origin caller : List.of(ADMINISTRATOR, ANONYMOUS, ANONYMOUS.as("ann"))) {
            List.of(Cost.SMALL, Cost.SCAN, Cost.SCAN_ACROSS_MEMBERS).forEach(cost -> occupy(caller, cost));
        }
        CompletableFuture<Http.Response> scan = http.start("GET", API + "/instance/list", "serviceName", "drained");

        for (Object[] target : new Object[][] {{"ip", "127.1.0.7"}, {"network", "127.1.0.0/16"}}) {
            assertThat(http.get(API + "/drain/preview", target)
                            .data()
                            .path("instances")
                            .asInt())
                    .isEqualTo(1);
            http.put(API + "/drain", target).ok();
            Await.until(
                    "confirmed",
                    SOON,
                    () -> http.get(API + "/consumers", target[0], target[1], "verdict", true)
                            .ok()
                            .contains("\"confirmed\":true"));
            assertThat(http.get(API + "/drain/list").data().path("totalCount").asInt())
                    .isEqualTo(1);
            assertThat(http.delete(API + "/drain", target).data().asBoolean()).isTrue();
        }

        Shell shell = Shell.at(server.address());
        assertThat(shell.ok("drain 127.1.0.7 --wait")).contains("drained 127.1.0.7 (instances: 1");
        assertThat(shell.ok("undrain 127.1.0.7")).contains("ended the drain");

        assertThat(scan.join().expect(429).body()).contains("full scans of this caller in progress");
        assertThat(scan.join().header("Registry-Fault")).startsWith("caller-busy");
    }

    /** Takes all permits that a caller gets without waiting, as its slow calls would. */
    private void occupy(Origin caller, Cost cost) {
        Permits permits = server.bean(RegistryNode.class).web().capacity().permits();
        Permits.Permit next = permits.request(cost, caller, 0);
        while (next.outcome().isDone() && next.outcome().join() == null) {
            held.add(next);
            next = permits.request(cost, caller, 0);
        }
        next.close();
    }

    private static String forwarded(String path, String address) {
        return get(path).replace("Host:", "X-Forwarded-For: " + address + "\r\nHost:");
    }
}

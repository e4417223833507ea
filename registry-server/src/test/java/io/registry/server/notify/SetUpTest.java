package io.registry.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.MockReceiver.Call;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One server with a label, links and patterns, as its webhook and its operator see it. */
@Tag("protocols")
@Tag("slow")
class SetUpTest {

    private static final String ID = "0b9c3f6e-52a1-4c47-9d0e-7f3a1b2c4d5e";
    private static final String INTERFACE = "providers:com.example.Orders::";
    private static final String CONSOLE = "https://example.com/tools/nacos";
    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    void eventsSayWhereTheyBelongAndWrongPatternsAreReported() {
        try (MockReceiver hook = new MockReceiver("hook", "json");
                MockReceiver named = new MockReceiver("named", "json");
                MockReceiver typo = new MockReceiver("typo", "json")) {
            named.fail(MockReceiver.answer(500, "broken"));
            List<String> options = MockReceiver.options(hook, named, typo);
            options.addAll(List.of(
                    "--registry.notify.problem-after=1s",
                    "--registry.notify.label=staging",
                    "--registry.notify.console-address=" + CONSOLE,
                    hook.option("include", "*/*/*,pub*/*/*"),
                    named.option("include", "later/*/*,prod/*/*"),
                    typo.option("exclude", "dve/*/*")));
            try (TestServer server = TestServer.start(options.toArray(String[]::new));
                    NamingClient client = NamingClient.on(server.port())) {
                Http http = server.http();
                http.post("/v3/admin/core/namespace", "namespaceId", ID, "namespaceName", "prod")
                        .ok();
                client.register(
                        INTERFACE, NamingClient.instance("127.0.0.9", 80, "metadata", Map.of("application", "shop")));
                client.subscribe(INTERFACE);
                client.deregister(INTERFACE, "127.0.0.9", 80);

                assertPromotion(http, hook);
                assertPatterns(http);
                assertThat(hook.await("problem.started").data("application")).isEqualTo("shop");
                client.unsubscribe(INTERFACE, "");
                assertThat(hook.await("problem.ended").data("stillDown")).isEqualTo("true");

                assertThat(server.log()).contains("notifications: target=hook format=json lastMessage=none");
                assertThat(http.get("/v3/admin/core/state/summary").ok())
                        .containsPattern("\\{\"name\":\"hook\",\"format\":\"json\",\"lastMessageMillis\":\\d{13}}")
                        .doesNotContain(MockReceiver.TOKEN, MockReceiver.KEY);
            }
        }
    }

    private static void assertPromotion(Http http, MockReceiver hook) {
        Http entry = http.form("namespaceId", ID, "groupName", "G", "dataId", "app.yaml");
        entry.post("/v3/admin/cs/config", "content", "old").ok();
        entry.put("/v3/admin/cs/config/gray", "grayName", "first", "percent", 10, "content", "new")
                .ok();
        entry.post("/v3/admin/cs/config/gray/promote", "grayName", "first").ok();

        Call promoted = hook.await("config.updated");

        assertThat(hook.calls())
                .filteredOn(call -> call.type().startsWith("config."))
                .map(call -> call.type() + " " + call.data("grayName") + "/" + call.data("promoted"))
                .containsExactly(
                        "config.created /",
                        "config.created first/",
                        "config.deleted first/first",
                        "config.updated /first");
        assertThat(List.of("cluster", "label", "namespaceId", "namespace", "link"))
                .map(promoted::data)
                .containsExactly(
                        "registry",
                        "staging",
                        ID,
                        "prod",
                        CONSOLE + "/#/versions?namespaceId=" + ID + "&groupName=G&dataId=app.yaml&to=4");
    }

    private static void assertPatterns(Http http) {
        String path = "/v3/admin/core/state/problems";
        Await.until("the name is reported beside the failures of the same target", SOON, () -> {
            String problems = http.get(path).ok();
            return problems.contains("pattern-fits-name") && problems.contains("notifications-fail");
        });
        assertThat(http.get(path).ok())
                .contains(
                        "\"severity\":\"warning\",\"kind\":\"notifications\",\"subject\":\"registry.notify.named\"",
                        "write " + ID + " in place of prod.",
                        "\"severity\":\"notice\",\"kind\":\"notifications\",\"subject\":\"registry.notify.typo\"",
                        "the target typo matches nothing, because no namespace has an id that fits dve.")
                .doesNotContain("hook");
    }
}

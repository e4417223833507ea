package io.registry.server.notify;

import static io.registry.server.testkit.MockReceiver.answer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.MockReceiver.Call;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One server with a target of each format, most of whose receivers misbehave at first. */
@Tag("protocols")
@Tag("slow")
class ReceiversTest {

    private static final String PROBLEMS = "/v3/admin/core/state/problems";
    private static final String ROBOT_SECRET = "SEC-of-the-robot";
    private static final String TEXT = "password=hunter2";
    private static final String HOSTILE = "<!channel> <at user_id=\"all\"> ";

    @Test
    void failingReceiversAreReportedAndRetriedAndDelayNobody() {
        try (MockReceiver hook = new MockReceiver("hook", "json");
                MockReceiver hanging = new MockReceiver("hanging", "json");
                MockReceiver endless = new MockReceiver("endless", "json");
                MockReceiver moved = new MockReceiver("moved", "json");
                MockReceiver slack = new MockReceiver("slack", "slack");
                MockReceiver ding = new MockReceiver("ding", "dingtalk");
                MockReceiver feishu = new MockReceiver("feishu", "feishu");
                MockReceiver wecom = new MockReceiver("wecom", "wecom")) {
            hanging.fail(hanging.silence());
            endless.fail(ReceiversTest::answerWithoutEnd);
            moved.fail(answer(307, "see " + moved.url(), "Location", hook.url()));
            slack.fail(answer(200, "<html>" + slack.url() + "</html>"));
            ding.fail(answer(200, "{\"errcode\":430104,\"errmsg\":\"" + ding.url() + "\"}"));
            feishu.fail(answer(200, "{\"code\":19021}"));
            wecom.fail(answer(200, "<html>Log in to the proxy</html>"));
            List<String> options = MockReceiver.options(hook, hanging, endless, moved, slack, ding, feishu, wecom);
            options.addAll(List.of(
                    "--registry.access.mode=required",
                    "--registry.notify.problem-after=1s",
                    hook.option("include", "public/G/*"),
                    hook.option("exclude", "*/*/*.tmp"),
                    ding.option("secret", ROBOT_SECRET),
                    feishu.option("secret", ROBOT_SECRET)));

            try (TestServer server = TestServer.start(options.toArray(String[]::new))) {
                hanging.awaitAttempt("target.added");
                publish(server.http(), "G", "draft.tmp", "");
                publish(server.http(), "OTHER", "other.yaml", "");
                publish(server.http(), "G", "app.yaml", HOSTILE + "配置".repeat(400));

                assertEvent(hook.await("app.yaml"));
                assertThat(hook.calls()).map(Call::type).containsExactly("target.added", "config.created");
                assertThat(hanging.accepted()).isEmpty();
                String shown = assertReported(server);

                List.of(endless, moved, slack, ding, feishu, wecom).forEach(MockReceiver::recover);
                endless.await("app.yaml");
                assertThat(moved.await("target.added").id())
                        .isEqualTo(moved.calls().get(0).id());
                assertRobots(slack, ding, feishu, wecom);
                Await.until(
                        "the problems have ended",
                        Duration.ofSeconds(30),
                        () -> !server.http().get(PROBLEMS).ok().contains("status "));
                assertThat(server.log() + shown)
                        .contains("notification failed")
                        .doesNotContain(MockReceiver.TOKEN, "/hook", MockReceiver.KEY, ROBOT_SECRET);
            }
        }
    }

    private static void answerWithoutEnd(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        while (true) {
            exchange.getResponseBody().write(new byte[8_192]);
        }
    }

    private static void publish(Http http, String group, String dataId, String message) {
        http.form("groupName", group, "dataId", dataId, "content", TEXT, "message", message)
                .post("/v3/admin/cs/config")
                .ok();
    }

    private static void assertEvent(Call event) {
        assertThat(event.json().propertyNames()).containsExactly("type", "timestamp", "data");
        assertThat(event.json().required("data").toString())
                .startsWith("{\"cluster\":\"registry\",\"namespaceId\":\"public\",\"groupName\":\"G\","
                        + "\"dataId\":\"app.yaml\",\"versionId\":3,\"grayName\":\"\",\"user\":\"nacos\","
                        + "\"address\":\"127.0.0.1\",\"message\":\"<!channel> ")
                .endsWith("配置\",\"afterGap\":false,\"promoted\":\"\",\"namespace\":\"public\",\"label\":\"registry\"}")
                .doesNotContain(TEXT)
                .doesNotContainPattern("[0-9a-f]{32}");
    }

    /** Returns all that the server has shown. */
    private static String assertReported(TestServer server) {
        List<String> causes = List.of(
                "endless: a response of more than 64 KB.",
                "moved: status 307.",
                "slack: status 200 with an HTML page.",
                "ding: status 200, errcode 430104.",
                "feishu: status 200, code 19021.",
                "wecom: status 200 without the field errcode.");
        List<String> shown = new ArrayList<>();
        Await.until("the failures are problems", Duration.ofSeconds(30), () -> {
            String problems = server.http().get(PROBLEMS).ok();
            shown.add(problems);
            return causes.stream().allMatch(problems::contains);
        });
        Metrics metrics = Metrics.of(server);
        assertThat(metrics.value("registry_notify_sent_total{target=\"hook\"}")).isEqualTo(2);
        assertThat(metrics.value("registry_notify_backlog_seconds{target=\"hook\"}"))
                .isZero();
        assertThat(metrics.value("registry_notify_sent_total{target=\"feishu\"}"))
                .isZero();
        assertThat(metrics.value("registry_notify_failed_total{target=\"feishu\"}"))
                .isPositive();
        assertThat(metrics.value("registry_notify_backlog_seconds{target=\"feishu\"}"))
                .isPositive();
        return shown + metrics.text();
    }

    private static void assertRobots(MockReceiver slack, MockReceiver ding, MockReceiver feishu, MockReceiver wecom) {
        assertThat(slack.await("app.yaml").text())
                .startsWith("[registry] `registry`\nNotifications for the target `slack` will arrive here.\n")
                .contains("Created `public/G/app.yaml` by `nacos` from `127.0.0.1`: `＜!channel＞ ＜at ");

        Call toWeCom = wecom.await("app.yaml");
        assertThat(toWeCom.json().required("msgtype").asString()).isEqualTo("text");
        assertThat(toWeCom.text()).contains("配置").doesNotContain("<", TEXT);
        assertThat(toWeCom.text().getBytes(UTF_8).length).isLessThanOrEqualTo(2_048);

        Call toFeishu = feishu.await("app.yaml");
        long seconds = Long.parseLong(toFeishu.json().required("timestamp").stringValue());
        assertThat(toFeishu.json().required("msg_type").asString()).isEqualTo("text");
        assertThat(toFeishu.json().required("sign").asString()).isEqualTo(Signatures.feishu(ROBOT_SECRET, seconds));
        assertThat(Long.toString(seconds)).hasSize(10);

        Call toDingTalk = ding.await("app.yaml");
        String[] query = toDingTalk.query().split("[&=]", -1);
        assertThat(toDingTalk.query()).matches("token=" + MockReceiver.TOKEN + "&timestamp=\\d{13}&sign=[\\w%]+");
        assertThat(URLDecoder.decode(query[5], UTF_8))
                .isEqualTo(Signatures.dingTalk(ROBOT_SECRET, Long.parseLong(query[3])));
    }
}

package io.registry.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What Eureka's consumers see when all leases of an application expire together. */
@ExtendWith(SharedServer.class)
@Tag("clients")
@Tag("slow")
class EurekaMassLossWireTest {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final Pattern STATUS = Pattern.compile("\"status\":\"(\\w+)\"");
    private static final int INSTANCES = 12;

    private final Http http;
    private final String service = Unique.name("expired").toLowerCase(Locale.ROOT);
    private final String application = "/eureka/apps/" + service.toUpperCase(Locale.ROOT);
    private final TestServer server;

    EurekaMassLossWireTest(TestServer server) {
        this.server = server;
        this.http = server.http();
    }

    @Test
    void expiredInstancesStayUpUnlessTheyReportDownOrCancel() {
        for (int number = 1; number <= INSTANCES; number++) {
            register(number, "UP");
        }

        Await.until(
                "all leases have expired",
                SOON,
                () -> http.get("/v3/admin/ns/hold/list", "serviceName", service)
                        .ok()
                        .contains("\"held\":" + INSTANCES));
        Await.until("all are UP", SOON, () -> count("UP") == INSTANCES);

        register(1, "DOWN");
        assertThat(send("DELETE", application + "/i2", "").statusCode()).isEqualTo(200);
        Await.until("one is DOWN and one is gone", SOON, () -> count("DOWN") == 1 && count("UP") == INSTANCES - 2);

        assertThat(http.delete("/v3/admin/ns/hold", "serviceName", service).ok())
                .contains("\"code\":0");
        Await.until("none is UP", SOON, () -> count("UP") == 0);
    }

    private void register(int number, String status) {
        String body = """
                {"instance": {"app": "%s", "instanceId": "i%d", "hostName": "127.0.1.%d", "status": "%s", "port": {"$": 80},
                 "leaseInfo": {"renewalIntervalInSecs": 1, "durationInSecs": 2}}}
                """.formatted(service, number, number, status);
        assertThat(send("POST", application, body).statusCode()).isEqualTo(204);
    }

    private long count(String status) {
        return STATUS.matcher(send("GET", application, "").body())
                .results()
                .filter(match -> match.group(1).equals(status))
                .count();
    }

    private Response send(String method, String path, String body) {
        Http eureka = Http.at("http://" + server.address()).header("Accept", "application/json");
        return (body.isEmpty() ? eureka : eureka.json(body)).exchange(method, path);
    }
}

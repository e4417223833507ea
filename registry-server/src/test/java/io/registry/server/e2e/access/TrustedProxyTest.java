package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.RawConnections;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which address the server takes for a caller's behind proxies that are listed without a mask. */
@Tag("access")
@Tag("slow")
class TrustedProxyTest {

    private static TestServer server;
    private static Http http;

    @BeforeAll
    static void start() {
        server = TestServer.start("--registry.access.trusted-proxies=127.0.0.1,127.0.0.2,::1");
        http = server.http();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** A semicolon begins another header line. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.77                            | 127.0.0.77
            127.0.0.77:50123                      | 127.0.0.77
            [2001:db8::7]:50123                   | 2001:db8:0:0:0:0:0:7
            2001:db8::7                           | 2001:db8:0:0:0:0:0:7
            ::ffff:127.0.0.77                     | 127.0.0.77
            127.0.0.66, 127.0.0.77, 127.0.0.2:80  | 127.0.0.77
            127.0.0.66;127.0.0.77, [::1]          | 127.0.0.77
            127.0.0.2                             | 127.0.0.2
            127.0.0.66, unknown, 127.0.0.2        | 127.0.0.2
            unknown                               | 127.0.0.1
            localhost                             | 127.0.0.1
            127.0.0.77:port                       | 127.0.0.1
            ''                                    | 127.0.0.1
            """)
    void theCallerIsTheLastAddressThatIsNoTrustedProxy(String forwarded, String caller) {
        String service = Unique.name("proxied");
        String request = "POST /nacos/v1/ns/instance?ip=127.0.0.9&port=1&serviceName=" + service
                + " HTTP/1.1\r\nHost: localhost\r\nX-Forwarded-For: " + forwarded.replace(";", "\r\nX-Forwarded-For: ")
                + "\r\n\r\n";

        try (RawConnections proxy = new RawConnections(server.port())) {
            assertThat(RawConnections.head(proxy.open(request))).startsWith("HTTP/1.1 200");
        }

        Await.until("audited", Duration.ofSeconds(20), () -> audit(service).contains("\"came\""));
        assertThat(audit(service)).contains("\"address\":\"" + caller + "\"");
    }

    private static String audit(String service) {
        return http.get("/v3/admin/core/ops/flight", "serviceName", service).ok();
    }
}

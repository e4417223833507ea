package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cross-site requests and DNS rebinding against a node whose clients need no login. */
@ExtendWith(SharedServer.class)
@Tag("node")
class CrossSiteRequestTest {

    private static final String LIST = "GET /nacos/v1/ns/instance/list?serviceName=orders";

    private final TestServer server;

    CrossSiteRequestTest(TestServer server) {
        this.server = server;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: same-site",
                "Origin: http://evil.example",
                "Origin: null",
                "Origin: null\r\nRegistry-Page-Host: portal.internal",
                "Origin: http://evil.example\r\nRegistry-Page-Host: portal.internal",
                "Origin: http://127.0.0.1:3000",
                "Origin: http://evil.example\r\nX-Forwarded-Host: portal.internal",
            })
    void aPageOfAnotherSiteChangesNothing(String headers) throws IOException {
        String service = Unique.name("page");
        String register = "/nacos/v1/ns/instance?ip=10.0.0.7&port=80&serviceName=" + service;

        String own = "Host: " + server.address() + "\r\n";
        assertThat(send("POST " + register, own + headers))
                .startsWith("HTTP/1.1 403")
                .contains("expected: a page of this host");
        assertThat(send("DELETE " + register, own + headers)).startsWith("HTTP/1.1 403");
        assertThat(send("POST /nacos/v3/auth/user/login?username=nacos&password=x", own + headers))
                .startsWith("HTTP/1.1 403")
                .contains("expected: a page of this host");
        assertThat(send("GET /nacos/v1/ns/instance/list?serviceName=" + service, own + headers))
                .startsWith("HTTP/1.1 200")
                .contains("\"hosts\":[]");
    }

    @Test
    void theBareAddressLeadsToThePage() throws IOException {
        assertThat(send("GET /", "Host: " + server.address()))
                .startsWith("HTTP/1.1 302")
                .contains("\r\nLocation: nacos/\r\n")
                .endsWith("The registry is at /nacos/\n");
        assertThat(send("GET /nacos", "Host: " + server.address())).contains("\r\nLocation: nacos/\r\n");
        assertThat(send("GET /nacos/", "Host: " + server.address()))
                .startsWith("HTTP/1.1 200")
                .contains("<title>Registry</title>");
        assertThat(send("POST /", "Host: " + server.address())).startsWith("HTTP/1.1 404");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Host: registry.example",
                "Host: registry.example\r\nAccept-Language: *\r\nSec-Fetch-Mode: cors\r\nUser-Agent: node",
                "Host: registry.example\r\nUser-Agent: Mozilla/5.0 (Windows NT) WindowsPowerShell/5.1",
                "Host: localhost:8848\r\nOrigin: http://localhost:8848\r\nAccept-Language: en",
                "Host: registry.prod.svc.cluster.local\r\nOrigin: http://registry.prod.svc.cluster.local",
                "Host: registry\r\nSec-Fetch-Site: same-origin\r\nOrigin: https://portal.example",
                "Host: 10.0.0.1:8848\r\nX-Forwarded-Host: portal.internal\r\nOrigin: http://portal.internal",
                "Host: 10.0.0.1:8848\r\nRegistry-Page-Host: portal.internal:81\r\nOrigin: http://portal.internal:81",
                "Host: [::1]:8848\r\nSec-Fetch-Site: none\r\nAccept-Language: de",
            })
    void clientsAndPagesOfTheNodeItselfAreServed(String headers) throws IOException {
        String instance = "/nacos/v1/ns/instance?ip=10.0.0.7&port=80&serviceName=" + Unique.name("page");

        assertThat(send("POST " + instance, headers)).startsWith("HTTP/1.1 200");
        assertThat(send("GET " + instance, headers)).startsWith("HTTP/1.1 200").contains("10.0.0.7");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Host: evil.example:8848\r\nOrigin: http://evil.example:8848",
                "Host: evil.example:8848\r\nReferer: http://evil.example:8848/page",
                "Host: evil.example\r\nSec-Fetch-Site: same-origin",
                "Host: evil.example\r\nAccept-Language: en-US,en;q=0.5",
                "Host: evil.example\r\nAccept-Language: *\r\nUser-Agent: curl/8",
                "Host: evil.example\r\nAccept-Language:",
                "Host: 10.0.0.1:8848\r\nRegistry-Page-Host: evil.example\r\nOrigin: http://evil.example",
                "Host: 10.0.0.1:8848\r\nX-Forwarded-Host: evil.example\r\nAccept-Language: en",
            })
    void foreignHostHeaderIsRejectedExceptOnProbes(String headers) throws IOException {
        assertThat(send(LIST, headers))
                .startsWith("HTTP/1.1 403")
                .contains("Host: evil.example", "registry.access.hosts");
        assertThat(send("GET /nacos/actuator/prometheus", headers)).startsWith("HTTP/1.1 403");
        assertThat(send("GET /nacos/actuator/health/readiness", headers)).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                LIST,
                "GET /nacos/",
                "GET /nacos",
                "GET /nacos/v1/ns/nothing",
                "GET /nacos/v1//ns",
                "PATCH /nacos/v1/console/server/state",
                "GET /nacos/v1/ns/catalog/services",
                "GET /nacos/actuator/health",
                "GET /nacos/actuator/prometheus",
                "GET /nacos/actuator/env",
                "GET /nacos/elsewhere",
                "GET /",
                "GET /elsewhere",
                "TRACE /nacos/",
                "GET /nacos/v1/ns/instance/list?serviceName={}|\"",
                "GET /%00",
            })
    void everyAnswerDeclaresWhatBrowsersMayDoWithIt(String line) throws IOException {
        assertThat(send(line, "Host: localhost"))
                .contains(
                        "\r\nContent-Security-Policy: default-src 'self'\r\n",
                        "\r\nX-Content-Type-Options: nosniff\r\n",
                        "\r\nX-Frame-Options: DENY\r\n");
    }

    private String send(String line, String headers) throws IOException {
        try (Socket socket = new Socket(server.host(), server.port())) {
            socket.setSoTimeout(20_000);
            String request = line + " HTTP/1.1\r\n" + headers + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}

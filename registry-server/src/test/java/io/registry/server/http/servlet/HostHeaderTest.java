package io.registry.server.http.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.RawConnections;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("node")
@ExtendWith(SharedServer.class)
class HostHeaderTest {

    @ParameterizedTest
    @CsvSource({"reg_1:8848, 200", "_reg.shop_default, 200", "reg_1:88_8, 400", "reg_1/x, 400", "[::_], 400"})
    void aNameMayHaveUnderscores(String host, int status, TestServer server) {
        String request = "GET /nacos/actuator/health/readiness HTTP/1.1\r\nHost: " + host + "\r\n\r\n";
        try (RawConnections connections = new RawConnections(server.port())) {
            assertThat(RawConnections.head(connections.open(request))).startsWith("HTTP/1.1 " + status);
        }
    }
}

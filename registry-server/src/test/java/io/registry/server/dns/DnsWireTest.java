package io.registry.server.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** DNS in a whole server. The package {@code dns} tests its rules. */
@Tag("routing")
@Tag("node")
class DnsWireTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final int port = Ports.free();

    @Test
    void aRequiredLoginPublishesOnlyTheNamedNamespaces() throws IOException {
        try (TestServer server = TestServer.start(
                "--registry.access.mode=required",
                "--registry.dns.port=" + port,
                "--registry.dns.namespaces=dev",
                "--registry.dns.domain=nacos",
                "--registry.dns.ttl=7s")) {
            Http http = server.http();
            for (String namespace : List.of("public", "dev")) {
                String form = "serviceName=orders&ip=127.0.0.7&port=80&ephemeral=false&namespaceId=" + namespace;
                assertThat(http.body(Http.FORM, form).post("/v1/ns/instance").body())
                        .isEqualTo("ok");
            }

            assertThat(ask("orders.default-group.dev.nacos.").getSection(Section.ANSWER))
                    .extracting(Record::getTTL, Record::rdataToString)
                    .containsExactly(tuple(7L, "127.0.0.7"));
            assertThat(ask("orders.nacos.").getRcode()).isEqualTo(Rcode.NXDOMAIN);
            assertThat(http.get("/actuator/prometheus").ok().lines())
                    .contains(
                            "registry_dns_queries_total{result=\"answer\",type=\"A\"} 1.0",
                            "registry_dns_queries_total{result=\"nxdomain\",type=\"A\"} 1.0",
                            "registry_dns_truncated_total 0.0",
                            "registry_dns_connections 0.0",
                            "registry_dns_connections_rejected_total 0.0");
        }
    }

    @Test
    @Tag("slow")
    void aTakenPortFailsTheStart() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(port, LOOPBACK)) {
            assertThatThrownBy(() -> TestServer.start("--registry.dns.port=" + taken.getLocalPort()))
                    .hasMessageContaining("not started: registry.dns.port: " + port + " cannot be opened: ");
        }
    }

    private Message ask(String name) throws IOException {
        byte[] query = Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN))
                .toWire();
        try (DatagramSocket socket = new DatagramSocket(0, LOOPBACK)) {
            socket.setSoTimeout(30_000);
            socket.send(new DatagramPacket(query, query.length, LOOPBACK, port));
            DatagramPacket reply = new DatagramPacket(new byte[512], 512);
            socket.receive(reply);
            return new Message(Arrays.copyOf(reply.getData(), reply.getLength()));
        }
    }
}

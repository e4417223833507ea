package io.registry.server.e2e.naming;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who gets compressed lists, and that they have the same content. */
@ExtendWith(SharedServer.class)
@Tag("protocols")
@Tag("node")
class CompressedListsTest {

    private static final int INSTANCES = 200;

    private record Body(boolean compressed, String text) {}

    private final String service = Unique.name("gzip");

    @Test
    void responsesAndPushesTakeATenthOfTheBytes(TestServer server) {
        assertThat(grpcSaving(server)).isGreaterThan(10);
    }

    @Test
    void allNamesOfAGroupAreCompressedAndFollowItsServices(TestServer server) {
        String group = Unique.name("names");
        List<String> all = IntStream.range(100, 140)
                .mapToObj(i -> "providers:com.example.shop.api.Order" + i + "Service::")
                .toList();
        try (CutProxy toGzip = CutProxy.to(server.port());
                NamingClient client = NamingClient.on(server.port());
                NamingClient gzip = new NamingClient(
                        SdkConnection.registerWithGzip(toGzip.port()), NamingClient.NAMESPACE, group)) {
            NamingClient plain = client.group(group);
            all.forEach(name -> plain.register(name, "127.0.3.1", 80));
            long before = toGzip.answeredBytes();

            assertThat(names(gzip.list(0, Integer.MAX_VALUE))).isEqualTo(all);
            assertThat(toGzip.answeredBytes() - before)
                    .isLessThan(String.join("", all).length() / 2);
            assertThat(names(plain.list(1, 40))).isEqualTo(all);
            assertThat(names(gzip.list(1, 39))).isEqualTo(all.subList(0, 39));
            assertThat(names(gzip.list(2, 40))).isEmpty();
            assertThat(names(gzip.namespace(group).list(1, 40))).isEmpty();

            plain.register("shop", "127.0.3.1", 80);
            assertThat(names(gzip.list(1, 100))).hasSize(41).endsWith("shop");

            plain.deregister("shop", "127.0.3.1", 80);
            assertThat(names(gzip.list(1, 100))).hasSize(41);
            server.http()
                    .delete("/v1/ns/service", "groupName", group, "serviceName", "shop")
                    .ok();
            assertThat(names(gzip.list(1, 100))).isEqualTo(all);
        }
    }

    private static List<String> names(Message page) {
        List<String> names = new ArrayList<>();
        page.body().required("serviceNames").forEach(name -> names.add(name.asString()));
        return names;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gzip                | curl                        | 200 | true
            br, GZIP;q=0.5      | curl                        | 200 | true
            gzip                | curl                        | 1   | false
            gzip;q=0            | curl                        | 200 | false
            br                  | curl                        | 200 | false
            gzip,deflate,sdch   | Nacos-Java-Client:v1.4.0    | 200 | true
            gzip,deflate,sdch   | Nacos-Java-Client:v1.3.2    | 200 | false
            gzip,deflate,sdch   | Nacos-Go-Client:v1.4.0      | 200 | false
            gzip, deflate, sdch | Nacos-CSharp-Client:v1.3.10 | 200 | false
            gzip                | Go-http-client/1.1          | 200 | true
            gzip, deflate, br   | Go-http-client/1.1          | 200 | false
            """)
    void httpListsFollowAcceptEncoding(String accepted, String agent, int count, boolean compressed, TestServer server)
            throws IOException {
        try (NamingClient provider = NamingClient.on(server.port())) {
            register(provider, count);
            for (String version : List.of("v1", "v2", "v3/client")) {
                String plain = list(server, version, "identity", agent).text();

                assertThat(plain).contains("127.0.3." + count, "杭州");
                assertThat(list(server, version, accepted, agent)).isEqualTo(new Body(compressed, plain));
            }
        }
    }

    @Test
    @Tag("slow")
    void oneSettingTurnsItOff() throws IOException {
        try (TestServer server = TestServer.start("--registry.compress-lists=false");
                NamingClient provider = NamingClient.on(server.port())) {
            assertThat(grpcSaving(server)).isLessThan(2);
            register(provider, INSTANCES);
            assertThat(list(server, "v1", "gzip", "curl").compressed()).isFalse();
        }
    }

    /** Returns by what factor a client with gzip gets fewer bytes. Its stream mixes large lists and small ones. */
    private double grpcSaving(TestServer server) {
        try (CutProxy toPlain = CutProxy.to(server.port());
                CutProxy toGzip = CutProxy.to(server.port());
                NamingClient provider = NamingClient.on(server.port());
                NamingClient plain = NamingClient.on(toPlain.port());
                NamingClient gzip = new NamingClient(
                        SdkConnection.registerWithGzip(toGzip.port()), NamingClient.NAMESPACE, NamingClient.GROUP)) {
            register(provider, INSTANCES);
            assertThat(gzip.subscribe(service).addresses())
                    .hasSize(INSTANCES)
                    .isEqualTo(plain.subscribe(service).addresses());
            for (int count : List.of(INSTANCES - 1, 1, INSTANCES + 1)) {
                register(provider, count);
                assertThat(gzip.awaitNotify(service, push -> push.addresses().size() == count)
                                .addresses())
                        .isEqualTo(plain.awaitNotify(
                                        service, push -> push.addresses().size() == count)
                                .addresses())
                        .isEqualTo(gzip.query(service).addresses())
                        .isEqualTo(plain.query(service).addresses());
            }
            return (double) toPlain.answeredBytes() / toGzip.answeredBytes();
        }
    }

    private void register(NamingClient provider, int count) {
        provider.batch(
                service,
                IntStream.rangeClosed(1, count)
                        .mapToObj(i -> NamingClient.instance("127.0.3." + i, 80, "metadata", Map.of("zone", "杭州")))
                        .toList());
    }

    private Body list(TestServer server, String version, String accepted, String agent) throws IOException {
        URLConnection call = URI.create("http://%s/nacos/%s/ns/instance/list?groupName=%s&serviceName=%s"
                        .formatted(server.address(), version, NamingClient.GROUP, service))
                .toURL()
                .openConnection();
        call.setRequestProperty("Accept-Encoding", accepted);
        call.setRequestProperty("User-Agent", agent);
        boolean compressed = "gzip".equals(call.getContentEncoding());
        try (InputStream body = compressed ? new GZIPInputStream(call.getInputStream()) : call.getInputStream()) {
            return new Body(
                    compressed, new String(body.readAllBytes(), UTF_8).replaceFirst("\"lastRefTime\":[0-9]+", ""));
        }
    }
}

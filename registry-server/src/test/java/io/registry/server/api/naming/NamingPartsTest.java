package io.registry.server.api.naming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.Glob;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.testkit.LogCapture;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class NamingPartsTest {

    private static String text(Object body) {
        return new String(RecordJson.bytes(body), StandardCharsets.UTF_8);
    }

    private static <T> T read(Param.Given<T> param, String value) {
        String query = param.name() + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
        return Params.parse(query, new byte[0]).get(param);
    }

    @Test
    void clientsThatListenArePushedToAndOthersAreNot() {
        PushAgents agents = new PushAgents(new Switches(new PersistentStore()));

        for (String agent : List.of(
                "Nacos-Java-Client:v1.4.6",
                "Nacos-Java-Client:v2.5.1",
                "Nacos-Java-Client:v0.1.0",
                "Nacos-Go-Client:v1.0.0",
                "Nacos-DNS:v1.0.0",
                "Nacos-C-Client:v1.0.12",
                "Nacos-CSharp-Client:v1.0")) {
            assertThat(agents.listens(agent)).as(agent).isTrue();
        }
        for (String agent : List.of(
                "",
                "curl/8",
                "Nacos-Java-Client",
                "Nacos-Java-Client:v",
                "Nacos-Java-Client:vx",
                "Nacos-Java-Client:v0.0.9",
                "Nacos-C-Client:v1.0.11",
                "Nacos-Python-Client:v1.0",
                "Nacos-SDK-Java:v1.0",
                "Nacos-Nodejs-SDK:v1")) {
            assertThat(agents.listens(agent)).as(agent).isFalse();
        }
    }

    @Test
    void theLeastVersionIsASwitch() {
        Switches switches = new Switches(new PersistentStore());
        switches.setLocal("pushJavaVersion", "2.0.0");

        assertThat(new PushAgents(switches).listens("Nacos-Java-Client:v1.4.6")).isFalse();
        assertThat(new PushAgents(switches).listens("Nacos-Java-Client:v2.0.0")).isTrue();
    }

    @Test
    void aLabelEndsWhereTheNextOneBegins() {
        Selector repeated = new Selector("label", "CONSUMER.label.a".repeat(2_000) + "CONSUMER.label.b = 1");

        assertThat(text(Selectors.body(repeated))).endsWith("\"labels\":[\"a\",\"b\"],\"contextType\":\"CMDB\"}");
    }

    @Test
    void searchMatchesSubstringsAndWildcards() {
        assertThat(Glob.containing(null).test("x")).isTrue();
        assertThat(Glob.containing("bc").test("abcd")).isTrue();
        assertThat(Glob.containing("b*d").test("abcd")).isTrue();
        assertThat(Glob.containing("d*b").test("abcd")).isFalse();
        assertThat(Glob.containing("*").test("")).isTrue();
        assertThat(Glob.containing("[ab]").test("a")).isFalse();
        assertThat(Glob.containing("a".repeat(1000)).test("a".repeat(2000))).isFalse();
    }

    @Test
    void aLowerCaseCheckerTypeDisablesChecksWithAWarning() {
        try (LogCapture log = LogCapture.of(Checkers.class)) {
            assertThat(Checkers.parse("{\"type\":\"none\"}")).isEqualTo(HealthCheck.NONE);
            assertThat(Checkers.parse("{\"type\":\"tcp\"}")).isEqualTo(HealthCheck.NONE);

            assertThat(log.warnings()).singleElement().asString().contains("type=tcp", "upper case");
        }
    }

    @Test
    void aCheckerIsShownAsItWasGiven() {
        HealthCheck http =
                Checkers.parse("{\"type\":\"HTTP\",\"path\":\"/p\",\"headers\":\"a:b\",\"expectedResponseCode\":204}");

        assertThat(text(Checkers.body(http)))
                .isEqualTo("{\"type\":\"HTTP\",\"path\":\"/p\",\"headers\":\"a:b\",\"expectedResponseCode\":204}");
        assertThat(text(Checkers.body(HealthCheck.TCP))).isEqualTo("{\"type\":\"TCP\"}");
        assertThat(Checkers.parse("{\"type\":\"BOGUS\"}")).isEqualTo(HealthCheck.NONE);
        assertThatThrownBy(() -> Checkers.parse("not json")).hasMessage("json param invalid.");
    }

    @Test
    void thePasswordOfADatabaseCheckIsNeitherKeptNorShown() {
        HealthCheck mysql =
                Checkers.parse("{\"type\":\"MYSQL\",\"user\":\"u\",\"pwd\":\"secret\",\"cmd\":\"select 1\"}");

        assertThat(text(Checkers.body(mysql)))
                .isEqualTo("{\"type\":\"MYSQL\",\"user\":null,\"pwd\":null,\"cmd\":null}");
    }

    @Test
    void aSelectorIsShownWithItsLabels() {
        Selector label = Selectors.parse(
                "{\"type\":\"label\",\"expression\":\"CONSUMER.label.A=PROVIDER.label.A & CONSUMER.label.B=1\"}");

        assertThat(text(Selectors.body(label)))
                .isEqualTo(
                        "{\"type\":\"label\",\"expression\":\"CONSUMER.label.A=PROVIDER.label.A & CONSUMER.label.B=1\","
                                + "\"labels\":[\"A\",\"B\"],\"contextType\":\"CMDB\"}");
        assertThat(text(Selectors.body(read(Selectors.PARAM, ""))))
                .isEqualTo("{\"type\":\"none\",\"contextType\":\"NONE\"}");
        for (String malformed : List.of("{\"type\":\"bogus\"}", "x", "[]", "{}")) {
            assertThatThrownBy(() -> Selectors.parse(malformed))
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.SELECTOR));
        }
    }

    @Test
    void aThresholdIsAnyFiniteNumber() {
        assertThat(read(ServiceParams.THRESHOLD, "-1")).isEqualTo(-1f);
        assertThat(read(ServiceParams.THRESHOLD, "")).isZero();
        for (String wrong : List.of("50", "80%", "abc", "NaN", "1e99", "-Infinity")) {
            assertThatThrownBy(() -> read(ServiceParams.THRESHOLD, wrong))
                    .hasMessageStartingWith("Parameter 'protectThreshold': " + wrong + " (expected: ");
        }
    }

    @Test
    void pagesBeginAtOneAndEndWithTheList() {
        List<Integer> all = List.of(1, 2, 3);

        assertThat(new Paging(0, 2).of(all).pageItems()).containsExactly(1, 2);
        assertThat(new Paging(2, 2).of(all).pageItems()).containsExactly(3);
        assertThat(new Paging(99, 2).of(all).pageItems()).isEmpty();
        assertThat(new Paging(Integer.MAX_VALUE, Integer.MAX_VALUE).of(all).pageItems())
                .isEmpty();
        assertThat(new Paging(1, -1).of(all).pageItems()).isEmpty();
    }
}

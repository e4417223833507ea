package io.registry.server.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import io.registry.server.http.Gate;
import io.registry.server.http.NacosPaths;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SwitchValidatorTest {

    private static void refused(String entry, String value, String text) {
        assertThatThrownBy(() -> SwitchValidator.check(entry, value)).as(entry).hasMessage(text);
    }

    @Test
    void invalidValuesGetNacosErrorMessages() {
        refused("pushCacheMillis", "5000", "min cache time for http or tcp is too small(<10000)");
        refused("defaultCacheMillis", "500", "min default cache time  is too small(<1000)");
        refused("pushVersion", "java:1.x", "illegal version, must match: [0-9]+\\.[0-9]+\\.[0-9]+");
        refused("pushVersion", "1.0.0", "illegal version, must match: [0-9]+\\.[0-9]+\\.[0-9]+");
        refused("pushVersion", "rust:1.0.0", "unsupported client type: rust");
        refused("distroThreshold", "-1", "distroThreshold can not be zero or negative: -1.0");
        refused("httpHealthParams", "{\"max\":2999}", "max check time for http or tcp is too small(<3000)");
        refused("tcpHealthParams", "{\"min\":499}", "min check time for http or tcp is too small(<500)");
        refused("tcpHealthParams", "{\"factor\":1.5}", "malformed factor");
        refused("httpHealthParams", "zzz", "json param invalid.");
        refused("limitedUrlMap", "/x", "invalid input for limited urls");
        refused("limitedUrlMap", ":200", "url can not be empty, url: ");
        refused("limitedUrlMap", "/x:101", "illegal normal status code: 101");
        refused("check", "", "Parameter 'check':  (expected: true or false)");
        refused("distroThreshold", "x", "Parameter 'distroThreshold': x (expected: a number)");
        refused("clientBeatInterval", "x", "Parameter 'clientBeatInterval': x (expected: a whole number)");
    }

    @Test
    void acceptedValuesAreNormalized() {
        assertThat(SwitchValidator.check("lightBeatEnabled", "Y"))
                .isEqualTo(new SwitchValidator.Setting("lightBeatEnabled", "true"));
        assertThat(SwitchValidator.check("pushEnabled", "Y"))
                .isEqualTo(new SwitchValidator.Setting("pushEnabled", "true"));
        assertThat(SwitchValidator.check("pushVersion", "go:1.2.3"))
                .isEqualTo(new SwitchValidator.Setting("pushGoVersion", "1.2.3"));
        assertThat(SwitchValidator.check("limitedUrlMap", ""))
                .isEqualTo(new SwitchValidator.Setting("limitedUrlMap", ""));
        assertThat(SwitchValidator.check("nosuch", "1")).isNull();
    }

    @Test
    void changedSwitchesAppearInTheJson() {
        Switches switches = new Switches(new PersistentStore());
        switches.setLocal("httpHealthParams", "{\"max\":3000,\"min\":500,\"factor\":0.85}");
        switches.setLocal("limitedUrlMap", "/x:418,/x:503");
        switches.setLocal("masters", "a,b");

        assertThat(RecordJson.bare(SwitchValues.of(switches, false)).body())
                .contains("\"httpHealthParams\":{\"max\":3000,\"min\":500,\"factor\":0.85}")
                .contains("\"limitedUrlMap\":{\"/x\":418}")
                .contains("\"masters\":[\"a\",\"b\"]")
                .contains("\"overriddenServerStatus\":null");
    }

    @Test
    void theGateFollowsStatusAndLimitsButNeverLocksItselfOut() {
        Switches switches = new Switches(new PersistentStore());
        Readiness readiness = new Readiness(switches::overriddenServerStatus);
        Routes routes = new Routes(readiness::isReady);
        new NacosPaths(readiness, switches).mount(routes);
        Gate gate = (method, uri, path) -> routes.mountOf(path).gate().refusal(method, uri, path);

        assertThat(refusal(gate, "GET", "/v1/ns/instance/list"))
                .isEqualTo("503 server is STARTINGnow, please try again later!");
        assertThat(refusal(gate, "GET", "/prometheus")).startsWith("503 ");
        readiness.enter(Readiness.Phase.UP);
        assertThat(refusal(gate, "GET", "/v1/ns/instance/list")).isEmpty();
        assertThat(refusal(gate, "GET", "/prometheus")).isEmpty();

        switches.setLocal("overriddenServerStatus", "READ_ONLY");
        assertThat(refusal(gate, "GET", "/v1/ns/instance/list")).isEmpty();
        assertThat(refusal(gate, "POST", "/v1/ns/instance"))
                .isEqualTo("503 server is READ_ONLYnow, please try again later!");

        switches.setLocal("overriddenServerStatus", "DOWN");
        assertThat(refusal(gate, "GET", "/v2/ns/instance/list"))
                .isEqualTo("503 {\"code\":30000,\"message\":\"server error\","
                        + "\"data\":\"server is DOWNnow, please try again later!\"}");
        assertThat(refusal(gate, "PUT", "/v1/ns/operator/switches")).isEmpty();
        assertThat(refusal(gate, "GET", "/v1/console/health/liveness")).isEmpty();

        switches.setLocal("overriddenServerStatus", "null");
        switches.setLocal("limitedUrlMap", "/nacos/v1/ns/service/names:418");
        assertThat(refusal(gate, "GET", "/v1/ns/service/names")).isEqualTo("418 ");
        assertThat(refusal(gate, "GET", "/v1/ns/service/list")).isEmpty();
    }

    @Test
    void aRemovedMemberAnswersWithNoConfiguration() {
        Readiness readiness = new Readiness(() -> null);
        Routes routes = new Routes(readiness::isReady);
        new NacosPaths(readiness, new Switches(new PersistentStore())).mount(routes);
        Gate gate = (method, uri, path) -> routes.mountOf(path).gate().refusal(method, uri, path);

        readiness.enter(Readiness.Phase.OUTSIDE);

        assertThat(refusal(gate, "GET", "/v3/admin/cs/config/list")).startsWith("503 ");
        assertThat(refusal(gate, "GET", "/v1/cs/configs")).startsWith("503 ");
    }

    private static String refusal(Gate gate, String method, String path) {
        Response response = gate.refusal(method, "/nacos" + path, path);
        return response == null ? "" : response.status() + " " + new String(response.head(), StandardCharsets.UTF_8);
    }
}

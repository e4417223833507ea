package io.registry.server.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReasonTest {

    @Test
    void sendsAServiceAsThreeNamesAndNoValueInBrackets() {
        ServiceKey service = new ServiceKey("eu", "shop", "cart");

        Problem problem = Reason.MIRROR_DIFFERS.warning(
                "cart", Map.of("service", service, "state", "DIFFERS", "count", 3, "addresses", "a:1, b:1"));

        assertThat(problem.reason()).isEqualTo("mirror-differs");
        assertThat(problem.text())
                .isEqualTo("The two sides do not list eu@@shop@@cart alike (DIFFERS): a:1, b:1 and others.");
        assertThat(problem.values())
                .hasToString("{addresses=a:1, b:1, count=3, groupName=shop, namespaceId=eu, serviceName=cart}");
    }

    @Test
    void formatsATimeButSendsItsMilliseconds() {
        Problem problem = Reason.CERTIFICATE_ENDED.critical("a:1", Map.of("endsMillis", 60_000L));

        assertThat(problem.text()).isEqualTo("The certificate of a:1 ended at 1970-01-01T00:01:00Z.");
        assertThat(problem.values()).isEqualTo(Map.of("endsMillis", "60000"));
    }

    @Test
    void insertsValuesLiterally() {
        Problem problem = Reason.MIRROR_CUT.warning("[::1]:8848", Map.of("cause", "{subject} $1 \\"));

        assertThat(problem.text()).isEqualTo("The mirror has no connection to [::1]:8848: {subject} $1 \\");
    }

    @Test
    void aMissingValueHidesNoProblem() {
        assertThat(Reason.MIRROR_CUT.warning("a:1").text()).isEqualTo("The mirror has no connection to a:1: ?");
        assertThat(Reason.values())
                .allSatisfy(reason -> assertThat(reason.warning("a:1").text()).doesNotContain("{"));
    }
}

package io.registry.server.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.registry.server.replay.PinnedScript.Directive;
import io.registry.server.replay.PinnedScript.Exchange;
import io.registry.server.replay.PinnedScript.Step;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the text of every route's responses with {@code replay/pinned.txt}, so field order, nulls and number formats count.
 * To pin a new route, append its requests to that file without responses: the failure prints the lines to put in their place.
 */
@Tag("slow")
@Tag("contract")
class PinnedResponsesTest {

    /** Nothing may expire while the script runs, and one lost client must be enough for a hold. */
    private static final String[] OPTIONS = {
        "--registry.access.mode=report",
        "--registry.empty-service.expire-after=1h",
        "--registry.override.incarnation-gap=1h",
        "--registry.connection.idle-probe-after=1h",
        "--registry.loss-guard.instances=4",
        "--registry.loss-guard.addresses=1",
        "--registry.loss-guard.window=5m",
        "--registry.loss-guard.hold=5m"
    };

    private static final Set<String> NEED_A_CLUSTER = Set.of(
            "POST /v3/admin/core/cluster/member",
            "DELETE /v3/admin/core/cluster/member",
            "POST /v3/admin/core/cluster/distro/service/repair");

    /** {@code CompanyLoginTest} has their successful calls. */
    private static final Set<String> NEED_A_LOGIN_SOURCE = Set.of(
            "POST /v3/auth/ldap/test",
            "GET /v1/auth/oidc/login",
            "GET /v1/auth/oidc/callback",
            "POST /v1/auth/oidc/session");

    private static final int EXCERPT_BEFORE = 60;
    private static final int EXCERPT_AFTER = 140;

    @Test
    void responsesAreAsRecorded() throws IOException {
        List<String> differences = new ArrayList<>();
        try (TestServer server = TestServer.start(OPTIONS);
                ScriptPlayer player = new ScriptPlayer(server)) {
            for (Step step : script().steps()) {
                if (step instanceof Directive directive) {
                    player.perform(directive.text());
                } else if (step instanceof Exchange exchange) {
                    String actual = player.send(exchange.request());
                    if (!actual.equals(exchange.response())) {
                        differences.add(describe(exchange, actual));
                    }
                }
            }
        }
        assertTrue(
                differences.isEmpty(),
                () -> differences.size() + " responses differ from pinned.txt\n\n" + String.join("\n", differences));
    }

    @Test
    void everyRouteIsRecorded() throws IOException {
        List<Exchange> exchanges = script().exchanges();
        List<String> gaps = new ArrayList<>();
        for (String row : lines("/access/mappings.txt")) {
            if (row.isBlank() || row.startsWith("#")) {
                continue;
            }
            String route = row.substring(0, row.indexOf('|')).strip().replaceAll(" +", " ");
            Pattern pattern = Pattern.compile(route.replace("{**}", ".+").replace("{}", "[^/]+"));
            List<Exchange> calls = exchanges.stream()
                    .filter(each -> pattern.matcher(each.route()).matches())
                    .toList();
            String success = row.endsWith(" 501") ? "501" : "200|204|302";
            if (!NEED_A_CLUSTER.contains(route)
                    && !NEED_A_LOGIN_SOURCE.contains(route)
                    && calls.stream().noneMatch(each -> hasStatus(each, success))) {
                gaps.add(route + ": no successful call");
            }
            if (calls.stream().allMatch(Exchange::hasParameters)) {
                gaps.add(route + ": no call without parameters");
            }
        }
        assertEquals(List.of(), gaps);
    }

    private static boolean hasStatus(Exchange exchange, String statuses) {
        String response = exchange.response();
        return response != null && response.substring(0, 3).matches(statuses);
    }

    private static String describe(Exchange exchange, String actual) {
        String recorded = exchange.response();
        if (recorded == null) {
            return "line " + exchange.line() + " has no response; replace it with\n"
                    + PinnedScript.format(exchange.request(), actual);
        }
        int at = Arrays.mismatch(recorded.toCharArray(), actual.toCharArray());
        return "line " + exchange.line() + ": " + exchange.request() + "\n  recorded: " + excerpt(recorded, at)
                + "\n  actual:   " + excerpt(actual, at) + "\n";
    }

    private static String excerpt(String text, int at) {
        int from = Math.max(0, at - EXCERPT_BEFORE);
        int to = Math.min(text.length(), at + EXCERPT_AFTER);
        return (from > 0 ? "..." : "")
                + text.substring(from, to).replace("\n", "\\n")
                + (to < text.length() ? "..." : "");
    }

    private static PinnedScript script() throws IOException {
        return PinnedScript.parse(lines("/replay/pinned.txt"));
    }

    private static List<String> lines(String resource) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(PinnedResponsesTest.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }
}

package io.registry.server.e2e.writes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After a write has reported a success, a read shows its change, also if the target was absent or only implied. Each write
 * route of {@code access/mappings.txt} needs such a case, or else a reason in this class.
 */
@Tag("protocols")
@Tag("slow")
class WriteRoutesTest {

    private static final String LOGIN = "it returns a token, which is not stored";
    private static final String DRY = "it only checks or previews";
    private static final String LOG = "no call reads a level; AliasesAndLogLevelsIT reads the log";
    private static final String MOVE = "clients need another member to move to; see ConnectionMigrationIT";
    private static final String MEMBERS = "it needs a cluster; see MembershipIT";

    /** Why no read of one server can show a change. */
    private static final Map<String, String> REASONS = Map.ofEntries(
            Map.entry("POST /v1/auth/login", LOGIN),
            Map.entry("POST /v1/auth/users/login", LOGIN),
            Map.entry("POST /v3/auth/user/login", LOGIN),
            Map.entry("POST /v1/auth/oidc/session", LOGIN),
            Map.entry("POST /v1/auth/users/admin", "it always answers code 409"),
            Map.entry("POST /v3/auth/user/admin", "it always answers code 409"),
            Map.entry("POST /v1/cs/configs/listener", "it is a long poll"),
            Map.entry("POST /v3/admin/cs/config/read", "it only reads"),
            Map.entry("POST /v3/admin/cs/config/listeners/batch", "it only reads"),
            Map.entry("POST /v3/auth/ldap/test", DRY),
            Map.entry("POST /v3/admin/ns/check/trial", DRY),
            Map.entry("POST /v3/admin/cs/config/check", DRY),
            Map.entry("POST /v3/admin/cs/config/changes/check", DRY),
            Map.entry("POST /v3/admin/cs/config/masks", DRY),
            Map.entry("POST /v3/admin/cs/config/syntax", DRY),
            Map.entry("POST /v3/admin/cs/config/clone/preview", DRY),
            Map.entry("POST /v3/admin/cs/config/import/preview", DRY),
            Map.entry("PUT /v1/ns/operator/log", LOG),
            Map.entry("PUT /v1/ns/ops/log", LOG),
            Map.entry("PUT /v2/ns/operator/log", LOG),
            Map.entry("PUT /v2/ns/ops/log", LOG),
            Map.entry("PUT /v3/admin/core/ops/log", LOG),
            Map.entry("PUT /v3/admin/cs/ops/log", LOG),
            Map.entry("PUT /v3/admin/ns/ops/log", LOG),
            Map.entry("POST /v3/admin/core/loader/reloadCurrent", MOVE),
            Map.entry("POST /v3/admin/core/loader/reloadClient", MOVE),
            Map.entry("POST /v3/admin/core/loader/smartReloadCluster", MOVE),
            Map.entry("GET /v2/core/loader/reloadCurrent", MOVE),
            Map.entry("GET /v2/core/loader/reloadClient", MOVE),
            Map.entry("GET /v2/core/loader/smartReloadCluster", MOVE),
            Map.entry("POST /v3/admin/core/cluster/member", MEMBERS),
            Map.entry("DELETE /v3/admin/core/cluster/member", MEMBERS),
            Map.entry("POST /v3/admin/core/cluster/upgrade/finalize", "it needs an upgrade; see RollingUpgradeIT"),
            Map.entry("POST /v3/admin/core/cluster/distro/service/repair", "one server cannot differ from others"),
            Map.entry("DELETE /v3/admin/cs/config/lost", "it needs a loss; see LostEntriesTest"),
            Map.entry("POST /v3/admin/core/ops/restore", "it needs an empty registry; see BackupIT"));

    /** Nacos 2 makes these changes with GET. */
    private static final Pattern WRITING_GET = Pattern.compile("GET /v2/core/loader/\\w*[rR]eload\\w*");

    private static final Cases CASES = new Cases();

    static {
        InstanceCases.addTo(CASES);
        ServiceCases.addTo(CASES);
        ConfigCases.addTo(CASES);
        AdminCases.addTo(CASES);
        EurekaCases.addTo(CASES);
    }

    private static TestServer server;

    /** One lost client is enough for a hold, and nothing expires between two reads. */
    @BeforeAll
    static void start() {
        server = TestServer.start(
                "--registry.access.mode=report",
                "--registry.empty-service.expire-after=1h",
                "--registry.loss-guard.instances=4",
                "--registry.loss-guard.addresses=1",
                "--registry.loss-guard.hold=5m");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    static Stream<String> routesWithCases() {
        return CASES.routes().stream();
    }

    @ParameterizedTest
    @MethodSource("routesWithCases")
    void aReadShowsWhatTheWriteReports(String route) {
        List<Trial> trials = new ArrayList<>();

        assertAll(route, CASES.at(route).stream().map(each -> () -> {
            Trial trial = new Trial(server, route);
            trials.add(trial);
            assertAll(each.target(), () -> each.steps().accept(trial));
        }));

        assertThat(trials).as("a case in which %s changes something", route).anyMatch(Trial::sawChange);
    }

    @Test
    void eachWriteRouteHasCasesOrAReason() throws IOException {
        List<String> covered = Stream.concat(CASES.routes().stream(), REASONS.keySet().stream())
                .toList();

        assertThat(covered).containsExactlyInAnyOrderElementsOf(writeRoutes());
    }

    /** {@code AccessMatrixTest} keeps the file equal to the server's routes. Those with status 501 serve nothing. */
    private static List<String> writeRoutes() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(WriteRoutesTest.class.getResourceAsStream("/access/mappings.txt"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(row -> !row.isBlank() && !row.startsWith("#") && !row.endsWith(" 501"))
                    .map(row -> row.substring(0, row.indexOf('|')).strip().replaceAll(" +", " "))
                    .filter(route -> !route.startsWith("GET ")
                            || WRITING_GET.matcher(route).matches())
                    .toList();
        }
    }
}

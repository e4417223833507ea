package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.ReleasedData;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Standalone servers on the data directories of releases. 1.0.0 has stored no level. */
@Tag("restarts")
@Tag("slow")
class FinalizeCommandTest {

    @Test
    void onlyTheLatestLevelWaitsForTheCommand() throws IOException {
        try (TestServer server = ReleasedData.open(ReleasedVersion.V1_0_0_FIRST)) {
            Shell shell = shell(server);
            server.stop();
            server.restart();
            assertThat(shell.ok("members")).containsPattern("WAY BACK\\R.* open\\R");
            assertThat(shell.ok("status")).contains("the way back is open", "  " + server.address() + ": ");
            shell.ok("token create early");
            assertThat(shell.ok("members --json")).contains("\"featureLevel\":14,\"finalized\":false");

            assertThat(shell.ok("upgrade finalize")).startsWith("the upgrade is finalized, at feature level 15");

            shell.ok("upgrade finalize");
            assertThat(shell.ok("members --json")).contains("\"finalized\":true");
            assertThat(shell.ok("status")).doesNotContain("way back");
            assertThat(shell.ok("members")).doesNotContain("WAY BACK");
        }
    }

    @Test
    void aDisablingGetsItsOwnExpiryOnlyOnceTheUpgradeIsFinalized() throws IOException {
        try (TestServer server = ReleasedData.open(ReleasedVersion.V1_0_0_FIRST)) {
            Shell shell = shell(server);
            Http http = server.http()
                    .header("Authorization", "Bearer " + server.http().login("nacos", "password of the release"));
            http.post("/v1/ns/instance?serviceName=tuned&ip=127.66.3.1&port=80&ephemeral=false")
                    .ok();
            http.put(
                            "/v3/admin/ns/override?serviceName=tuned&ip=127.66.3.1&port=80&scope=address&weight=7&expiresAfterSeconds=9000")
                    .ok();
            String disable = "disable -n public tuned 127.66.3.1:80";

            // A server of 2.0.0 would accept the call, and ignore its second expiry.
            List<String> methods = new CopyOnWriteArrayList<>();
            try (Stub watching = new Stub(exchange -> {
                methods.add(exchange.getRequestMethod());
                Stub.forward(exchange, server.address(), body -> body);
            })) {
                Shell watched =
                        Shell.at(watching.address()).with(ServerOptions.ADMIN_PASSWORD, "password of the release");
                String refusal = watched.run(disable + " --for 1h").is(2).err();
                assertThat(methods).doesNotContain("PUT");
                assertThat(refusal).contains("--for: ", "finalize");
            }
            assertThat(shell.run(disable).is(0).err()).contains("until the upgrade is finalized");

            shell.ok("upgrade finalize");
            assertThat(shell.run(disable).is(0).err()).doesNotContain("upgrade");
            assertThat(http.get("/v3/admin/ns/override/list", "serviceName", "tuned")
                            .ok())
                    .contains("\"enabledExpiresAtMillis\":0");
            shell.ok(disable + " --for 1h");
            Await.until(
                    "its expiry is audited",
                    Duration.ofSeconds(20),
                    () -> http.get("/v3/admin/core/ops/flight", "ip", "127.66.3.1")
                            .ok()
                            .contains("enabledExpiresAfterSeconds=3600"));
        }
    }

    @ParameterizedTest
    @CsvSource({"2.0.0, 13, open", "2.0.0, 14, open", "2.1.0, 15, closed"})
    void theWayBackIsClosedOnlyAboveTheBaseline(String version, int level, String wayBack) throws IOException {
        String summary = "{'code':0,'data':{'members':[{'figures':{'version':'" + version + "','featureLevel':" + level
                + ",'finalized':true}}," + "{'figures':{'version':'9.0.0'}}]}}";
        try (Stub server = new Stub(exchange -> RecordedNacos.send(exchange, 200, summary.replace('\'', '"')))) {
            assertThat(Shell.at(server.address()).ok("members")).containsPattern("WAY BACK\\R.* " + wayBack + "\\R");
        }
    }

    private static Shell shell(TestServer server) {
        return Shell.at(server.address()).with(ServerOptions.ADMIN_PASSWORD, "password of the release");
    }
}

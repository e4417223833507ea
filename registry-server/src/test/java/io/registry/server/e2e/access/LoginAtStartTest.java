package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.LDAPException;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.SmallDisk;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A starting node may not have loaded its users yet. Callers give up on a 403, so it must answer 503. */
@Tag("access")
@Tag("slow")
class LoginAtStartTest {

    @Test
    void aCorrectPasswordIsNeverDeniedOrTakenForADirectoryPassword() throws LDAPException {
        try (TestDirectory directory = new TestDirectory();
                TestServer server =
                        TestServer.start(TestDirectory.options(directory.port(), "--registry.access.mode=required"))) {
            String namesake = directory.person("nacos");
            Http http = server.http();
            server.stop();
            server.deleteData();

            server.launch();

            awaitLogin(http);
            assertThat(directory.binds(namesake)).isZero();

            http.post("/v1/auth/login", "username", "nacos", "password", "not-the-local-one");
            assertThat(directory.binds(namesake))
                    .as("another password goes there")
                    .isOne();
        }
    }

    @Test
    void aCorrectPasswordIsNotDeniedWhileTheAdministratorCannotBeStored() throws IOException {
        try (TestServer server =
                TestServer.start("--registry.access.mode=required", "--registry.raft.disk-reserve=32MB")) {
            Http http = server.http();
            server.stop();
            server.deleteData();
            try (SmallDisk disk = SmallDisk.of(server.dataDirectory().resolve("raft"), 48 << 20)) {
                // Leaves room to create the log, but less than the reserve.
                Path ballast = Files.write(disk.path().resolve("ballast"), new byte[24 << 20]);
                server.restart();

                assertThat(statuses(http)).containsExactly(503, 503, 503);
                assertThat(http.get("/v3/auth/user/list").body()).contains("the administrator is not set up yet");

                Files.delete(ballast);
                awaitLogin(http);
                server.stop();
            }
        }
    }

    private static void awaitLogin(Http http) {
        Await.until("logged in", Duration.ofMinutes(2), () -> {
            List<Integer> statuses = statuses(http);
            assertThat(statuses).isSubsetOf(200, 503);
            return statuses.equals(List.of(200, 200, 200));
        });
    }

    /** Returns no status while the port is closed. */
    private static List<Integer> statuses(Http http) {
        try {
            return List.of(
                    http.get("/v3/auth/user/list").statusCode(),
                    http.get("/v1/console/namespaces").statusCode(),
                    http.post("/v1/auth/login", "username", "nacos", "password", Administrator.PASSWORD)
                            .statusCode());
        } catch (UncheckedIOException e) {
            assertThat(e).hasCauseInstanceOf(ConnectException.class);
            return List.of();
        }
    }
}

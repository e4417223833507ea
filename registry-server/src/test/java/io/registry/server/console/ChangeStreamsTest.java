package io.registry.server.console;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("console")
@Tag("slow")
class ChangeStreamsTest {

    private static final String CATALOG = "admin/ns/catalog";

    /** The directory's timeout outlasts the test, so whatever arrives has not waited for it. */
    @Test
    void aStreamThatWaitsForTheDirectoryStallsNoOtherAndEnds() throws Exception {
        try (TestDirectory directory = new TestDirectory();
                CutProxy link = CutProxy.to(directory.port());
                TestServer server = TestServer.start(TestDirectory.options(
                        link.port(),
                        "--registry.access.mode=required",
                        "--registry.access.group-roles=ops=ROLE_ADMIN",
                        "--registry.access.ldap.timeout=60s"))) {
            directory.person("alice", "ops");
            AdminApi admin = AdminApi.of(server);
            AdminApi reader = admin.reader("bob", "public:*:*");
            try (AdminApi.Lines external = byPassword(server, "alice", TestDirectory.password("alice"))
                            .watch(CATALOG);
                    AdminApi.Lines local = byPassword(server, "bob", "bob").watch(CATALOG);
                    AdminApi.Lines byToken = reader.watch(CATALOG)) {
                external.await(0, "totalCount");
                link.silence();
                // The member then forgets that the password was right.
                admin.call("DELETE", "auth/user?username=ldap/alice");

                Await.until("the unchecked stream ends", AdminApi.WAIT, external.ended::isDone);
                admin.register("meanwhile", "127.1.0.1", "");
                local.await(0, "meanwhile");
                byToken.await(0, "meanwhile");
                link.cut();
                admin.call("DELETE", "auth/user?username=bob");
                byToken.await(0, "\"status\":403");
                Await.until("the other stream ends", AdminApi.WAIT, local.ended::isDone);
            }
        }
    }

    private static AdminApi byPassword(TestServer server, String user, String password) {
        return new AdminApi(server, Http.basic(user, password));
    }
}

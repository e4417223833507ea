package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** nacos-maintainer-client manages a server. It parses ids as numbers, and each start of the server draws other ones. */
@Tag("clients")
@Tag("long")
class MaintainerClientIT {
    private static final int STARTS = 5;
    private static final String DEPENDENCIES = """
            <dependencies>
              <dependency>
                <groupId>com.alibaba.nacos</groupId>
                <artifactId>nacos-maintainer-client</artifactId>
                <version>%s</version>
              </dependency>
            </dependencies>
            """;

    private final String release = ClientVersion.V3_2.artifactVersion();
    private final ForeignApplication script =
            ForeignApplication.compile("maintainer", release, DEPENDENCIES.formatted(release));

    @Test
    void managesServicesNamespacesBetasAndMembers() {
        try (TestServer server = TestServer.start();
                NamingClient application = NamingClient.on(server.port()).group("DEFAULT_GROUP");
                DrivenProcess tour = script.start("maintainer.Tour", server.address(), Administrator.PASSWORD)) {
            application.register("live", "127.0.7.1", 80);
            application.subscribe("live");

            assertThat(tour.call("go")).as(tour::printed).containsExactly("0");
        }
    }

    @Test
    void publishesListsSearchesAndReadsHistoryAcrossRestarts() {
        try (TestServer server = TestServer.start();
                DrivenProcess client = script.start("maintainer.Script", server.address())) {
            List<String> names = new ArrayList<>();
            for (int start = 0; start < STARTS; start++) {
                String name = "entry" + start;
                names.add(name);
                assertThat(client.call("create", name, "first")).containsExactly("true");
                server.stop();
                server.restart();
                assertThat(client.call("publish", name, "redis" + start + "url"))
                        .containsExactly("true");

                assertThat(client.call("get", name))
                        .containsExactly("redis" + start + "url", "yaml", "shop", "Limits", "eu,pay");
                assertThat(client.call("list", "public")).isEqualTo(names);
                assertThat(client.call("search", "redis" + start)).containsExactly(name);
            }
            assertThat(client.call("listeners", "entry0")).containsExactly("config", "ip");
            assertThat(client.call("clone", "entry0", "staging")).containsExactly("1");
            assertThat(client.call("list", "staging")).containsExactly("entry0");
            assertThat(client.call("remove", "entry0")).containsExactly("true");
            assertThat(client.call("history", "entry0")).containsExactly("D:redis0url", "U:first", "I:first");
        }
    }
}

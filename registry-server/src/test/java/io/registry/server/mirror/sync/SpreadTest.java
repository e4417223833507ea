package io.registry.server.mirror.sync;

import static io.registry.server.mirror.sync.MirrorLinks.awaitSpread;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.console.AdminApi;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.nacos.Application;
import io.registry.server.testkit.nacos.Nacos;
import io.registry.server.testkit.nacos.StandIn;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three members mirror three nodes of {@link Nacos}, of which only one can be reached at first. */
@Tag("migration")
@Tag("long")
class SpreadTest {

    private final String service = "orders-" + UUID.randomUUID();

    @Test
    void membersSpreadSoThatANodeLossKeepsAllCopies() {
        try (Nacos nacos = Nacos.open(StandIn.Version.V2, 3, Duration.ZERO)) {
            var unused = nacos.staged();
            List<CutProxy> link = nacos.link();
            link.get(1).cut();
            link.get(2).cut();
            try (TestCluster cluster = TestCluster.start(3, nacos.mirrorOptions(3));
                    Application here = Application.at(cluster.node(0).port());
                    Application there = Application.at(nacos)) {
                AdminApi api = AdminApi.of(cluster.node(0));
                here.register(service, "127.0.4.1");
                there.subscribe(service);
                there.await(service, "copy of 127.0.4.1");
                awaitSpread(api, link.subList(0, 1));
                there.forget();

                link.get(1).restore();
                awaitSpread(api, link.subList(0, 2));
                link.get(2).restore();
                awaitSpread(api, link);
                link.get(0).cut();
                awaitSpread(api, link.subList(1, 3));

                here.register(service, "127.0.4.1", "127.0.4.2");
                there.await(service, "copy of 127.0.4.1", "copy of 127.0.4.2");
                assertThat(there.lists(service)).allMatch(list -> list.contains("copy of 127.0.4.1"));
            }
        }
    }
}

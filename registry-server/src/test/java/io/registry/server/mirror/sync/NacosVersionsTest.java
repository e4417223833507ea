package io.registry.server.mirror.sync;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.nacos.Application;
import io.registry.server.testkit.nacos.Nacos;
import io.registry.server.testkit.nacos.StandIn;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A mirror from its start to its end, beside each version of {@link Nacos}, with short times to hold and to settle. */
@Tag("migration")
@Tag("long")
class NacosVersionsTest {

    @ParameterizedTest
    @EnumSource
    void mirrorImportsExistingServicesAndLeavesNoStaleCopies(StandIn.Version version) {
        String service = "orders-" + UUID.randomUUID();
        try (Nacos nacos = Nacos.open(version, 1, StandIn.GATHER);
                Application there = Application.at(nacos)) {
            there.register(service, "127.0.5.1", "127.0.5.2");
            there.subscribe(service);
            CutProxy link = nacos.link().get(0);
            try (TestServer server = TestServer.start(
                            nacos.mirrorOptions(1, "--registry.mirror.hold=5s", "--registry.mirror.settle=1s"));
                    Application here = Application.at(server.port())) {
                // Nobody here has asked for the service, so only Nacos's list can have named it.
                Await.until("the service is imported", Duration.ofMinutes(1), () -> here.count(service) == 2);
                here.subscribe(service);
                here.register(service, "127.0.4.1");
                there.await(service, "copy of 127.0.4.1", "127.0.5.1", "127.0.5.2");

                // What left during a cut goes after it.
                link.cut();
                there.register(service, "127.0.5.1");
                link.restore();
                here.await(service, "127.0.4.1", "copy of 127.0.5.1");

                // A link that stays silent ends the copies on both sides.
                link.silence();
                here.await(service, "127.0.4.1");
                there.await(service, "127.0.5.1");
                link.restore();
                here.await(service, "127.0.4.1", "copy of 127.0.5.1");
                there.await(service, "copy of 127.0.4.1", "127.0.5.1");

                server.stop();
                there.await(service, "127.0.5.1");
            }
        }
    }
}

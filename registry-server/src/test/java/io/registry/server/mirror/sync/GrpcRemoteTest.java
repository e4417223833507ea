package io.registry.server.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.client.runtime.ClientThreads;
import io.registry.client.server.ServerAddress;
import io.registry.client.server.ServerList;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedServer.class)
@Tag("node")
class GrpcRemoteTest {

    private static final int PORT_OFFSET = 1000;
    private static final Duration SOON = Duration.ofSeconds(20);

    private final ClientThreads runtime = new ClientThreads();
    private final List<String> visited = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        runtime.close();
    }

    @Test
    void linkDoesNotReturnToAServerToWhichItConnectedLately(TestServer server) {
        try (CutProxy first = CutProxy.to(server.port());
                CutProxy second = CutProxy.to(server.port());
                CutProxy third = CutProxy.to(server.port())) {
            List<ServerAddress> all = Stream.of(first, second, third)
                    .map(proxy -> ServerAddress.parse(proxy.address()))
                    .toList();
            ServerList servers = new ServerList(all, 0);
            Login login = new Login(runtime, config(all), servers, null);
            GrpcRemote remote = new GrpcRemote(runtime, GrpcRemote.config(PORT_OFFSET, null), servers, login, "public");
            second.cut();
            third.cut();
            runtime.loop().execute(() -> remote.start(new Visits(remote)));
            Await.until("connected", SOON, () -> visited.size() == 1);
            second.restore();
            third.restore();

            runtime.loop().execute(() -> remote.tryMove(all.get(1)));
            Await.until("moved", SOON, () -> visited.size() == 2);
            runtime.loop().execute(() -> {
                remote.tryMove(all.get(0));
                remote.tryMove(all.get(2));
            });
            Await.until("moved again", SOON, () -> visited.size() == 3);

            assertThat(visited).containsExactly(first.address(), second.address(), third.address());
            runtime.loop()
                    .call(() -> {
                        remote.close();
                        return CompletableFuture.completedFuture(true);
                    })
                    .join();
        }
    }

    private static MirrorConfig config(List<ServerAddress> servers) {
        return new MirrorConfig(
                servers,
                "",
                "",
                List.of(),
                MirrorConfig.Direction.BOTH,
                false,
                SOON,
                SOON,
                SOON,
                "/nacos",
                PORT_OFFSET,
                null);
    }

    private final class Visits implements Remote.Listener {

        private final GrpcRemote remote;

        Visits(GrpcRemote remote) {
            this.remote = remote;
        }

        @Override
        public void connected() {
            visited.add(remote.server());
        }

        @Override
        public void lost() {}
    }
}

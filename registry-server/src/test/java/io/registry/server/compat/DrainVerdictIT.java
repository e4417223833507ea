package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The hook of {@code docs/deploy.md} and {@code drain --wait} agree, and confirm only what is true. */
@Tag("routing")
class DrainVerdictIT {

    private static final String DRAINED = "127.0.8.1";
    private static final String OTHER = "127.0.8.2";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    @AutoClose
    private static final TestServer SERVER = TestServer.fork();

    @Test
    @Tag("long")
    void justAfterARestartBothWaitForAConsumerThatHasNotReconnected(@TempDir Path cache) throws InterruptedException {
        for (String ip : List.of(DRAINED, OTHER)) {
            SERVER.http()
                    .post(
                            "/v1/ns/instance",
                            "serviceName",
                            "stock",
                            "ip",
                            ip,
                            "port",
                            80,
                            "metadata",
                            "{\"enableClientBeat\":\"true\"}")
                    .ok();
        }
        try (CutProxy link = CutProxy.to(SERVER.port());
                NamingService consumer = RegistryClient.builder()
                        .serverAddr(link.address())
                        .cacheDirectory(cache)
                        .build()) {
            assertThat(consumer.getAllInstances("stock")).hasSize(2);
            link.cut();
            SERVER.stop();
            SERVER.restart();

            List<CompletableFuture<List<Instance>>> listsAtConfirmation = drains(DRAINED)
                    .map(drain -> CompletableFuture.runAsync(drain, NEW_THREAD)
                            .thenApply(done -> consumer.getAllInstances("stock")))
                    .toList();
            // The longest delay between the client's attempts to reconnect.
            Thread.sleep(3_000);
            link.restore();

            for (CompletableFuture<List<Instance>> list : listsAtConfirmation) {
                assertThat(list.join()).extracting(Instance::ip).containsExactly(OTHER);
            }
        }
    }

    @Test
    void bothExcuseTheSubscriberOfAServiceThatTheAddressHasLeft() {
        String ip = "127.0.8.3";
        try (NamingClient client = NamingClient.on(SERVER.port())) {
            client.register("retired", ip, 80);
            client.subscribe("retired");
            client.deregister("retired", ip, 80);
            Await.until(
                    "the empty list is acknowledged",
                    PATIENCE,
                    () -> SERVER.http()
                            .get("/v3/admin/ns/consumers", "ip", ip)
                            .ok()
                            .contains("last-instance"));

            drains(ip).forEach(Runnable::run);
        }
    }

    /** Each fails unless it ends with status 0. */
    private static Stream<Runnable> drains(String ip) {
        String token = SERVER.http().login("nacos", Administrator.PASSWORD);
        Shell shell = Shell.at(SERVER.address()).with(ServerOptions.TOKEN, token);
        return Stream.of(
                () -> new DeployGuide(SERVER.address(), token).runHook(ip), () -> shell.ok("drain " + ip + " --wait"));
    }
}

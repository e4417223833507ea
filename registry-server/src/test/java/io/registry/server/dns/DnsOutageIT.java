package io.registry.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Counts the failed calls through all recipes of {@code docs/dns.md}, side by side, while members stop and start. While
 * a member is left, forwarders must also resolve new names. Each phase ends when all programs call a new provider, so
 * none passes by keeping its first answer.
 */
@Tag("routing")
@Tag("long")
class DnsOutageIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final int dnsPort = Ports.free();
    private final int providerPort = Ports.free();
    private final List<HttpServer> providers = new ArrayList<>();
    private final List<DnsRecipe.Running> programs = new ArrayList<>();
    private final List<RecipeCaller> callers = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean asksNewNames = true;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void start() throws IOException {
        Stream.of(DnsRecipe.values()).forEach(DnsRecipe::program);
        cluster = TestCluster.forkApart(3, "--registry.dns.port=" + dnsPort);
        List<String> hosts = cluster.nodes().stream().map(TestServer::host).toList();
        for (DnsRecipe recipe : DnsRecipe.values()) {
            DnsRecipe.Running program =
                    recipe.start(cluster.node(0).logFile().resolveSibling("."), hosts, dnsPort, "orders");
            programs.add(program);
            callers.add(new RecipeCaller(program, providerPort, threads));
        }
        var unused = timer.scheduleWithFixedDelay(this::call, 0, 500, TimeUnit.MILLISECONDS);
        scaleOut();
        callers.forEach(RecipeCaller::count);
    }

    @AfterEach
    void end() {
        timer.shutdownNow();
        threads.shutdownNow();
        programs.forEach(DnsRecipe.Running::close);
        providers.forEach(provider -> provider.stop(0));
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noCallFails() throws IOException, InterruptedException {
        cluster.node(0).kill();
        // Longer than HAProxy keeps an answer by default.
        TimeUnit.SECONDS.sleep(35);
        endPhase("one member lost");

        cluster.heal();
        for (TestServer member : cluster.nodes()) {
            member.stop();
            member.restart();
            renew();
        }
        asksNewNames = false;
        endPhase("rolling restart");

        cluster.nodes().forEach(TestServer::kill);
        TimeUnit.SECONDS.sleep(80);
        cluster.heal();
        // A Eureka client returns with its next heartbeat.
        TimeUnit.SECONDS.sleep(30);
        endPhase("outage");

        assertThat(failures).isEmpty();
    }

    private void call() {
        callers.forEach(RecipeCaller::startCall);
        if (asksNewNames) {
            callers.forEach(RecipeCaller::startNewLookup);
        }
    }

    private void endPhase(String phase) throws IOException {
        scaleOut();
        for (RecipeCaller caller : callers) {
            RecipeCaller.Count count = caller.count();
            String line = "%s, %s: %d of %d failed"
                    .formatted(phase, caller.recipe(), count.failures().size(), count.calls());
            System.out.println(line);
            if (!count.failures().isEmpty()) {
                failures.add(line + ", first at " + count.failures().get(0));
            }
        }
    }

    private void scaleOut() throws IOException {
        String ip = "127.0.6." + (providers.size() + 1);
        HttpServer provider = HttpServer.create(new InetSocketAddress(ip, providerPort), 0);
        provider.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Provider", ip);
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        provider.start();
        providers.add(provider);
        renew();
        for (RecipeCaller caller : callers) {
            Await.until(caller.recipe() + " calls " + ip, PATIENCE, () -> caller.hasReached(ip));
        }
    }

    /** Gives each provider another lease of 90 s. */
    private void renew() {
        for (HttpServer provider : providers) {
            String json = """
                    {"instance": {"app": "orders", "hostName": "%s", "port": {"$": %d, "@enabled": "true"}}}
                    """.formatted(provider.getAddress().getHostString(), providerPort);
            cluster.node(1).http().json(json).post("/eureka/apps/orders").expect(204);
        }
    }
}

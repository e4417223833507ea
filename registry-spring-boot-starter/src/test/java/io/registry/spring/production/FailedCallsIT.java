package io.registry.spring.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.registry.junit.Registry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;

/** With the manual's settings and retries, no call that is safe to repeat fails, whatever happens to one provider or the registry. */
@Tag("long")
@Tag("spring")
class FailedCallsIT {

    private static final int CALLS_MIN = 2_000;

    /** Longer than the registry keeps the instances of a client that is away. */
    private static final Duration OUTAGE = Duration.ofSeconds(80);

    /** Longer than a client keeps the instances that a restarted registry does not list. */
    private static final Duration AFTERMATH = Duration.ofSeconds(12);

    private final Registry registry = Registry.started();
    private final RestClient admin = RestClient.create("http://" + registry.serverAddr() + "/nacos");
    private final List<Process> providers = new ArrayList<>();
    private final List<Consumers> consumers = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final Path directory;
    private volatile String event = "start";

    FailedCallsIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stopAll() throws InterruptedException {
        try (registry) {
            for (Process provider : providers) {
                provider.destroyForcibly().waitFor();
            }
            finishCalls();
            consumers.forEach(Consumers::close);
        }
    }

    @Test
    void noCallFailsThroughDeploymentsCrashesAndOutages() throws Exception {
        Process drained = provider("0s");
        Process terminated = provider("0s");
        startConsumers("early");
        awaitCallsTo(drained);
        awaitCallsTo(terminated);

        begin("drain");
        drain(drained);
        terminate(drained);

        begin("slow runner");
        Process frozen = provider("15s");

        begin("registry restart");
        registry.restart();
        awaitRecovery();

        begin("outage");
        registry.kill();
        startConsumers("late");
        Thread.sleep(OUTAGE.toMillis());
        registry.start();
        awaitRecovery();

        begin("freeze");
        signal("STOP", frozen);
        until("it is unlisted", () -> listedPort(frozen) == 0);
        signal("CONT", frozen);
        until("it is listed again", () -> listedPort(frozen) > 0);
        awaitRecovery();

        begin("SIGTERM");
        terminate(terminated);

        begin("kill -9");
        Process killed = provider("0s");
        killed.destroyForcibly().waitFor();
        until("it is unlisted", () -> listedPort(killed) == 0);

        until("enough calls are made", () -> callers.stream().allMatch(each -> each.ended() >= CALLS_MIN));
        List<String> failures = finishCalls();
        System.out.println("in all: " + callers);
        assertThat(failures).isEmpty();
    }

    private void begin(String next) {
        System.out.println("after " + event + ": " + callers);
        event = next;
    }

    /** Starts a provider whose runner takes this long, and returns once it gets calls. */
    private Process provider(String loading) throws IOException {
        String name = "orders-" + providers.size();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx128m",
                "-cp",
                System.getProperty("java.class.path"),
                Orders.class.getName()));
        command.addAll(Manual.arguments(
                registry.serverAddr(),
                directory.resolve(name),
                "spring.application.name=orders",
                "loading=" + loading));
        Path log = Path.of("target", name + ".log");
        Process provider = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        providers.add(provider);
        until("a provider is listed", () -> {
            assertThat(provider.isAlive()).as("the provider of %s runs", log).isTrue();
            return listedPort(provider) > 0;
        });
        awaitCallsTo(provider);
        return provider;
    }

    private void startConsumers(String name) throws IOException {
        Consumers started = new Consumers(name, registry.serverAddr(), directory);
        consumers.add(started);
        started.calls().forEach((kind, call) -> callers.add(new Caller(name + " " + kind, () -> event, call)));
    }

    private void awaitCallsTo(Process provider) {
        until("all consumers call a provider", () -> callers.stream().allMatch(each -> each.hasReached(provider)));
    }

    private void awaitRecovery() throws InterruptedException {
        until(
                "the consumers are connected",
                () -> consumers.stream().allMatch(each -> each.naming().status().healthy()));
        Thread.sleep(AFTERMATH.toMillis());
    }

    private void drain(Process provider) {
        String address = "?ip=127.0.0.1&port=" + listedPort(provider);
        admin.put().uri("/v3/admin/ns/drain" + address).retrieve().toBodilessEntity();
        until(
                "no consumer has it",
                () -> get("/v3/admin/ns/consumers" + address)
                                .findValue("totalCount")
                                .asInt()
                        == 0);
    }

    private void terminate(Process provider) throws IOException, InterruptedException {
        signal("TERM", provider);
        until("the provider has ended", () -> !provider.isAlive());
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Returns 0 if the registry does not list the provider. */
    private int listedPort(Process provider) {
        for (JsonNode host : get("/v1/ns/instance/list?serviceName=orders").path("hosts")) {
            if (host.at("/metadata/pid").asLong() == provider.pid()) {
                return host.path("port").asInt();
            }
        }
        return 0;
    }

    private JsonNode get(String path) {
        return Objects.requireNonNull(admin.get().uri(path).retrieve().body(JsonNode.class));
    }

    private List<String> finishCalls() throws InterruptedException {
        List<String> failures = new ArrayList<>();
        for (Caller caller : callers) {
            failures.addAll(caller.finish());
        }
        return failures;
    }

    private void until(String what, Callable<Boolean> condition) {
        await(event + ": " + what)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .atMost(Duration.ofMinutes(3))
                .until(condition);
    }
}

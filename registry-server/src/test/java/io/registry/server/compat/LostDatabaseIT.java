package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.registry.api.model.PreservedMetadata;
import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Real applications on three members with a login lose their database. The provider with the starter says so itself, and the
 * namespace's default check finds the others. The test serves the health endpoints of Dubbo's providers.
 */
@Tag("routing")
@Tag("long")
class LostDatabaseIT {

    private static final String USER = "shop";
    private static final String PASSWORD = USER;
    private static final String PATH = "/actuator/health";
    private static final String SERVICE = Framework.SERVICE;
    private static final List<String> WEB_CALL = List.of("call", SERVICE);
    private static final List<String> DUBBO_CALL = List.of("hello");
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** So many answers in a row from one of two providers are no chance. */
    private static final int ALONE = 30;

    /** {@code database} takes whether that is up. */
    private record Provider(String answer, Consumer<Boolean> database) {}

    private record Caller(SteadyCalls calls, List<String> command, Provider first, Provider second) {

        void awaitOnly(Provider provider) {
            calls.awaitAnswers(command, provider.answer(), ALONE);
        }

        void awaitBoth() {
            calls.awaitAnswers(command, first.answer(), 1);
            calls.awaitAnswers(command, second.answer(), 1);
            calls.awaitAnswers(command, first.answer(), 1);
        }
    }

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Caller> callers = new ArrayList<>();
    private final TestCluster cluster = open(
            TestCluster.fork(3, "--registry.access.mode=required", "--registry.health-check.networks=127.0.0.0/8"));

    @TempDir
    Path files;

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void sickProvidersLoseTheirCallsUnlessAllAreSick() throws IOException {
        var unused = cluster.node(0).http().newUser(USER, "public:*:*", "rw");
        startWebApplications();
        startDubboApplications();
        callers.forEach(each -> each.calls().begin(each.command()));
        callers.forEach(Caller::awaitBoth);

        // The starter needs no check.
        List<Caller> web = callers.subList(0, 2);
        web.get(0).second().database().accept(false);
        web.forEach(each -> each.awaitOnly(each.first()));
        assertThat(marks(cluster.node(0), PreservedMetadata.UNHEALTHY)).containsExactly("db");
        web.get(0).second().database().accept(true);
        web.forEach(Caller::awaitBoth);

        Shell operator = Shell.at(cluster.addresses())
                .with(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD)
                .with("REGISTRY_CLI_NAMESPACE", "public");
        Await.until(
                "all pass the trial",
                PATIENCE,
                () -> operator.run("check set-default --dry-run --http", PATH)
                        .out()
                        .contains("4 healthy"));
        System.out.println(operator.ok("check set-default --http", PATH));
        callers.forEach(each -> each.first().database().accept(false));
        callers.forEach(each -> each.awaitOnly(each.second()));

        TestServer killed = ownerOfAlibabasProvider(cluster.node(0));
        TestServer living = cluster.nodes().stream()
                .filter(each -> !each.equals(killed))
                .findFirst()
                .orElseThrow();
        callers.forEach(each -> each.calls().takeAnswers());
        killed.kill();
        Await.until("the provider has moved", PATIENCE, () -> trial(living).anyMatch(LostDatabaseIT::isAlibabas));
        for (Caller each : callers) {
            each.calls().awaitCount(each.calls().count() + 4 * ALONE);
            assertThat(each.calls().takeAnswers()).containsExactly(each.second().answer());
        }
        assertThat(marks(living, PreservedMetadata.CHECK_FAILED)).containsExactly("HTTP 503");

        callers.forEach(each -> each.first().database().accept(true));
        callers.forEach(Caller::awaitBoth);

        callers.forEach(each -> Stream.of(each.first(), each.second())
                .forEach(provider -> provider.database().accept(false)));
        Await.until(
                "all are sick",
                PATIENCE,
                () -> marks(living, PreservedMetadata.CHECK_FAILED).size() == 2);
        for (Caller each : callers) {
            each.calls().awaitCount(each.calls().count() + 4 * ALONE);
            each.awaitBoth();
        }

        callers.forEach(each -> each.first().database().accept(true));
        callers.forEach(each -> each.awaitOnly(each.first()));
        for (Caller each : callers) {
            System.out.println(each.command() + ": " + each.calls().summary());
            each.calls().assertNoFailure();
        }
    }

    private void startWebApplications() {
        List<String> alibaba = List.of(
                "--spring.cloud.nacos.server-addr=" + cluster.addresses(),
                "--spring.cloud.nacos.username=" + USER,
                "--spring.cloud.nacos.password=" + PASSWORD);
        List<String> starter = List.of(
                "--registry.client.server-addr=" + cluster.addresses(),
                "--registry.client.username=" + USER,
                "--registry.client.password=" + PASSWORD,
                "--registry.client.group=spring");
        SpringRelease release = SpringFramework.LATEST;
        Provider first = startWebProvider(
                release.compile("spring-database", "org.springframework.boot:spring-boot-starter-actuator"),
                "alibaba",
                alibaba,
                "--spring.cloud.nacos.discovery.group=spring",
                "--spring.cloud.nacos.discovery.ip=127.0.0.1",
                "--management.server.port=" + Ports.free());
        Provider second = startWebProvider(
                release.compileValidatingWithStarter("spring-database", files.resolve("provider")),
                "starter",
                starter,
                "--registry.registration.ip=127.0.0.1",
                "--management.endpoint.health.group.readiness.include=readinessState,db");
        DrivenProcess withAlibaba =
                new SpringFramework(cluster.addresses(), alibaba.get(1), alibaba.get(2)).startConsumer();
        callers.add(new Caller(open(new SteadyCalls(withAlibaba, PAUSE)), WEB_CALL, first, second));
        DrivenProcess withStarter = start(
                release.compileValidatingWithStarter("spring", files.resolve("consumer")),
                "consumer.Consumer",
                Stream.concat(
                        starter.stream(),
                        Stream.of("--spring.application.name=asker", "--spring.main.web-application-type=none")));
        callers.add(new Caller(open(new SteadyCalls(withStarter, PAUSE)), WEB_CALL, first, second));
    }

    private Provider startWebProvider(
            ForeignApplication application, String answer, List<String> settings, String... more) {
        List<String> common = List.of("--spring.application.name=" + SERVICE, "--server.port=0", "--answer=" + answer);
        DrivenProcess process = open(start(
                application,
                "provider.Provider",
                Stream.of(common, settings, List.of(more)).flatMap(List::stream)));
        return new Provider(answer, up -> process.call(up ? "up" : "down"));
    }

    private static DrivenProcess start(ForeignApplication application, String mainClass, Stream<String> arguments) {
        return application.start(mainClass, arguments.toArray(String[]::new));
    }

    private void startDubboApplications() throws IOException {
        ForeignApplication application = DubboFramework.compile();
        String registry =
                cluster.addresses().replaceFirst(",", "?backup=") + "&username=" + USER + "&password=" + PASSWORD;
        Provider first = startDubboProvider(application, registry, "first");
        Provider second = startDubboProvider(application, registry, "second");
        DrivenProcess consumer = application.start("greeting.Consumer", registry, "interface");
        callers.add(new Caller(open(new SteadyCalls(consumer, PAUSE)), DUBBO_CALL, first, second));
    }

    private Provider startDubboProvider(ForeignApplication application, String registry, String answer)
            throws IOException {
        AtomicBoolean up = new AtomicBoolean(true);
        HttpServer endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext(PATH, exchange -> {
            exchange.sendResponseHeaders(up.get() ? 200 : 503, -1);
            exchange.close();
        });
        endpoint.start();
        opened.push(() -> endpoint.stop(0));
        String parameter = "-Ddubbo.provider.parameters=[{management.port:"
                + endpoint.getAddress().getPort() + "}]";
        open(application.start(
                Map.of("JDK_JAVA_OPTIONS", parameter),
                "greeting.Provider",
                registry,
                "interface",
                answer,
                "dubbo-greeter",
                Integer.toString(Ports.free())));
        return new Provider(answer, up::set);
    }

    private TestServer ownerOfAlibabasProvider(TestServer asked) {
        String member = trial(asked)
                .filter(LostDatabaseIT::isAlibabas)
                .findFirst()
                .orElseThrow()
                .path("member")
                .asString();
        return cluster.nodes().stream()
                .filter(each -> each.address().equals(member))
                .findFirst()
                .orElseThrow();
    }

    /** Only that one has a management port. */
    private static boolean isAlibabas(JsonNode probed) {
        return probed.path("port").asInt() != probed.path("probedPort").asInt();
    }

    private static Stream<JsonNode> trial(TestServer node) {
        return node.http()
                .post("/v3/admin/ns/check/trial", "serviceName", "spring@@" + SERVICE, "type", "HTTP", "path", PATH)
                .data()
                .path("probed")
                .valueStream();
    }

    private static List<String> marks(TestServer node, String key) {
        return node
                .http()
                .get("/v3/admin/ns/catalog/service", "serviceName", "spring@@" + SERVICE)
                .data()
                .findValues("registered")
                .stream()
                .flatMap(registered -> registered.findValuesAsString(key).stream())
                .toList();
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }
}

package io.registry.server.compat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What the consumers of other frameworks make of a sick instance. The test speaks for each provider, with a newer
 * registration of its address.
 */
@Tag("clients")
@Tag("long")
class SickInstancesIT {

    /** So many answers in a row from one of two providers are no chance. */
    private static final int ALONE = 50;

    private static final Duration PAUSE = Duration.ofMillis(10);

    @AutoClose
    private final TestServer server = TestServer.start();

    @TempDir
    Path cache;

    private record Provider(String answer, Predicate<Instance> isListedAs) {}

    @ParameterizedTest
    @CsvSource({
        "3.3.5, 2.5.1, instance, greeter",
        "3.3.5, 2.5.1, interface, providers:greeting.Greeting::",
        "3.2.16, 2.2.4, instance, greeter"
    })
    @SuppressWarnings("try") // the providers only have to run
    void dubboCallsASickProviderOnlyIfAllAre(String dubbo, String client, String mode, String service) {
        ForeignApplication application = new DubboRelease(dubbo, client).compile();
        int port = Ports.free();
        try (DrivenProcess first = startDubbo(application, mode, "first", port);
                DrivenProcess second = startDubbo(application, mode, "second", Ports.free());
                SteadyCalls calls =
                        new SteadyCalls(application.start("greeting.Consumer", server.address(), mode), PAUSE)) {
            sicken(
                    calls,
                    List.of("hello"),
                    service,
                    "DEFAULT_GROUP",
                    new Provider("first", each -> each.port() == port),
                    new Provider("second", each -> each.port() != port));
        }
    }

    @Test
    @SuppressWarnings("try") // the providers only have to run
    void dubboKeepsAnInterfaceThatOnlyASickProviderExports() {
        ForeignApplication application = new DubboRelease("3.3.5", "2.5.1").compile();
        int port = Ports.free();
        List<String> newVersion = List.of("2.0");
        try (DrivenProcess old = startDubbo(application, "instance", "old", Ports.free());
                DrivenProcess next = application.start(
                        Map.of("JAVA_TOOL_OPTIONS", "-Dgreeting.version=2.0"),
                        "greeting.Provider",
                        server.address(),
                        "instance",
                        "next",
                        "greeter",
                        Integer.toString(port));
                NamingService naming = RegistryClient.builder()
                        .serverAddr(server.address())
                        .cacheDirectory(cache)
                        .build()) {
            Instance listed = naming.getAllInstances("greeter", false).stream()
                    .filter(each -> each.port() == port)
                    .findFirst()
                    .orElseThrow();
            naming.registerInstance("greeter", listed.withSickness("db"));

            try (SteadyCalls calls =
                    new SteadyCalls(application.start("greeting.Consumer", server.address(), "instance"), PAUSE)) {
                calls.begin(List.of("hello"));
                calls.awaitAnswers(List.of("hello"), "old", ALONE);
                calls.begin(newVersion);
                calls.awaitAnswers(newVersion, "next", ALONE);
                calls.assertNoFailure();
            }
        }
    }

    private DrivenProcess startDubbo(ForeignApplication application, String mode, String name, int port) {
        return application.start("greeting.Provider", server.address(), mode, name, "greeter", Integer.toString(port));
    }

    @Test
    @SuppressWarnings("try") // the providers only have to run
    void springCloudAlibabaCallsASickProviderOnlyIfAllAre() {
        SpringFramework framework = new SpringFramework(server.address());
        Framework.Provider first = framework.startProvider("east", "127.1.0.1", false);
        try (DrivenProcess ofFirst = first.process()) {
            Framework.Provider second = framework.startProvider("east", "127.1.0.2", false);
            try (DrivenProcess ofSecond = second.process();
                    SteadyCalls calls = new SteadyCalls(framework.startConsumer(), PAUSE)) {
                sicken(
                        calls,
                        framework.call(),
                        Framework.SERVICE,
                        "spring",
                        new Provider(first.answer(), each -> each.ip().equals(first.host())),
                        new Provider(second.answer(), each -> each.ip().equals(second.host())));
            }
        }
    }

    private void sicken(
            SteadyCalls calls, List<String> call, String service, String group, Provider first, Provider second) {
        calls.begin(call);
        calls.awaitAnswers(call, first.answer(), 1);
        calls.awaitAnswers(call, second.answer(), 1);
        try (NamingService naming = RegistryClient.builder()
                .serverAddr(server.address())
                .cacheDirectory(cache)
                .build()) {
            List<Instance> listed = naming.getAllInstances(service, group, false);
            Instance one =
                    listed.stream().filter(first.isListedAs()).findFirst().orElseThrow();
            Instance other =
                    listed.stream().filter(second.isListedAs()).findFirst().orElseThrow();

            naming.batchRegisterInstance(service, group, List.of(one.withSickness("db"), other));
            calls.awaitAnswers(call, second.answer(), ALONE);

            naming.batchRegisterInstance(service, group, List.of(one.withSickness("db"), other.withSickness("db")));
            calls.awaitAnswers(call, first.answer(), 1);
            calls.awaitAnswers(call, second.answer(), 1);

            naming.batchRegisterInstance(service, group, List.of(one, other.withSickness("db")));
            calls.awaitAnswers(call, first.answer(), ALONE);
            calls.assertNoFailure();
        }
    }
}

package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the client gets of the application's settings. */
class ClientSettingsTest {

    @RegisterExtension
    final Contexts contexts = new Contexts();

    @RegisterExtension
    final Logs logs = new Logs();

    /** Takes settings below {@code registry.client}, separated by spaces. */
    private Properties properties(String settings) {
        return properties(contexts.start(
                new StubClient(),
                Pattern.compile(" ")
                        .splitAsStream(settings)
                        .map(setting -> "registry.client." + setting)
                        .toArray(String[]::new)));
    }

    private static Properties properties(ConfigurableApplicationContext context) {
        return context.getBean(ClientSettings.class).properties();
    }

    @Test
    void unsetAndBlankSettingsKeepTheClientsDefaults() {
        TreeMap<Object, Object> all = new TreeMap<>(properties("endpoint= tls.trust= cache.directory="));
        // A machine with several networks has it.
        all.remove("registry.client-ip");

        assertThat(all)
                .hasToString(
                        "{namespace=public, namingLoadCacheAtStart=true, password=, project.name=orders, serverAddr=127.0.0.1:8848, username=}");
    }

    @Test
    void theRegisteredAddressIsDeclaredUnlessAnotherIsSet() {
        String registered = "registry.registration.ip=127.0.0.5";
        String other = "registry.client.properties.com.alibaba.nacos.client.local.ip=127.0.0.6";

        assertThat(properties(contexts.start(new StubClient(), registered)))
                .containsEntry("registry.client-ip", "127.0.0.5");
        assertThat(properties(contexts.start(new StubClient(), registered, other)))
                .doesNotContainKey("registry.client-ip");
    }

    @Test
    void theAddressOfTheServerThatIsRegisteredIsDeclared() {
        String web = "server.address=127.0.0.5";
        String grpc = "spring.grpc.server.address=127.0.0.6";

        assertThat(properties(contexts.start(new StubClient(), web, grpc)))
                .containsEntry("registry.client-ip", "127.0.0.5");
        assertThat(properties(contexts.start(new StubClient(), web, grpc, "spring.main.web-application-type=none")))
                .containsEntry("registry.client-ip", "127.0.0.6");
        assertThat(properties(contexts.start(new StubClient(), "server.address=0.0.0.0")))
                .doesNotContainEntry("registry.client-ip", "0.0.0.0");
    }

    @Test
    void everyTypedSettingArrives() {
        assertThat(properties("endpoint=list:81 endpoint-context-path=e endpoint-cluster-name=c context-path=/"
                        + " transport=HTTP grpc-port-offset=7 request-timeout=2s redo-interval=150"
                        + " push-empty-protection=true avoid-outliers=false cache.directory=d cache.load-at-start=false"
                        + " tls.enabled=true tls.trust=t tls.certificate=c tls.key=k"))
                .doesNotContainKey("serverAddr")
                .containsEntry("endpoint", "list")
                .containsEntry("endpointPort", "81")
                .containsEntry("endpointContextPath", "e")
                .containsEntry("endpointClusterName", "c")
                .containsEntry("contextPath", "/")
                .containsEntry("registry.transport", "http")
                .containsEntry("registry.grpc-port-offset", "7")
                .containsEntry("registry.request-timeout", "2000")
                .containsEntry("registry.redo-interval", "150")
                .containsEntry("namingPushEmptyProtection", "true")
                .containsEntry("registry.avoid-outliers", "false")
                .containsEntry("registry.cache-directory", "d")
                .containsEntry("namingLoadCacheAtStart", "false")
                .containsEntry("registry.tls", "true")
                .containsEntry("registry.tls-trust", "t")
                .containsEntry("registry.tls-certificate", "c")
                .containsEntry("registry.tls-key", "k");
    }

    @Test
    void defaultsOverrideNoClientProperty() {
        assertThat(properties(
                        "properties.endpoint=list properties.appName=own properties.namingLoadCacheAtStart=false"))
                .containsEntry("namingLoadCacheAtStart", "false")
                .containsEntry("endpoint", "list")
                .doesNotContainKeys("serverAddr", "project.name");
    }

    @Test
    void environmentVariablesSetClientProperties() {
        Map<String, Object> variables = Map.of(
                "REGISTRY_CLIENT_PROPERTIES_NAMINGLOADCACHEATSTART", "true",
                "REGISTRY_CLIENT_PROPERTIES_REGISTRY_REDOINTERVAL", "200",
                "REGISTRY_CLIENT_PROPERTIES_REGISTRY_MAX_MESSAGE_BYTES", "4096",
                "REGISTRY_CLIENT_PROPERTIES_NACOS_REMOTE_CLIENT_RPC_TLS_MUTUALAUTH", "true",
                "REGISTRY_CLIENT_PROPERTIES_NOSUCHNAME", "1",
                "REGISTRY_CLIENT_REQUESTTIMEOUT", "4s");

        Properties properties = properties(contexts.start(
                Contexts.with(new StubClient()).andThen(environment(variables)),
                "registry.client.properties.namingLoadCacheAtStart=false"));

        assertThat(properties)
                .containsEntry("namingLoadCacheAtStart", "true")
                .containsEntry("registry.redo-interval", "200")
                .containsEntry("registry.max-message-bytes", "4096")
                .containsEntry("nacos.remote.client.rpc.tls.mutualAuth", "true")
                .containsEntry("registry.request-timeout", "4000");
        assertThat(logs.with("nosuchname")).singleElement().asString().startsWith("WARN ignoring");
    }

    @Test
    void theClientChecksTheValueOfAnEnvironmentVariable() throws IOException {
        Map<String, Object> variables = Map.of("REGISTRY_CLIENT_PROPERTIES_NAMINGLOADCACHEATSTART", "maybe");

        try (RefusingPort registry = new RefusingPort()) {
            assertThatThrownBy(() -> contexts.start(
                            environment(variables),
                            "registry.client.server-addr=" + registry.address(),
                            "registry.client.properties.registry.grpc-port-offset=0"))
                    .hasStackTraceContaining("namingLoadCacheAtStart: maybe (expected: true or false)");
        }
    }

    private static Consumer<AnnotationConfigApplicationContext> environment(Map<String, Object> variables) {
        return context -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", variables));
    }

    @Test
    void everyDocumentedPropertyOfTheClientHasItsSpelling() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "reference", "client.md"));
        int table = page.indexOf("| `serverAddr`");
        List<String> names = page.substring(table, page.indexOf("\n\n", table))
                .lines()
                .flatMap(row -> Pattern.compile("`([^`]+)`")
                        .matcher(row.substring(0, row.indexOf('|', 1)))
                        .results())
                .map(name -> name.group(1))
                .toList();

        assertThat(names)
                .hasSizeGreaterThan(30)
                .allSatisfy(name -> assertThat(ClientSettings.spelling(
                                name.toLowerCase(Locale.ROOT).replace('-', '.')))
                        .contains(name));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            endpoint=list server-addr=a:1 | endpoint: list (expected: either this or server-addr, which is a:1)
            endpoint=http://list/x | endpoint: http://list/x (expected: host or host:port
            endpoint=list:0 | endpoint: list:0 (expected: host or host:port
            endpoint-cluster-name=c | endpoint-cluster-name: c (expected: only together with
            request-timeout=50ms | request-timeout: PT0.05S (expected: 100 ms to
            request-timeout=1s properties.namingRequestTimeout=5 | request-timeout: 1000 (expected: the value of
            tls.enabled=false tls.trust=t | tls.trust: t (expected: nothing while TLS is set to false)
            tls.certificate=c | tls.key: nothing (expected: the key of
            tls.key=k | tls.certificate: nothing (expected: the certificate of
            """)
    void aContradictionOrAMalformedValueFailsTheStart(String settings, String message) {
        assertThatThrownBy(() -> properties(settings)).hasStackTraceContaining("registry.client." + message);
    }

    @Test
    void labelsAreJoinedAndAValueCannotAddAnother() {
        assertThat(properties("labels.track=canary labels.Build_no.major=7 properties.registry.labels=a=b"))
                .containsEntry("registry.labels", "a=b,Build_no.major=7,track=canary");
        assertThat(properties(contexts.start(Contexts.with(new StubClient())
                        .andThen(environment(Map.of("REGISTRY_CLIENT_LABELS_TRACK", "Canary"))))))
                .containsEntry("registry.labels", "track=Canary");
        assertThatThrownBy(() -> properties("labels.track=a,b=c")).hasStackTraceContaining("label track: a,b=c");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            east | registry.client.zone= | east
            east | registry.client.zone=west | west
            east | registry.client.labels.zone=west | west
            east | registry.client.properties.nacos.app.conn.labels=a=b,zone=west | west
            east | registry.client.labels.timezone=utc | east
            east | registry.client.zone=* |
            far east | registry.client.zone= |
            """)
    void theZoneOfSpringCloudIsTheDefault(String cloud, String setting, @Nullable String zone) {
        ConfigurableApplicationContext context = contexts.start(
                new StubClient(),
                "spring.cloud.loadbalancer.zone=" + cloud,
                setting,
                "registry.registration.ip=127.0.0.1",
                "registry.registration.port=7001");

        assertThat(context.getBean(OwnInstance.class).getMetadata())
                .isEqualTo(zone == null ? Map.of() : Map.of("zone", zone));
        assertThat(logs.with("not sending spring.cloud.loadbalancer.zone")).hasSize(cloud.equals("east") ? 0 : 1);
    }

    @Test
    void theReleasedPrecedenceHoldsWithAWarning() {
        assertThat(properties("server-addr=a:1 properties.serverAddr=b:1 properties.endpoint=list password=secret"))
                .containsEntry("serverAddr", "b:1");

        assertThat(logs.with("WARN ignoring registry.client.")).hasSize(3).noneMatch(line -> line.contains("secret"));
    }

    @Test
    void editorsGetADescriptionAndADefaultOfEverySetting() throws IOException {
        Map<String, JsonNode> settings = new TreeMap<>();
        try (InputStream file =
                Files.newInputStream(Path.of("target", "classes", "META-INF", "spring-configuration-metadata.json"))) {
            JsonMapper.shared()
                    .readTree(file)
                    .path("properties")
                    .forEach(setting -> settings.put(setting.path("name").asString(), setting));
        }

        assertThat(settings)
                .containsKeys(
                        "registry.client.server-addr",
                        "registry.client.tls.trust",
                        "registry.registration.linger",
                        "registry.health.failure-status",
                        "registry.import.timeout",
                        "registry.grpc-resolver.enabled")
                .allSatisfy((name, setting) -> {
                    assertThat(setting.path("description").asString(""))
                            .as(name)
                            .endsWith(".");
                    assertThat(setting.has("defaultValue"))
                            .as(name)
                            .isNotEqualTo(setting.path("type").asString().startsWith("java.util.Map"));
                });
    }
}

package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Spring's properties that come along from a deployment of Nacos. */
@Tag("migration")
@Tag("slow")
class SpringSettingsTest {

    /** What the files of Nacos 1.4 to 3.x set or suggest, and other ways to lose the probes. */
    private static final List<String> IGNORED = List.of(
            "management.endpoints.web.exposure.include=prometheus",
            "management.endpoints.web.exposure.exclude=health,prometheus",
            "management.endpoints.web.base-path=/manage",
            "management.endpoint.health.enabled=false",
            "management.server.port=-1",
            "management.metrics.export.elastic.enabled=false",
            "management.metrics.export.influx.enabled=false",
            "management.security=false",
            "server.contextPath=/nacos",
            "server.error.include-message=ALWAYS",
            "server.max-http-header-size=524288",
            "server.tomcat.accesslog.enabled=true",
            "server.tomcat.accesslog.buffered=false",
            "server.tomcat.accesslog.pattern=%r",
            "server.tomcat.basedir=file:.",
            "spring.mvc.servlet.path=/mvc",
            "spring.security.enabled=false",
            "spring.sql.init.platform=mysql",
            "logging.level.com.alibaba.nacos=debug");

    @Test
    void aFileOfNacosLeavesProbesAndMetricsAndWritesNoAccessLog(@TempDir Path directory) throws IOException {
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Path file = Files.writeString(
                directory.resolve("nacos.properties"),
                String.join("\n", IGNORED) + "\nserver.tomcat.accesslog.directory=" + logs
                        + "\nserver.servlet.contextPath=/nacos\nserver.tomcat.mbeanregistry.enabled=true"
                        + "\nmanagement.metrics.tags.site=east");

        // Nacos's older start scripts pass this location, which replaces the file in our jar.
        try (TestServer server = TestServer.start("--spring.config.location=" + file.toUri())) {
            assertThat(server.passesProbe("readiness")).isTrue();
            assertThat(server.passesProbe("liveness")).isTrue();
            assertThat(get(server, "/actuator/health?password=hush")).contains("UP");
            assertThat(get(server, "/actuator/prometheus")).contains("registry_ready{site=\"east\"}");

            List<String> log = server.log().lines().toList();
            assertThat(IGNORED)
                    .allSatisfy(line -> assertThat(log)
                            .filteredOn(each -> each.contains(line.replaceFirst("=.*", "")))
                            .singleElement()
                            .asString()
                            .contains("not used: ", "nacos.properties"));
            assertThat(server.log())
                    .contains("passed to Spring unchecked: server.tomcat.mbeanregistry.enabled (")
                    .doesNotContain("hush", "server.servlet.contextPath", "server.shutdown");
        }
        assertThat(logs).isEmptyDirectory();
    }

    @Test
    void variablesAreFilteredLikeProperties() {
        ConfigurableEnvironment environment = variables(Map.of(
                "MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE", "prometheus",
                "SERVER_TOMCAT_ACCESSLOG_ENABLED", "true",
                "SERVER_SSL_KEY_PASSWORD", "hush"));

        List<String> warnings = SpringSettings.filter(environment, false);

        Binder binder = Binder.get(environment);
        assertThat(binder.bind("management.endpoints.web.exposure.include", String.class)
                        .isBound())
                .isFalse();
        assertThat(binder.bind("server.tomcat.accesslog.enabled", String.class).isBound())
                .isFalse();
        assertThat(binder.bind("server.ssl.key-password", String.class).get()).isEqualTo("hush");
        assertThat(warnings)
                .noneMatch(line -> line.contains("hush"))
                .map(line -> line.replaceFirst(" \\(.*", ""))
                .containsExactlyInAnyOrder(
                        "not used: MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE",
                        "not used: SERVER_TOMCAT_ACCESSLOG_ENABLED",
                        "passed to Spring unchecked: SERVER_SSL_KEY_PASSWORD");
    }

    @Test
    void argumentsApplyWithAWarning() {
        ConfigurableEnvironment environment = environment(new SimpleCommandLinePropertySource(
                "--management.endpoints.web.base-path=/manage", "--server.tomcat.accesslog.enabled=true"));

        assertThat(SpringSettings.filter(environment, false))
                .hasSize(2)
                .allMatch(line -> line.startsWith("passed to Spring unchecked: "));
        assertThat(environment.getProperty("management.endpoints.web.base-path"))
                .isEqualTo("/manage");
        assertThat(environment.getProperty("server.tomcat.accesslog.enabled")).isEqualTo("true");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE | health,info
            MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_EXCLUDE | env,prometheus
            MANAGEMENT_ENDPOINT_PROMETHEUS_ACCESS     | NONE
            """)
    void metricsThatWereTurnedOffStayOff(String name, String value) {
        ConfigurableEnvironment environment = variables(Map.of(name, value));

        assertThat(SpringSettings.filter(environment, false))
                .singleElement()
                .asString()
                .startsWith("passed to Spring unchecked: " + name);
        assertThat(environment.getProperty(name)).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.datasource.password\uff1dhush", "server.ssl.key-password:hush"})
    void aValueAfterAWrongSeparatorIsNotShown(String name) {
        assertThat(SpringSettings.filter(environment(new MapPropertySource("file", Map.of(name, ""))), false))
                .singleElement()
                .asString()
                .contains("password")
                .doesNotContain("hush");
    }

    @Test
    void documentedSettingsAndVariablesOfOthersCauseNoWarning() {
        assertThat(SpringSettings.filter(
                        variables(Map.of(
                                "SERVER_PORT", "8848",
                                "SERVER_NAME", "a",
                                "LOGGING_FILE_NAME", "registry.log",
                                "LOGGING_LEVEL_ROOT", "INFO",
                                "SPRING_CONFIG_IMPORT", "configtree:/run/secrets/",
                                "MANAGEMENT_SERVICE_HOST", "127.0.0.1",
                                "MANAGEMENT_PORT", "tcp://127.0.0.1:80")),
                        false))
                .isEmpty();
    }

    private static ConfigurableEnvironment variables(Map<String, Object> variables) {
        return environment(new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
    }

    private static ConfigurableEnvironment environment(PropertySource<?> source) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(source);
        return environment;
    }

    private static String get(TestServer server, String path) throws IOException {
        try (InputStream in = server.url(path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}

package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Settings as people type, paste and bring them along from Nacos. */
class SettingsTest {

    private static final Map<String, String> CHOICES = Map.of(
            "registry.access.mode", "required",
            "registry.access.metrics", "open",
            "registry.tls.http", "required",
            "registry.tls.grpc", "optional",
            "registry.tls.cluster", "preferred",
            "registry.tls.client-auth", "need",
            "registry.distro.transport", "grpc",
            "registry.rebalance.enabled", "false");

    private static final Map<String, String> OTHERS = Map.of(
            "server.address", "127.0.0.1",
            "server.port", "9000",
            "registry.data-dir", "no-such-data",
            "registry.backup.directory", "no-such-backups",
            "registry.tls.certificate", "server.pem",
            "registry.tls.private-key", "server.key",
            "registry.tls.trust-certificate", "ca.pem",
            "registry.push.ack-timeout", "2s",
            "registry.limits.http-body", "1MB",
            "registry.access.hosts", "a,b");

    @ParameterizedTest
    @ValueSource(strings = {" ", "\t", "\r", "\u00a0", "\u3000", "\u200b"})
    void whiteSpaceAroundAValueIsNoPartOfIt(String space) {
        Map<String, String> padded = all();
        padded.replaceAll((name, value) -> space + value + space);

        assertThat(read(padded)).isEqualTo(read(all()));
    }

    @Test
    void aHostWithAnUnderscoreIsRefusedWhereJavaCannotUseIt() {
        Map<String, String> member = all();
        member.put("registry.cluster.members", "reg_1:9000,reg_2:9000");
        member.put("registry.cluster.advertise", "REG_1:9000");
        member.put("registry.cluster.secret", "a secret of the tests");

        assertThatThrownBy(() -> read(member)).hasMessageContainingAll("REG_1:9000", "without underscores");
        assertThatThrownBy(() -> read(Map.of("registry.access.ldap.url", "ldap://open_ldap")))
                .hasMessageContainingAll("open_ldap", "without underscores");
    }

    @Test
    void choicesIgnoreCase() {
        Map<String, String> upper = all();
        CHOICES.forEach((name, value) -> upper.put(name, value.toUpperCase(Locale.ROOT)));

        assertThat(read(upper)).isEqualTo(read(all()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"%s\"", "'%s'", "\u201c%s\u201d", "%s # large disk", "\"%s\" # large disk"})
    void aPathWithQuotesOrACommentIsRefused(String form, @TempDir Path directory) throws IOException {
        Path meant = Files.createDirectory(directory.resolve("data"));

        for (String name : List.of("registry.data-dir", "registry.backup.directory", "registry.cluster.file")) {
            assertThatThrownBy(() -> read(Map.of(name, form.formatted(meant))))
                    .hasMessageStartingWith(name + ": has quotes or a comment (expected: "
                            + meant.toString().replace(File.separatorChar, '/') + ";");
        }
    }

    @Test
    void aPathWithANumberSignMustExist(@TempDir Path directory) throws IOException {
        Path data = Files.createDirectory(directory.resolve("disk #2")).resolve("data");
        Map<String, String> given = Map.of("registry.data-dir", data.toString());
        assertThatThrownBy(() -> read(given)).hasMessageContaining("must exist");

        Files.createDirectory(data);

        assertThat(read(given).dataDir()).isEqualTo(data);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"hush-hush\"", "hush-hush # the first"})
    void aDoubtfulPasswordStaysAsItIsWithAWarning(String password) {
        Settings settings = Settings.of(Map.of("registry.access.admin-password", password));

        assertThat(RegistryProperties.read(settings).access().adminPassword()).isEqualTo(password);
        assertThat(settings.warnings())
                .singleElement()
                .asString()
                .startsWith("registry.access.admin-password: has ")
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @ValueSource(strings = {"REGISTRY_CLUSTER_SECRET", "REGISTRY_ACCESS_ADMIN_PASSWORD", "REGISTRY_MIRROR_SERVERS"})
    void aVariableThatTheLocaleCouldNotDecodeIsRefused(String name) {
        assertThatThrownBy(() -> warnings(variables(Map.of(name, "hush-hush\ufffd"))))
                .hasMessageContainingAll(name, "could not be decoded", "a UTF-8 locale")
                .hasMessageNotContaining("hush");
    }

    @Test
    void onlyTheNamesOfOurVariablesMustBeAscii() {
        assertThat(warnings(variables(Map.of("\u4ed3\u5e93", "registry.example.com"))))
                .isEmpty();
        assertThatThrownBy(() -> warnings(variables(Map.of("\ufeffREGISTRY_DATA_DIR", "data"))))
                .hasMessageStartingWith("REGISTRY_DATA_DIR: has the character U+FEFF");
    }

    @Test
    void addressesAndListsMayHaveFullWidthPunctuation() {
        Settings settings = Settings.of(Map.of(
                "registry.cluster.members", "a\uff1a1\uff0cb\uff1a2",
                "registry.cluster.advertise", "a\uff1a1",
                "registry.cluster.secret", "a secret of the tests",
                "registry.access.hosts", "a\uff0c\"b\""));

        RegistryProperties properties = RegistryProperties.read(settings);

        assertThat(Objects.requireNonNull(properties.cluster().lookup()).addresses())
                .containsExactly("a:1", "b:2");
        assertThat(properties.access().hosts()).contains("a");
        assertThat(settings.warnings())
                .singleElement()
                .asString()
                .startsWith("registry.access.hosts: \"b\" matches no");
    }

    @Test
    void aSecretKeepsAnInvisibleCharacterWithAWarning() {
        Settings settings = Settings.of(
                Map.of("registry.cluster.secret", "hush\u00a0 ", "registry.access.admin-password", "hush-hush\u3000"));

        RegistryProperties properties = RegistryProperties.read(settings);

        assertThat(properties.cluster().secret()).isEqualTo("hush\u00a0");
        assertThat(properties.access().adminPassword()).isEqualTo("hush-hush\u3000");
        assertThat(settings.warnings()).hasSize(2).noneMatch(line -> line.contains("hush"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NACOS_AUTH_ENABLE                     | registry.access.mode
            NACOS_AUTH_TOKEN                      | registry.access.token-keys
            NACOS_AUTH_TOKEN_EXPIRE_SECONDS       | registry.access.session-life
            NACOS_AUTH_IDENTITY_VALUE             | registry.cluster.secret
            NACOS_SERVERS                         | registry.cluster.members
            PREFER_HOST_MODE                      | registry.cluster.advertise
            NACOS_APPLICATION_PORT                | server.port
            SPRING_DATASOURCE_PLATFORM            | registry.data-dir
            NACOS_AUTH_CACHE_ENABLE               | docs/reference/settings.md
            nacos.core.auth.enabled               | registry.access.mode
            nacos.core.auth.server.identity.value | registry.cluster.secret
            nacos.cmdb.loadDataAtStart            | docs/reference/settings.md
            nacos.naming.push.pushTaskDelay       | registry.push.gather
            db.url.0                              | registry.data-dir
            nacos.plugin.datasource-dialect.type  | registry.data-dir
            NACOS_PLUGIN_DATASOURCE_DB_URL_0      | registry.data-dir
            NACOS_NAMING_DNS_ENABLED              | registry.dns.port
            nacos.plugin.auth.nacos.token.expire.seconds | registry.access.session-life
            NACOS_PLUGIN_AUTH_NACOS_TOKEN_SECRET_KEY     | registry.access.token-keys
            """)
    void aSettingOfNacosIsAnsweredWithOursAndWithoutItsValue(String name, String ours) {
        Map<String, Object> given = Map.of(name, "hush");

        assertThat(warnings(name.contains(".") ? new MapPropertySource("file", given) : variables(given)))
                .singleElement()
                .asString()
                .startsWith("not used: " + name + " of Nacos")
                .contains(ours)
                .doesNotContain("hush");
    }

    @Test
    void variablesThatOtherProductsUseTooCountOnlyBesideOneOfNacos() {
        Map<String, Object> given = new HashMap<>(Map.of(
                "MODE", "production",
                "MYSQL_SERVICE_HOST", "db",
                "MYSQL_SERVICE_PASSWORD", "hush",
                "NACOS_SERVER_ADDR", "127.0.0.1:8848",
                "NACOS_SERVER_PORT", "tcp://10.0.0.1:8848"));
        assertThat(warnings(variables(given))).isEmpty();

        given.put("MODE", "cluster");

        assertThat(warnings(variables(given)))
                .hasSize(2)
                .anyMatch(line -> line.startsWith("not used: MODE of Nacos"))
                .anyMatch(line -> line.startsWith("not used: MYSQL_SERVICE_HOST, MYSQL_SERVICE_PASSWORD of Nacos"));
    }

    @Test
    void aPropertyThatOnlyResemblesAVariableOfNacosIsNotOne() {
        assertThat(warnings(new MapPropertySource("system", Map.of("service.name", "registry", "domain.name", "a"))))
                .isEmpty();
    }

    private static Map<String, String> all() {
        Map<String, String> all = new HashMap<>(CHOICES);
        all.putAll(OTHERS);
        return all;
    }

    private static RegistryProperties read(Map<String, String> properties) {
        return RegistryProperties.read(Settings.of(properties));
    }

    private static PropertySource<?> variables(Map<String, Object> variables) {
        return new SystemEnvironmentPropertySource("variables", variables);
    }

    private static List<String> warnings(PropertySource<?> source) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(source);
        Settings settings = Settings.of(environment);
        RegistryProperties.read(settings);
        return settings.warnings();
    }
}

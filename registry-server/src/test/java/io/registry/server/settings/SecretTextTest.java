package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.registry.server.auth.KnownSecrets;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** No slip shows a secret, and no placeholder silently becomes one. In the tables, {@code ~} is a line break. */
class SecretTextTest {

    private static final String TARGET = "registry.notify.targets=ops~registry.notify.ops.format=feishu~"
            + "registry.notify.ops.url=http://127.0.0.1/robot~";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            name: shop~     secret: hushhush       | line 4, column 12
            name: shop    secret: hushhush         | line 3, column 25
            name: shop~   secret: hushhush         | line 4, column 4
            name: shop~\tsecret: hushhush          | line 4, column 1
            secret: hushhush~    secret: hushhush  | line 4, column 5
            secret: "hushhush                      | line 3, column 13
            secret: "hush\\Uhushhush"              | line 3, column 13
            secret: *hushhush                      | line 3, column 13
            secret: !hushhush x                    | line 3, column 13
            secret: @hushhush                      | line 3, column 13
            name: shop~    secret hushhush~    a: b | line 4, column 5
            secret: !!int hushhush                 | not valid
            secret: hush\0hush                     | not valid
            """)
    void anErrorInYamlHasItsPlaceButNoText(String lines, String place) {
        assertThat(refusal("yml", "registry:~  cluster:~    " + lines)).contains("application.yml", place);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            registry.clustr.secrt=hushhush                          | registry.clustr.secrt: *** (expected: a property that exists
            registry.cluster.secrethushhush                         | registry.cluster.secret...: *** (expected: a property that exists
            registry.access.admin-password-hushhush                 | registry.access.admin-password...: *** (expected:
            registry.cluster.secret\u200bhushhush                   | registry.cluster.secret...: has the character U+200B
            registry.cluster.secret=hush\\users                     | line 2: a backslash
            registry.cluster.secret=hush${registry.cluster.secret}  | registry.cluster.secret: *** (expected: no placeholder that refers to itself
            server.port=8848registry.cluster.secret=hushhush        | server.port: 8848registry.cluster.secret=*** (expected: a line break
            registry.cluster.name=aregistry.cluster.secret=hushhush | registry.cluster.name: aregistry.cluster.secret=*** (expected: a line break
            registry.data-dir=/data\\~registry.access.admin-password = hushhush | registry.data-dir: /dataregistry.access.admin-password =*** (expected: a line break
            registry.cluster.name=a\\registry.cluster.secret=hushhush | egistry.cluster.secret=*** (expected: a line break
            registry.cluster.file=aNACOS_AUTH_TOKEN=hushhush        | registry.cluster.file: aNACOS_AUTH_TOKEN=*** (expected: a line break
            logging.level.root=INFOregistry.notify.a.url=http://a/hush | logging.level.root: INFOregistry.notify.a.url=*** (expected: a line break
            server.port=8848db.password.0=hushhush                  | server.port: 8848db.password.0=*** (expected: a whole number
            """)
    void aSlipInPropertiesHasItsPlaceAndCauseButNoSecret(String line, String message) {
        assertThat(refusal("properties", "# The first line.~" + line))
                .contains(message, "application.properties", "line 2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            cluster:~    secret:hushhush                     | registry.cluster: *** (expected: a property that exists
            cluster:~    secret: {hushhush}                  | registry.cluster.secret...: *** (expected:
            cluster: {secret:hushhush}                       | registry.cluster.secret...: *** (expected:
            cluster:~    name: "a~    secret: hushhush"      | registry.cluster.name: a secret:*** (expected: a line break
            access:~    token-keys:~      - hushhush         | registry.access.token-keys: a list (expected: one value, with commas
            notify:~    targets: [ops]~    ops: {format: json, secret: hushhush} | registry.notify.targets: a list (expected: one value, with commas
            """)
    void yamlThatMeansSomethingElseShowsNoSecret(String lines, String message) {
        assertThat(refusal("yml", "registry:~  " + lines)).startsWith(message);
    }

    @Test
    void anUnusedArgumentOrVariableShowsNoValueEvenInItsName() {
        Settings settings = settings(
                Map.of("REGISTRY_CLUSTER_SECRET: hushhush", ""),
                "--pasword=hushhush",
                "--password:hushhush",
                "--nacos.core.auth.server.identity.value hushhush");

        RegistryProperties.read(settings);

        assertThat(settings.warnings()).hasSize(4).noneMatch(line -> line.contains("hush"));
    }

    @Test
    void valuesThatOnlyMentionSecretsAreTakenAndShown() throws IOException {
        Settings settings = settings("properties", """
                registry.access.ldap.url=ldaps://registry.secret:636
                registry.access.ldap.base=ou=secret,dc=shop
                registry.access.ldap.user-filter=(&(uid={0})(userPassword=*))
                registry.access.group-roles=secret=apps
                registry.access.admin-password=$ECRET-pa$$word-{1}
                """);

        RegistryProperties.read(settings);

        assertThat(settings.warnings()).isEmpty();
        assertThat(refusal("properties", "registry.cluster.members=secret-1:8848,token"))
                .startsWith("registry.cluster.members: secret-1:8848,token (expected:");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%d %p url:%X{url} %m%n",
                "%d %p url: [%X{url}] %m%n",
                "%d %p | url: '%X{url}' | %m%n",
                "time: %d, url: ${APP_URL:-}, message: %m%n"
            })
    void aLoggingPatternMayLabelAField(String pattern) throws IOException {
        Settings settings = settings("properties", "logging.pattern.console=" + pattern);

        RegistryProperties.read(settings);

        assertThat(settings.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%replace(%m){' password:[^ ]+', ' password:***'}%n",
                "%replace(%m){\" secret:.{1,64}\", \" secret:***\"}%n",
                "%replace(%replace(%m){' password:.+', ''}){' url: http.+', ' url: http***'}%n",
                "%replace(%m){registry.cluster.secret=.+, registry.cluster.secret=***}%n",
                "%d has-secret: %X{hasSecret} password: [%mdc{strength}] %m%n"
            })
    void aLoggingPatternMayMaskOrMentionSecrets(String pattern) throws IOException {
        Settings settings = settings("properties", "logging.pattern.console=" + pattern);

        RegistryProperties.read(settings);

        assertThat(settings.warnings()).isEmpty();
    }

    @Test
    void aLoggingPatternThatSwallowedASecretIsRefused() {
        assertThat(refusal(
                        "properties",
                        "logging.pattern.console=%replace(%m){' password:.+', ''}registry.cluster.secret=hush'}hush"))
                .contains("a line break");
        assertThat(refusal("properties", "logging.pattern.console=%m%nregistry.cluster.secret=hushhush"))
                .contains("a line break");
        assertThat(refusal("yml", "logging.pattern.console: '%m%n~  url: http://127.0.0.1/hush'"))
                .contains("a line break");
    }

    @Test
    void dataUnderANameThatSwallowedASecretIsReachedOnlyByAnArgument() throws IOException {
        Path data = Files.createDirectory(directory.resolve("dataregistry.cluster.secret=hushhush"));

        assertThat(refusal("properties", "registry.data-dir=" + data.toString().replace(File.separatorChar, '/')))
                .contains("registry.data-dir", "a line break", "as an argument");
        assertThat(RegistryProperties.read(settings(Map.of(), "--registry.data-dir=" + data))
                        .dataDir())
                .isEqualTo(data);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"registry.colour", "registry.colour=~a=b", "registry.colour~a=b", "registry.colour=blue~a=b"})
    void anUnknownNameHasItsLineWithAndWithoutAValue(String lines) {
        assertThat(refusal("properties", "first=1~" + lines)).endsWith(", line 2)");
    }

    @Test
    void aClusterWhoseNameSwallowedASecretKeepsItAsAnArgument() {
        String name = "shopregistry.access.admin-password=hushhush";
        Settings settings = settings(Map.of(), "--registry.cluster.name=" + name);
        Settings joined = settings(Map.of(), "--registry.cluster.name=shop--registry.cluster.secret=hushhush");

        assertThat(RegistryProperties.read(settings).cluster().name()).isEqualTo(name);
        assertThatThrownBy(() -> RegistryProperties.read(joined))
                .isInstanceOf(StartupException.class)
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "registry.access.ldap.bind-password",
                "registry.access.oidc.client-secret",
                "registry.mirror.password",
                "registry.tls.private-key-password",
                "registry.notify.ops.secret"
            })
    void aPlaceholderAsTheSecretOfAnotherSystemCausesAWarningFromEverySource(String name) throws IOException {
        String variable = name.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
        String[] target = Stream.of(TARGET.split("~")).map(line -> "--" + line).toArray(String[]::new);

        assertPlaceholder(settings("properties", TARGET + name + "=${hush}"), name);
        assertPlaceholder(settings("yml", TARGET.replace("=", ": ") + name + ": a-${hush}"), name);
        assertPlaceholder(settings(Map.of(variable, "$(hush)"), target), name);
        assertPlaceholder(settings(Map.of(variable, "$CLUSTER_SECRET"), target), name);
        assertPlaceholder(settings(Map.of(), (String.join("~", target) + "~--" + name + "=${hush}").split("~")), name);
    }

    @Test
    void aPlaceholderInAUrlThatIsStillValidCausesAWarning() throws IOException {
        assertPlaceholder(settings("properties", TARGET.replace("robot", "$(hush)")), "registry.notify.ops.url");
    }

    @Test
    void aUrlThatIsRefusedForAPlaceholderSaysSo() {
        assertThat(refusal("properties", TARGET + "registry.notify.ops.url=http://127.0.0.1/${hush}"))
                .startsWith("registry.notify.ops.url: *** with a placeholder");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ${hush}                                                               | has the text of a placeholder
            ${HUSH:?at least 16 characters}                                       | has the text of a placeholder
            aHVzaC1odXNoLWh1c2gtaHVzaC1odXNoLWh1c2gtaHVzaA==,${hush}              | has the text of a placeholder
            $(cat hush.secret)                                                    | has the text of a placeholder
            `cat hush.secret`                                                     | has the text of a placeholder
            SecretKey012345678901234567890123456789012345678901234567890123456789 | has a key that Nacos has published
            aHVzaA==,VGhpc0lzTXlDdXN0b21TZWNyZXRLZXkwMTIzNDU2Nzg                  | has a key that Nacos has published
            """)
    void aKnownTextAsASecretOfTheServerStopsTheStart(String value, String finding) {
        for (String name : List.of("cluster.secret", "cluster.second-secret", "access.token-keys")) {
            assertThat(refusal("properties", "registry." + name + "=" + value))
                    .startsWith("registry." + name + ": " + finding)
                    .contains(
                            name.contains("second")
                                    ? "Remove it"
                                    : name.contains("keys") ? "restart the applications" : "stop all members")
                    .doesNotContain(value);
        }
    }

    @Test
    void generatedPasswordsWithDollarsAndBackticksAreSecrets() {
        Random random = new Random(1);
        Stream<String> passwords = Stream.generate(() ->
                random.ints(24, '!', '~' + 1).mapToObj(Character::toString).collect(Collectors.joining()));

        assertThat(passwords
                        .filter(each -> each.contains("$") || each.contains("`"))
                        .limit(5_000))
                .allMatch(each -> KnownSecrets.finding(each).isEmpty());
    }

    @Test
    void aPlaceholderWithAValueOrADefaultIsNone() {
        Settings settings = settings(
                Map.of("ONE", "hushhush"), "--registry.cluster.secret=${ONE}", "--registry.mirror.password=${TWO:}");

        assertThat(RegistryProperties.read(settings).cluster().secret()).isEqualTo("hushhush");
        assertThat(settings.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Xy7$(k9)pQ2z",
                "Xy7${k9}pQ2z",
                "$(Tq)8vLm2#x",
                "8vLm2#x$(Tq_r)",
                "Pa$(word)99",
                "Xy$(<k9)pQ2z",
                "Xy7`k9`pQ2z",
                "`Tq8vLm2#x`",
                "a`bcde`f12",
                "$ecretWord",
                "%x7Kq2Lp%"
            })
    void aPasswordThatHappensToHaveBracketsIsNoPlaceholder(String password) {
        Settings settings = settings(
                Map.of(), "--registry.access.admin-password=" + password, "--registry.cluster.secret=" + password);

        assertThat(RegistryProperties.read(settings).placeholders()).isEmpty();
        assertThat(settings.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$(pw)",
                "shop-$(pw)",
                "${a}${b}",
                "shop$(SUFFIX)1",
                "shop${DB_PW}",
                "shop${admin.suffix}",
                "$(cat nacos.password)",
                "$(openssl rand -hex 16)",
                "$(</run/secrets/password)",
                "shop$(cat suffix)1",
                "$( cat nacos.password )",
                "`cat nacos.password`",
                "\"`head -c 18 /dev/urandom | base64`\"",
                "shop`date +%s`",
                "`uuidgen`",
                "`</run/secrets/password`",
                "$PASSWORD",
                "$admin_password",
                "{{ admin_password }}",
                "{{.Values.password | quote}}",
                "${{ secrets.ADMIN_PASSWORD }}",
                "%ADMIN_PASSWORD%"
            })
    void aPlaceholderIsFoundInALongerPassword(String password) {
        assertThat(KnownSecrets.finding(password)).contains(KnownSecrets.PLACEHOLDER_FINDING);
    }

    /** Whether it would become the password is known only when the accounts are loaded. */
    @Test
    void aPlaceholderAsTheInitialPasswordIsNotRefusedForItsLength() {
        assertThat(RegistryProperties.read(settings(Map.of(), "--registry.access.admin-password=${PW}"))
                        .access()
                        .adminPassword())
                .isEqualTo("${PW}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"NACOS_AUTH_TOKEN", "NACOS_AUTH_IDENTITY_VALUE"})
    void aPlaceholderInAVariableOfNacosCountsForTheSecretThatIsDerivedFromIt(String variable) {
        Map<String, Object> variables = new HashMap<>(Map.of(
                "NACOS_AUTH_ENABLE", "true",
                "NACOS_AUTH_TOKEN", "a-token-of-the-tests",
                "NACOS_AUTH_IDENTITY_VALUE", "a-value-of-the-tests",
                "REGISTRY_ACCESS_TOKEN_KEYS", "aHVzaC1odXNoLWh1c2gtaHVzaC1odXNoLWh1c2gtaHVzaA==",
                "REGISTRY_CLUSTER_ADVERTISE", "127.0.0.1:8848",
                "REGISTRY_CLUSTER_MEMBERS", "127.0.0.1:8848,127.0.0.2:8848"));
        variables.put(variable, "${hush}");

        assertThatThrownBy(() -> settings(variables))
                .hasMessageStartingWith(variable + ": has the text of a placeholder")
                .hasMessageNotContaining("hush");
    }

    @Test
    void aCircularPlaceholderInAVariableShowsNoValue() {
        assertThatThrownBy(() -> settings(Map.of("KEY", "hush${KEY}")))
                .hasMessage("KEY: *** (expected: no placeholder that refers to itself; from environment variable KEY)");
    }

    private static void assertPlaceholder(Settings settings, String name) {
        assertThat(RegistryProperties.read(settings).placeholders()).containsExactly(name);
        assertThat(settings.warnings())
                .anyMatch(line -> line.startsWith(name + ": has the text of a placeholder"))
                .noneMatch(line -> line.contains("hush"));
    }

    private String refusal(String extension, String lines) {
        Throwable failure = catchThrowable(() -> RegistryProperties.read(settings(extension, lines)));
        assertThat(failure).isInstanceOf(StartupException.class).hasNoCause().hasMessageNotContaining("hush");
        return String.valueOf(failure.getMessage());
    }

    private Settings settings(String extension, String lines) throws IOException {
        Path file = Files.writeString(directory.resolve("application." + extension), lines.replace('~', '\n'));
        return settings(Map.of(), "--spring.config.location=" + file.toUri());
    }

    private static Settings settings(Map<String, Object> variables, String... arguments) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("variables", variables));
        environment.getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments));
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return Settings.withNacosVariables(environment, Machine::local);
    }
}

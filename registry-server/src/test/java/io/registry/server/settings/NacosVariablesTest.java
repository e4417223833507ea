package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.registry.server.auth.AccessConfig.Login;
import io.registry.server.auth.GroupRoles;
import io.registry.server.dns.DnsConfig;
import io.registry.server.http.servlet.ExtraPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The machine is the pod {@code nacos-1}, with the addresses 10.0.0.2 on eth0 and 203.0.113.2 on eth1. */
class NacosVariablesTest {

    private static final String TOKEN = "aHVzaC1odXNoLWh1c2gtaHVzaC1odXNoLWh1c2gtaHVzaA==";
    private static final String ONLY_KEYS =
            "NACOS_AUTH_TOKEN=" + TOKEN + ";NACOS_AUTH_IDENTITY_KEY=hush-key;NACOS_AUTH_IDENTITY_VALUE=hush-value";
    private static final String KEYS = ONLY_KEYS + ";NACOS_AUTH_ENABLE=false";
    private static final String FILE = "/home/nacos/conf/application.properties";
    private static final String IMAGE = "BASE_DIR=/home/nacos;SERVER_ADDRESS=0.0.0.0;REGISTRY_DATA_DIR=/data";
    private static final String PODS = "SERVICE_NAME=nacos-hs;POD_NAMESPACE=shop";
    private static final Map<String, String> HOSTS = Map.of("a", "10.0.0.1", "b", "10.0.0.2", "c", "203.0.113.2");

    @TempDir
    private Path root;

    private record Start(RegistryProperties properties, List<String> warnings, Map<String, String> translated) {

        Login login() {
            return properties.access().config().clients();
        }

        ClusterSettings cluster() {
            return properties.cluster();
        }

        String members() {
            return Objects.requireNonNull(cluster().lookup()).describe();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NACOS_SERVICE_HOST=10.0.0.9;NACOS_SERVICE_PORT=8848;NACOS_PORT=tcp://10.0.0.9:8848",
                "NACOS_CONSOLE_PORT=tcp://10.0.0.9:8080;NACOS_CONSOLE_SERVICE_HOST=10.0.0.9",
                "NACOS_SERVER_ADDR=a:8848;NACOS_SERVER_IP=a;NACOS_SERVER_PORT=1;NACOS_AUTH_USERNAME=shop",
                "NACOS_AUTH_ENABLE=;NACOS_CONFIG_GROUP=shop",
                "MODE=cluster;MEMBER_LIST=a,b;FUNCTION_MODE=ai;SERVER_SERVLET_CONTEXTPATH=/x;" + PODS,
                IMAGE + ";REGISTRY_ACCESS_MODE=open;MODE=production;MYSQL_SERVICE_HOST=db;JVM_XMX=1g;" + PODS
            })
    void variablesThatAreNotMeantForAServerOfNacosChangeNothing(String variables) {
        assertThat(start(variables).translated()).isEmpty();
    }

    @Test
    void theImageStillAsksForAnAccessMode() {
        assertThatThrownBy(() -> start(IMAGE)).hasMessageStartingWith("registry.access.mode: not set");
    }

    @Test
    void theImageTakesTheQuickStartOfNacos() {
        Start start = start(IMAGE, "MODE=standalone;MEMBER_LIST=a,b");

        assertThat(start.cluster().alone()).isTrue();
        assertThat(start.login()).isEqualTo(Login.REPORT);
        assertThat(start.properties().extraPorts()).isEmpty();
        assertThat(start.warnings())
                .anyMatch(line -> line.startsWith("the data in /data ends with this container"))
                .noneMatch(line -> line.contains("NACOS_AUTH"));
    }

    @Test
    void aStandaloneJarStaysOnLoopbackAndOpensNoFurtherPort() {
        RegistryProperties properties = start(KEYS).properties();

        assertThat(properties.address().isLoopbackAddress()).isTrue();
        assertThat(properties.extraPorts()).isEmpty();
    }

    @Test
    void portsAndKeysAreTranslated() {
        Start start = start(
                KEYS,
                "NACOS_APPLICATION_PORT=8850;NACOS_CONSOLE_PORT=8081;NACOS_CONSOLE_CONTEXTPATH=/ui",
                "NACOS_AUTH_ENABLE=true;NACOS_AUTH_TOKEN_EXPIRE_SECONDS=600;NACOS_AUTH_SYSTEM_TYPE=nacos",
                "NACOS_DEPLOYMENT_TYPE=merged;FUNCTION_MODE=naming;SERVER_SERVLET_CONTEXTPATH=/nacos");

        assertThat(start.properties().grpc().sdkPort()).isEqualTo(9850);
        assertThat(start.properties().extraPorts())
                .containsExactly(new ExtraPort(
                        "registry.probes.port (from NACOS_CONSOLE_PORT)", 8081, "/ui", "/v3/console/health"));
        assertThat(start.properties().access().tokenLife()).isEqualTo(Duration.ofMinutes(10));
        assertThat(start.properties().access().keys()).hasSize(1);
        assertThat(start.warnings()).isEmpty();
    }

    /** With the keys, the deployment may be one of Nacos 3, as those of its chart are. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | A=b                                 |                                 | 8848  |
            true  | NACOS_APPLICATION_PORT=8848         |                                 | 8848  | 8080
            true  | NACOS_CONSOLE_PORT=tcp://10.0.0.9:1 | nacos.console.port=${NACOS_CONSOLE_PORT:8080} | 8848 | 8080
            true  | NACOS_APPLICATION_PORT=8080         |                                 | 8080  |
            true  | NACOS_DEPLOYMENT_TYPE=server        | nacos.console.port=8080         | 8848  |
            true  | NACOS_DEPLOYMENT_TYPE=server;NACOS_CONSOLE_PORT=8081 |                | 8848  | 8081
            true  | A=b                                 | nacos.server.main.port=${UNSET} | 8848  | 8080
            true  | A=b                                 | server.port=18848               | 18848 |
            true  | SERVER_PORT=8850                    | nacos.server.main.port=18848    | 8850  | 8080
            true  | A=b                                 | nacos.server.main.port=18848    | 18848 | 8080
            true  | NACOS_APPLICATION_PORT=8850         | nacos.server.main.port=8848     | 8850  | 8080
            true  | NACOS_SERVER_MAIN_PORT=8850         |                                 | 8850  | 8080
            false | A=b                                 | nacos.console.port=18080        | 8848  | 18080
            true  | A=b                                 | nacos.console.port=-1           | 8848  |
            true  | NACOS_CONSOLE_PORT=8081             | nacos.console.port=8080         | 8848  | 8081
            true  | NACOS_CONSOLE_PORT=8081;JAVA_OPT=-Dnacos.console.port=8082 |          | 8848  | 8082
            true  | A=b                                 | nacos.console.contextPath=/ui   | 8848  | 8080/ui
            true  | REGISTRY_PROBES_PORT=               | nacos.console.contextPath=/ui   | 8848  |
            """)
    void theImageOpensThePortsThatNacosDid(
            boolean keys, String variables, @Nullable String line, int port, @Nullable String probes) {
        write(FILE, Objects.toString(line, ""));

        RegistryProperties properties =
                start(IMAGE, keys ? KEYS : "NACOS_AUTH_ENABLE=true", variables).properties();

        assertThat(properties.port()).isEqualTo(port);
        assertThat(properties.probes().map(extra -> extra.port() + extra.contextPath()))
                .isEqualTo(Optional.ofNullable(probes));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            A=b | nacos.plugin.auth.nacos.token.expire.seconds=600
            A=b | nacos.core.auth.plugin.nacos.token.expire.seconds=600
            A=b | nacos.core.auth.default.token.expire.seconds=600
            A=b | nacos.plugin.auth.nacos.token.expire.seconds=${NACOS_AUTH_TOKEN_EXPIRE_SECONDS:600}
            NACOS_AUTH_TOKEN_EXPIRE_SECONDS=600                             | nacos.plugin.auth.nacos.token.expire.seconds=18000
            NACOS_PLUGIN_AUTH_NACOS_TOKEN_EXPIRE_SECONDS=600                | nacos.plugin.auth.nacos.token.expire.seconds=18000
            JAVA_OPT=-Dnacos.core.auth.plugin.nacos.token.expire.seconds=60 | nacos.plugin.auth.nacos.token.expire.seconds=600
            REGISTRY_ACCESS_SESSION_LIFE=10m                                | nacos.plugin.auth.nacos.token.expire.seconds=x
            """)
    void aLoginLastsAsLongAsInNacos(String variables, String line) {
        write(FILE, line);

        assertThat(start(IMAGE, KEYS, variables).properties().access().tokenLife())
                .isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void aVariableThatOverridesTheFileIsNamed() {
        write(FILE, "nacos.console.port=8080\nnacos.server.main.port=8848");

        Start start = start(IMAGE, KEYS, "NACOS_CONSOLE_PORT=8080;NACOS_APPLICATION_PORT=8850");

        assertThat(start.warnings())
                .filteredOn(line -> line.contains("which wins"))
                .satisfiesExactly(line ->
                        assertThat(line).contains("nacos.server.main.port in " + FILE, "NACOS_APPLICATION_PORT"));
    }

    @ParameterizedTest
    @CsvSource({"NACOS_AUTH_ENABLE, nacos.core.auth.enabled", "NACOS_AUTH_ADMIN_ENABLE, nacos.core.auth.admin.enabled"})
    void aVariableDoesNotOpenWhatTheFileCloses(String variable, String property) {
        write(FILE, property + "=true");

        assertThatThrownBy(() -> start(IMAGE, KEYS, variable + "=false"))
                .hasMessageContainingAll(variable + ": false", property + " in " + FILE);
    }

    @Test
    void aLoginOfYearsLastsThirtyDays() {
        write(FILE, "nacos.core.auth.plugin.nacos.token.expire.seconds=315360000");

        Start start = start(IMAGE, KEYS);

        assertThat(start.properties().access().tokenLife()).isEqualTo(Duration.ofDays(30));
        assertThat(start.warnings()).anyMatch(line -> line.contains("315360000"));
    }

    @Test
    void dnsPublishesNoMoreThanNacosDid() {
        Start start = start(IMAGE, KEYS, "NACOS_AUTH_ENABLE=true;NACOS_NAMING_DNS_ENABLED=true");

        DnsConfig dns = Objects.requireNonNull(start.properties().dns());
        assertThat(dns)
                .extracting("address.port", "domain", "namespaces")
                .containsExactly(5353, "nacos", Set.of("public"));
        assertThat(dns.networks().contains(address("127.0.0.1"))).isTrue();
        assertThat(dns.networks().contains(address("10.0.0.1"))).isFalse();
        assertThat(start.warnings()).noneMatch(line -> line.matches("(?i).*dns.*"));
    }

    @Test
    void dnsIsReadFromNacosFileOptionsAndVariables() {
        write(
                FILE,
                "nacos.naming.dns.enabled=true\nnacos.naming.dns.port=1\nnacos.naming.dns.domainSuffix='shop.test'");

        Start start = start(
                IMAGE,
                KEYS,
                "NACOS_NAMING_DNS_PORT=8600;NACOS_NAMING_DNS_BIND_ADDRESS=10.0.0.2;JAVA_OPT=-Dnacos.naming.dns.ttl=30");

        DnsConfig dns = Objects.requireNonNull(start.properties().dns());
        assertThat(dns)
                .extracting("address.port", "domain", "ttl")
                .containsExactly(8600, "shop.test", Duration.ofSeconds(30));
        assertThat(dns.networks().contains(address("10.0.0.1"))).isTrue();
        assertThat(start.warnings().toString())
                .contains("registry.dns.networks: not set", "BIND_ADDRESS: 10.0.0.2, but");
    }

    @Test
    void dnsFollowsNacosOnlyWhereThatHadItOnAndOurPortIsNotSet() {
        assertThat(start(KEYS, "NACOS_NAMING_DNS_ENABLED=false;NACOS_NAMING_DNS_PORT=x")
                        .properties()
                        .dns())
                .isNull();

        Start start = start(KEYS, "NACOS_NAMING_DNS_ENABLED=true;NACOS_NAMING_DNS_NAMESPACE=a;REGISTRY_DNS_PORT=8600");

        assertThat(start.properties().dns()).extracting("domain").isEqualTo("registry.internal");
        assertThat(start.warnings())
                .singleElement()
                .asString()
                .contains("NACOS_NAMING_DNS_ENABLED", "registry.dns.domain");
    }

    /** Each of these is a cause of its own, and starts with what its error must name. */
    private static final List<String> WRONG = List.of(
            "FUNCTION_MODE=ai",
            "SERVER_SERVLET_CONTEXTPATH=/",
            "NACOS_DEPLOYMENT_TYPE=console",
            "NACOS_APPLICATION_PORT=http",
            "NACOS_CONSOLE_PORT=x;NACOS_CONSOLE_CONTEXTPATH=/ui",
            "SPRING_DATASOURCE_PLATFORM=mysql",
            "NACOS_AUTH_ENABLE=",
            "NACOS_AUTH_ADMIN_ENABLE=ture",
            "NACOS_AUTH_TOKEN=hush",
            "NACOS_AUTH_TOKEN_EXPIRE_SECONDS=1",
            "NACOS_CORE_AUTH_LDAP_BASEDC=shop;NACOS_CORE_AUTH_LDAP_URL=ldaps://a;NACOS_PLUGIN_AUTH_TYPE=ldap",
            "NACOS_NAMING_DNS_PORT=70000;NACOS_NAMING_DNS_ENABLED=true",
            "NACOS_NAMING_DNS_TTL=9999;NACOS_NAMING_DNS_ENABLED=true",
            "NACOS_NAMING_DNS_NAMESPACE=prod;NACOS_NAMING_DNS_ENABLED=true",
            "NACOS_NAMING_DNS_DEFAULT_GROUP=shop;NACOS_NAMING_DNS_ENABLED=true",
            "NACOS_NAMING_DNS_FORWARD_ENABLED=true;NACOS_NAMING_DNS_ENABLED=true");

    @Test
    void oneFailedStartNamesEveryCauseOnce() {
        WRONG.forEach(cause -> assertRefused("MODE=standalone", List.of(cause)));
        assertRefused("MODE=standalone", WRONG);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NACOS_SERVERS=a b:x,IGNORED_INTERFACES=(,PREFERRED_NETWORKS=(,NACOS_AUTH_TOKEN=nil",
                "NACOS_SERVERS=a x,NACOS_AUTH_IDENTITY_VALUE=${a},NACOS_AUTH_TOKEN_EXPIRE_SECONDS=5h",
                "NACOS_APPLICATION_PORT=http,NACOS_AUTH_SYSTEM_TYPE=other",
                "NACOS_APPLICATION_PORT=80,NACOS_AUTH_TOKEN_EXPIRE_SECONDS=1",
                "NACOS_CONSOLE_PORT=9848,NACOS_AUTH_TOKEN=SecretKey01234567890123456789012",
                "NACOS_REPLICAS=12;NACOS_SERVERS=;" + PODS + ",NACOS_AUTH_TOKEN_EXPIRE_SECONDS=1"
            })
    void oneFailedStartOfAMemberNamesEveryCauseOnce(String causes) {
        assertRefused("NACOS_SERVERS=a b", List.of(causes.split(",")));
    }

    private void assertRefused(String members, List<String> causes) {
        Throwable refusal = catchThrowable(() -> start(IMAGE, KEYS, members, String.join(";", causes)));

        assertThat(refusal)
                .as("%s", causes)
                .isInstanceOf(StartupException.class)
                .hasMessageNotContaining("hush");
        assertThat(Objects.requireNonNull(refusal.getMessage()).lines().filter(line -> line.contains("(expected: ")))
                .hasSameSizeAs(causes);
        causes.forEach(cause -> assertThat(refusal).hasMessageContaining(cause.replaceFirst("=.*", "")));
    }

    @Test
    void ourSettingsWin() {
        Start start = start(
                IMAGE,
                "NACOS_AUTH_ENABLE=false;NACOS_APPLICATION_PORT=1;NACOS_SERVERS=x y;NACOS_CONSOLE_PORT=2",
                "NACOS_AUTH_TOKEN=nil;NACOS_AUTH_IDENTITY_VALUE=nil;NACOS_AUTH_TOKEN_EXPIRE_SECONDS=1",
                "REGISTRY_ACCESS_MODE=required;SERVER_PORT=8850;REGISTRY_PROBES_PORT=;REGISTRY_DATA_DIR=mine",
                "REGISTRY_CLUSTER_MEMBERS=a:8850,b:8850;REGISTRY_CLUSTER_ADVERTISE=a:8850",
                "REGISTRY_CLUSTER_SECRET=a secret of the tests;REGISTRY_ACCESS_SESSION_LIFE=1h",
                "REGISTRY_ACCESS_TOKEN_KEYS=" + TOKEN);

        assertThat(start.translated()).isEmpty();
        assertThat(start.warnings()).hasSize(7).allMatch(line -> line.startsWith("not used: NACOS_"));
    }

    @ParameterizedTest
    @CsvSource({
        "NACOS_AUTH_ENABLE=true, REQUIRED",
        "NACOS_AUTH_ENABLE=YES, REQUIRED",
        "NACOS_AUTH_ENABLE=false, OPEN",
        "NACOS_REPLICAS=1;NACOS_CORE_AUTH_ENABLED=true, REQUIRED",
        "NACOS_AUTH_ENABLE=false;nacos.core.auth.enabled=on, REQUIRED",
        "NACOS_REPLICAS=1;JAVA_OPT=-Dnacos.core.auth.enabled=${A:true}, REQUIRED",
        "NACOS_REPLICAS=1;JAVA_OPT=-Dnacos.core.auth.enabled=${A:false};A=true, REQUIRED",
        "NACOS_REPLICAS=1;JAVA_OPT=-Dnacos.core.auth.enabled=${A:true};A=false, OPEN",
        "NACOS_AUTH_ENABLE=true;REGISTRY_ACCESS_CLIENTS=required, REQUIRED",
        "NACOS_REPLICAS=1;JAVA_OPT=-Da=b -Dnacos.core.auth.enabled=true, REQUIRED"
    })
    void loginFollowsNacos(String variables, Login expected) {
        assertThat(start(variables).login()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ONLY_KEYS,
                ONLY_KEYS + ";NACOS_AUTH_ADMIN_ENABLE=false;NACOS_AUTH_CONSOLE_ENABLE=false",
                "NACOS_AUTH_IDENTITY_KEY=hush",
                "NACOS_AUTH_ADMIN_ENABLE=true",
                "NACOS_CONSOLE_PORT=8081",
                "NACOS_DEPLOYMENT_TYPE=server",
                "JAVA_OPT=-Dnacos.core.auth.console.enabled=false"
            })
    void whatMayBeNacos3MustSayWhetherClientsLogIn(String variables) {
        assertThatThrownBy(() -> start(IMAGE, "MODE=standalone", variables))
                .hasMessageStartingWith("NACOS_AUTH_ENABLE: not set")
                .hasMessageContainingAll("expected: true", "false if anybody")
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | A=b                     |                                            | REPORT   | REPORT
            false | NACOS_AUTH_ENABLE=false |                                            | OPEN     | OPEN
            true  | NACOS_AUTH_ENABLE=false |                                            | OPEN     | REQUIRED
            true  | NACOS_AUTH_ENABLE=true  |                                            | REQUIRED | REQUIRED
            true  | NACOS_AUTH_ENABLE=true  | nacos.core.auth.enabled=false              | REQUIRED | REQUIRED
            false | NACOS_AUTH_ENABLE=false | nacos.console.port=8081                    | OPEN     | REQUIRED
            true  | A=b                     | nacos.core.auth.enabled=false              | OPEN     | REQUIRED
            true  | A=b                     | nacos.core.auth.enabled=${UNSET:false}     | OPEN     | REQUIRED
            false | A=b                     | nacos.core.auth.enabled=${UNSET:on}        | REQUIRED | REQUIRED
            false | SHOP_LOGIN=true         | nacos.core.auth.enabled=${shop.login}      | REQUIRED | REQUIRED
            false | A=b                     | nacos.core.auth.enabled: true # since May  | REQUIRED | REQUIRED
            true  | NACOS_AUTH_ENABLE=false;NACOS_AUTH_ADMIN_ENABLE=false |              | OPEN     | REQUIRED
            true  | NACOS_AUTH_ENABLE=false;NACOS_AUTH_ADMIN_ENABLE=false;NACOS_AUTH_CONSOLE_ENABLE=false | | OPEN | OPEN
            true  | NACOS_AUTH_ENABLE=false;NACOS_AUTH_ADMIN_ENABLE=false | nacos.core.auth.console.enabled=false | OPEN | OPEN
            """)
    void theServerIsNoMoreOpenThanAnyNacosWithTheseSettings(
            boolean keys, String variables, @Nullable String line, Login clients, Login operators) {
        write(FILE, Objects.toString(line, ""));

        Start start = start(IMAGE, "MODE=standalone", keys ? ONLY_KEYS : "A=b", variables);

        assertThat(start.properties().access().config())
                .extracting("clients", "operators")
                .containsExactly(clients, operators);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nacos.core.auth.enabled=${UNSET}", "a=C:\\users\nnacos.core.auth.enabled=true"})
    void aFileThatDoesNotTellWhoLogsInStopsTheStart(String lines) {
        write(FILE, lines);

        assertThatThrownBy(() -> start(IMAGE, "MODE=standalone")).hasMessageContainingAll(FILE, "expected: ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SPRING_DATASOURCE_PLATFORM=mysql                 |                                  | SPRING_DATASOURCE_PLATFORM
            SPRING_SQL_INIT_PLATFORM=postgresql              |                                  | SPRING_SQL_INIT_PLATFORM
            MYSQL_SERVICE_HOST=db                            |                                  | MYSQL_SERVICE_HOST
            MYSQL_SERVICE_DB_NAME=hush                       |                                  | MYSQL_SERVICE_DB_NAME
            JAVA_OPT=-Dspring.datasource.platform=mysql      |                                  | spring.datasource.platform in JAVA_OPT
            A=b                                              | db.url.0=jdbc:mysql://hush/nacos | db.url.0 in /home/nacos/conf
            MYSQL_SERVICE_HOST=db;REGISTRY_DATA_DIR=/srv/own |                                  | MYSQL_SERVICE_HOST
            A=b | nacos.plugin.datasource-dialect.type=mysql              | nacos.plugin.datasource-dialect.type in /home
            A=b | nacos.plugin.datasource.db.url.0=jdbc:mysql://hush/a    | nacos.plugin.datasource.db.url.0 in /home
            A=b | nacos.plugin.datasource.db.url=jdbc:oracle:thin:@hush:1 | nacos.plugin.datasource.db.url in /home
            A=b | db.url[0]=jdbc:mysql://hush/a                           | db.url[0] in /home
            NACOS_PLUGIN_DATASOURCE_DIALECT_TYPE=postgresql      | | NACOS_PLUGIN_DATASOURCE_DIALECT_TYPE
            NACOS_PLUGIN_DATASOURCEDIALECT_TYPE=postgresql       | | NACOS_PLUGIN_DATASOURCEDIALECT_TYPE
            NACOS_PLUGIN_DATASOURCE_DB_URL_0=jdbc:mysql://hush/a | | NACOS_PLUGIN_DATASOURCE_DB_URL_0
            JAVA_OPT_EXT=--nacos.plugin.datasource.db.url[0]=jdbc:mysql://hush/a | | db.url[0] in JAVA_OPT_EXT
            SPRING_DATASOURCE_PLATFORM=derby | nacos.plugin.datasource-dialect.type=mysql | datasource-dialect.type in /home
            """)
    void aDatabaseWithoutALastingVolumeStopsTheStart(String variables, @Nullable String line, String named) {
        write(FILE, Objects.toString(line, ""));
        String mounts = "1 0 8:1 / / rw\n2 1 8:1 /" + "a".repeat(64) + "/_data /data rw\n";
        write("/proc/self/mountinfo", mounts);

        assertThatThrownBy(() -> start(IMAGE, "MODE=standalone", variables))
                .hasMessageContainingAll(named, "expected: a lasting volume")
                .hasMessageNotContaining("hush");

        write("/proc/self/mountinfo", mounts + "3 1 8:2 / /data rw\n4 1 8:3 / /srv rw\n");
        assertThat(start(IMAGE, "MODE=standalone", variables).warnings()).noneMatch(each -> each.contains("volume"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EMBEDDED_STORAGE=embedded",
                "SPRING_DATASOURCE_PLATFORM=derby",
                "NACOS_PLUGIN_DATASOURCE_DIALECT_TYPE=h2",
                "JAVA_OPT=-Dnacos.plugin.datasource-dialect.type=derby -Dnacos.plugin.datasource.db.url.0=jdbc:mysql://a/b",
                "MYSQL_SERVICE_HOST=10.0.0.9;MYSQL_SERVICE_PORT=3306;MYSQL_PORT_3306_TCP=tcp://10.0.0.9:3306"
            })
    void aTrialWithoutADatabaseNeedsNoVolume(String variables) {
        write(FILE, """
                spring.datasource.platform=${SPRING_DATASOURCE_PLATFORM:""}
                db.url.0=jdbc:mysql://${MYSQL_SERVICE_HOST}/${MYSQL_SERVICE_DB_NAME}
                nacos.plugin.datasource-dialect.type=${SPRING_DATASOURCE_PLATFORM:}
                nacos.plugin.datasource.db.url.0=jdbc:mysql://${MYSQL_SERVICE_HOST:}:3306/${MYSQL_SERVICE_DB_NAME:}?a=b
                """);

        assertThat(start(IMAGE, "MODE=standalone", variables).properties().dataDir())
                .isEqualTo(Path.of("/data"));
    }

    @Test
    void operatorsLogInWhereAVariableSaysSo() {
        Start start = start("NACOS_AUTH_ENABLE=false;NACOS_AUTH_ADMIN_ENABLE=true");

        assertThat(start.login()).isEqualTo(Login.OPEN);
        assertThat(start.properties().access().config().operators()).isEqualTo(Login.REQUIRED);
        assertThat(start.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"MODE=standalone, without effect", "NACOS_SERVERS=a b, only NACOS_AUTH_TOKEN keeps strangers out"})
    void aPublicIdentityBesideAnOwnTokenIsAWarning(String members, String warning) {
        Start start = start(KEYS, members, "NACOS_AUTH_ENABLE=true;NACOS_AUTH_IDENTITY_VALUE=security");

        assertThat(start.warnings())
                .singleElement()
                .asString()
                .startsWith("NACOS_AUTH_IDENTITY_VALUE: a public example")
                .contains(warning);
    }

    @Test
    void ldapIsAWarningWhereNobodyLogsIn() {
        String ldap = "NACOS_AUTH_ENABLE=false;NACOS_AUTH_SYSTEM_TYPE=ldap";

        assertThat(start(ldap).warnings()).anyMatch(line -> line.startsWith("not used: NACOS_AUTH_SYSTEM_TYPE"));
        assertThatThrownBy(() -> start(ldap, "NACOS_AUTH_ADMIN_ENABLE=true"))
                .hasMessageStartingWith("NACOS_AUTH_SYSTEM_TYPE: ldap");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, '\ufeff'", "UTF-16LE, '\ufeff'", "UTF-16BE, ''", "UTF-8, '\u00a0 \u200b'", "GBK, '\u3000'"})
    void filesOfNacosAreDecodedLikeOurs(String charset, String start) throws IOException {
        Path file = write("/home/nacos/conf/application.properties", "");
        Files.writeString(file, start + "nacos.core.auth.enabled=true\r\n", Charset.forName(charset));

        assertThat(start(KEYS).login()).isEqualTo(Login.REQUIRED);
    }

    @Test
    void aMemberFileWithOnlyAMarkAndACommentLeavesTheListToTheVariable() {
        write(NacosMembers.FILE, "\ufeff# members\n");

        assertThat(start(KEYS, "MEMBER_LIST=a\uff1a8848\uff0cb").translated())
                .containsEntry(ClusterSettings.MEMBERS, "MEMBER_LIST");
    }

    @Test
    void aFileOfPropertiesIsNamedAndItsLoginIsKept() {
        write("/home/nacos/conf/application.properties", "#nacos.core.auth.enabled=true\n");
        assertThat(start(KEYS).login()).isEqualTo(Login.OPEN);

        write("/home/nacos/init.d/custom.properties", "a=b\nnacos.core.auth.enabled = true\n");

        assertThat(start(KEYS).login()).isEqualTo(Login.REQUIRED);
        assertThat(start(KEYS).warnings()).hasSize(2).allMatch(line -> line.startsWith("not used: /home/nacos/"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NACOS_AUTH_ENABLE=true;REGISTRY_ACCESS_MODE=open      | NACOS_AUTH_ENABLE: true (expected: not set, since registry.access.mode=open
            NACOS_AUTH_ENABLE=true;REGISTRY_ACCESS_CLIENTS=report | NACOS_AUTH_ENABLE: true (expected: not set
            NACOS_AUTH_ENABLE=;NACOS_AUTH_ADMIN_ENABLE=true;REGISTRY_ACCESS_MODE=open | NACOS_AUTH_ADMIN_ENABLE: true (expected: not set
            NACOS_AUTH_ENABLE=ture                                | NACOS_AUTH_ENABLE: ture (expected: true or false)
            NACOS_AUTH_SYSTEM_TYPE=ldap                           | NACOS_AUTH_SYSTEM_TYPE: ldap
            NACOS_AUTH_TOKEN=nil                                  | NACOS_AUTH_TOKEN: a public example
            NACOS_AUTH_TOKEN=SecretKey01234567890123456789012     | NACOS_AUTH_TOKEN: a public example
            NACOS_AUTH_TOKEN=U2VjcmV0S2V5MDEyMzQ1Njc4OTAx         | NACOS_AUTH_TOKEN: a public example
            NACOS_AUTH_TOKEN=VGhpc0lzTXlDdXN0b21TZWNyZXRLZXkwMTIzNDU2Nzg= | NACOS_AUTH_TOKEN: a public example
            NACOS_AUTH_TOKEN=VGhpc0lzTXlDdXN0b21TZWNyZXRLZXkwMTIzNDU2Nzg | NACOS_AUTH_TOKEN: a public example
            NACOS_AUTH_TOKEN=VGhpc0lzQ3VzdG9tU2VjcmV0S2V5MEluSXRzVmVyeVNhZmU= | NACOS_AUTH_TOKEN: a public example
            NACOS_SERVERS=a b;NACOS_AUTH_IDENTITY_VALUE=${your_identity_value} | NACOS_AUTH_IDENTITY_VALUE: a public example
            NACOS_SERVERS=a b;NACOS_AUTH_IDENTITY_VALUE=security  | NACOS_AUTH_IDENTITY_VALUE: a public example
            NACOS_SERVERS=a b;NACOS_AUTH_IDENTITY_VALUE=2xxx      | NACOS_AUTH_IDENTITY_VALUE: a public example
            NACOS_AUTH_TOKEN=hush                                 | 32 bytes; from NACOS_AUTH_TOKEN)
            NACOS_AUTH_TOKEN_EXPIRE_SECONDS=1                     | from NACOS_AUTH_TOKEN_EXPIRE_SECONDS)
            NACOS_AUTH_TOKEN_EXPIRE_SECONDS=5h                    | NACOS_AUTH_TOKEN_EXPIRE_SECONDS: 5h
            NACOS_APPLICATION_PORT=http                           | from NACOS_APPLICATION_PORT)
            NACOS_APPLICATION_PORT=80                             | after server.port (from NACOS_APPLICATION_PORT)
            NACOS_APPLICATION_PORT=0;NACOS_SERVERS=a b            | NACOS_APPLICATION_PORT: 0
            NACOS_CONSOLE_PORT=8848                               | than server.port; from NACOS_CONSOLE_PORT)
            NACOS_DEPLOYMENT_TYPE=console                         | NACOS_DEPLOYMENT_TYPE: console
            NACOS_REPLICAS=1;FUNCTION_MODE=ai                     | FUNCTION_MODE: ai
            NACOS_REPLICAS=1;SERVER_SERVLET_CONTEXTPATH=/         | SERVER_SERVLET_CONTEXTPATH: / (expected: /nacos
            NACOS_SERVERS=a b;NACOS_AUTH_IDENTITY_VALUE=hush      | REGISTRY_CLUSTER_SECRET, with at least 16
            NACOS_SERVERS=a b:x                                   | NACOS_SERVERS: b:x (expected: host or host:port)
            NACOS_SERVERS=a b:8850                                | exactly one entry with port 8848 for this machine, nacos-1
            NACOS_AUTH_ENABLE=true;MODE=cluster                   | cluster.conf: no members (expected: all members
            NACOS_REPLICAS=3                                      | cluster.conf: no members
            NACOS_REPLICAS=3;NACOS_SERVERS=b                      | NACOS_SERVERS: only [b:8848] (expected: all members
            NACOS_SERVERS=a                                       | NACOS_SERVERS: only [a:8848]
            NACOS_SERVERS=b c                                     | exactly one entry
            NACOS_SERVERS=a b;NACOS_SERVER_IP=10.0.0.7            | for NACOS_SERVER_IP=10.0.0.7
            NACOS_SERVERS=a b;IGNORED_INTERFACES=(                | IGNORED_INTERFACES: (
            NACOS_REPLICAS=12;SERVICE_NAME=s;POD_NAMESPACE=n;NACOS_AUTH_IDENTITY_VALUE=hush-hush-hush-hush | from NACOS_REPLICAS)
            """)
    void aRefusalNamesTheVariableAndNoSecret(String variables, String message) {
        assertThatThrownBy(() -> start("NACOS_AUTH_ENABLE=true", variables))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NACOS_SERVERS=a:8848  b:8848;MEMBER_LIST=x,y          | a:8848, b:8848               | b:8848
            NACOS_SERVERS=a b b:8848;NACOS_APPLICATION_PORT=8850  | a:8850, b:8850, b:8848       | b:8850
            NACOS_SERVERS=nacos-1.hs nacos-10.hs;SERVICE_NAME=hs;POD_NAMESPACE=n | nacos-1.hs:8848, nacos-10.hs:8848 | nacos-1.hs:8848
            MEMBER_LIST=a:8848?raft_port=8807,10.0.0.2;MODE=other | a:8848, 10.0.0.2:8848        | 10.0.0.2:8848
            NACOS_SERVERS=a b;NACOS_SERVER_IP=10.0.0.1            | a:8848, b:8848               | a:8848
            NACOS_SERVERS=b c;PREFERRED_NETWORKS=192.168,203.0    | b:8848, c:8848               | c:8848
            NACOS_SERVERS=b c;IGNORED_INTERFACES=.*0              | b:8848, c:8848               | c:8848
            NACOS_SERVERS=b c;USE_ONLY_SITE_INTERFACES=true       | b:8848, c:8848               | b:8848
            NACOS_SERVERS=b c;REGISTRY_CLUSTER_ADVERTISE=c:8848   | b:8848, c:8848               | c:8848
            """)
    void aMemberFindsItselfInTheList(String variables, String members, String own) {
        Start start = start(KEYS, variables);

        assertThat(start.members()).isEqualTo(members);
        assertThat(start.cluster().advertise()).isEqualTo(own);
        assertThat(start.properties().address().isAnyLocalAddress()).isTrue();
    }

    @Test
    void oneMemberIsAStandaloneServer() {
        assertThat(start("NACOS_SERVERS=b").cluster().alone()).isTrue();
        assertThat(start(PODS, "NACOS_REPLICAS=1").cluster().alone()).isTrue();
    }

    @Test
    void anEmptyFileOfMembersStopsOnlyANewServer() {
        write(NacosMembers.FILE, "");
        assertThatThrownBy(() -> start(IMAGE)).hasMessageContaining("cluster.conf: no members");

        write("/data/raft/log", "");

        assertThat(start(IMAGE).warnings()).anyMatch(line -> line.contains("cluster.conf: no members"));
    }

    @Test
    void theFileComesBetweenTheTwoLists() {
        Path file = write(NacosMembers.FILE, "# members\na,b\n");

        Start start = start(KEYS, "NACOS_APPLICATION_PORT=8850;MEMBER_LIST=x,y");

        assertThat(start.members()).isEqualTo(file.toString());
        assertThat(start.cluster().advertise()).isEqualTo("b:8850");
        assertThat(start(KEYS, "NACOS_SERVERS=b x").members()).isEqualTo("b:8848, x:8848");
    }

    @Test
    void thePodsOfThePeerFinderAreKnownByTheirNames() {
        Start chart = start(KEYS, PODS);
        write("/home/nacos/plugins/peer-finder/plugin.sh", "");
        Start manifest = start(KEYS, PODS, "DOMAIN_NAME=example.test;NACOS_REPLICAS=5;NACOS_SERVERS=a b");

        assertThat(chart.members()).isEqualTo("*.nacos-hs.shop.svc.cluster.local");
        assertThat(chart.cluster().advertise()).isEqualTo("nacos-1.nacos-hs.shop.svc.cluster.local:8848");
        assertThat(chart.warnings()).anyMatch(line -> line.contains("forms when 3 pods answer"));
        assertThat(manifest.members()).isEqualTo("*.nacos-hs.shop.svc.example.test");
        assertThat(Objects.requireNonNull(manifest.cluster().lookup()).foundingSize())
                .isEqualTo(5);
    }

    /** Another derivation would lock an upgraded member out of its cluster. */
    @Test
    void theDerivedSecretIsPinned() {
        assertThat(start(KEYS, "NACOS_SERVERS=a b").cluster().secret())
                .isEqualTo("2757e58dae4531bba1e862277783717433f364fde6e5d03fbf8a2ea2115ebba6");
    }

    @Test
    void theImageKeepsItsDataBesideThatOfNacosUnlessItHasItsOwn() {
        String anonymous = "1 0 8:1 / / rw\n2 1 8:1 /" + "a".repeat(64) + "/_data /data rw\n";
        Path theirs = write("/home/nacos/data/protocol", "").resolveSibling("registry");

        write("/proc/self/mountinfo", anonymous);
        assertThat(start(IMAGE, KEYS).properties().dataDir()).isEqualTo(Path.of("/data"));

        write("/proc/self/mountinfo", anonymous + "3 1 8:1 /volumes/kubernetes.io~empty-dir/d /home/nacos/data rw\n");
        assertThat(start(IMAGE, KEYS).warnings()).anyMatch(line -> line.contains("/home/nacos/data/registry ends"));

        write("/proc/self/mountinfo", anonymous + "3 1 8:2 / /home/nacos/data rw\n");
        assertThat(start(IMAGE, KEYS).properties().dataDir()).isEqualTo(theirs);
        assertThat(start(IMAGE, KEYS).warnings()).noneMatch(line -> line.startsWith("the data"));

        write("/home/nacos/data/registry/raft/log", "");
        assertThat(start(IMAGE, "REGISTRY_ACCESS_MODE=open").properties().dataDir())
                .isEqualTo(theirs);

        write("/data/raft/log", "");
        assertThat(start(IMAGE, KEYS).properties().dataDir()).isEqualTo(Path.of("/data"));
    }

    @Test
    void eachVariableWithoutMeaningIsNamedOnceAndWithoutItsValue() {
        List<String> names = List.of(
                "MYSQL_SERVICE_HOST",
                "MYSQL_SERVICE_PASSWORD",
                "DB_POOL_CONNECTION_TIMEOUT",
                "EMBEDDED_STORAGE",
                "SPRING_DATASOURCE_PLATFORM",
                "JVM_MMS",
                "JAVA_OPT_EXT",
                "NACOS_DEBUG",
                "NACOS_SERVER_PORT",
                "TOMCAT_ACCESSLOG_ENABLED",
                "NACOS_AUTH_USER_AGENT_AUTH_WHITE_ENABLE",
                "NACOS_SECURITY_IGNORE_URLS",
                "NACOS_CONSOLE_UI_ENABLED",
                "NACOS_CORE_PARAM_CHECK_ENABLED",
                "NACOS_EXT_PLUGIN_DIRS",
                "NACOS_AI_MCP_REGISTRY_PORT");

        Start start = start(KEYS, "NACOS_SERVERS=a b", String.join("=hush;", names) + "=hush");

        assertThat(names)
                .allSatisfy(name -> assertThat(start.warnings())
                        .filteredOn(line -> line.contains(name))
                        .hasSize(1));
        assertThat(start.warnings() + " " + start.translated()).doesNotContain("hush", TOKEN);
    }

    @Test
    void theStartScriptKnowsTheSameVariablesOfAServer() throws IOException {
        String script = Files.readString(Path.of("src/main/scripts/registry"));

        assertThat(Pattern.compile("\\$(NACOS_\\w+)").matcher(script).results())
                .map(match -> match.group(1))
                .containsExactlyInAnyOrderElementsOf(NacosName.with(NacosName.Sign.SERVER, NacosName.Sign.SERVER_3)
                        .map(NacosName::variable)
                        .toList());
    }

    /** Takes {@code NAME=value;NAME=value}. A later value of a variable replaces the earlier. */
    private Start start(String... groups) {
        Map<String, Object> variables = new HashMap<>();
        for (String each : String.join(";", groups).split(";", -1)) {
            variables.put(each.split("=", 2)[0], each.split("=", 2)[1]);
        }
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("variables", variables));
        Machine machine = new Machine(
                root,
                "nacos-1",
                Map.of(address("10.0.0.2"), "eth0", address("203.0.113.2"), "eth1"),
                host -> HOSTS.containsKey(host) || host.matches("[\\d.]+")
                        ? List.of(address(HOSTS.getOrDefault(host, host)))
                        : List.of());
        Settings settings = Settings.withNacosVariables(environment, () -> machine);
        return new Start(RegistryProperties.read(settings), settings.warnings(), settings.translated());
    }

    private static InetAddress address(String ip) {
        try {
            return InetAddress.getByName(ip);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path write(String file, String text) {
        try {
            Path path = root.resolve(file.substring(1));
            Files.createDirectories(path.getParent());
            return Files.writeString(path, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "nacos.core.auth.admin.enabled=true, A=b, REQUIRED",
        "nacos.core.auth.console.enabled=${UNSET:true}, A=b, REQUIRED",
        "a=b, JAVA_OPT=-Dnacos.core.auth.admin.enabled=true, REQUIRED",
        "a=b, NACOS_CORE_AUTH_CONSOLE_ENABLED=true, REQUIRED",
        "nacos.core.auth.admin.enabled=false, A=b, REQUIRED",
        "nacos.core.auth.admin.enabled=false, NACOS_AUTH_CONSOLE_ENABLE=false, OPEN"
    })
    void adminAndConsolePropertiesRequireTheLoginOfOperators(String line, String variable, Login expected) {
        write("/home/nacos/conf/application.properties", line + "\n");

        Start start = start("NACOS_AUTH_ENABLE=false;" + variable);

        assertThat(start.login()).isEqualTo(Login.OPEN);
        assertThat(start.properties().access().config().operators()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "ldap, nacos.core.auth.ldap.url=ldaps://a",
        "ldap, nacos.core.auth.ldap.url=ldaps://a nacos.core.auth.ldap.basedc=dc=shop nacos.core.auth.ldap.userDn=cn=admin",
        "oidc, nacos.plugin.auth.oidc.issuer-uri=https://a"
    })
    void anIncompleteLoginSourceInNacosFileIsAWarning(String type, String lines) {
        write(
                "/home/nacos/conf/application.properties",
                "nacos.core.auth.system.type=" + type + "\n" + lines.replace(' ', '\n'));

        Start start = start(KEYS);

        assertThat(start.properties().access().sources())
                .extracting("ldap", "oidc")
                .containsOnlyNulls();
        assertThat(start.warnings()).anyMatch(line -> line.contains("settings of Nacos, which are incomplete"));
    }

    @Test
    void ldapIsReadFromNacosFileOptionsAndVariables() {
        write("/home/nacos/conf/application.properties", """
                nacos.core.auth.system.type=${NACOS_AUTH_SYSTEM_TYPE:nacos}
                nacos.core.auth.ldap.url=ldaps://a ldaps://b
                nacos.core.auth.ldap.basedc=dc=shop
                nacos.core.auth.ldap.userDn=cn=admin,${nacos.core.auth.ldap.basedc}
                nacos.core.auth.ldap.userdn=cn={0},dc=shop
                nacos.core.auth.ldap.password=old
                nacos.core.auth.ldap.timeout=1500
                """);
        assertThat(start(KEYS).properties().access().sources().ldap()).isNull();

        Start start = start(
                "NACOS_AUTH_SYSTEM_TYPE=ldap;NACOS_CORE_AUTH_LDAP_PASSWORD=hush;JAVA_OPT=-Dnacos.plugin.auth.ldap.filter-prefix=cn");

        assertThat(start.properties().access().sources().ldap())
                .extracting("urls", "base", "bindDn", "bindPassword", "userFilter", "timeout")
                .containsExactly(
                        List.of(URI.create("ldaps://a"), URI.create("ldaps://b")),
                        "dc=shop",
                        "cn=admin,dc=shop",
                        "hush",
                        "(cn={0})",
                        Duration.ofMillis(1500));
        assertThat(start.warnings().toString() + start.properties())
                .doesNotContain("hush", "LDAP_PASSWORD", "SYSTEM_TYPE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"NACOS_PLUGIN_AUTH_OIDC_", "nacos.core.auth.plugin.oidc."})
    void oidcKeepsNacosDefaultsAndWarnsOfWhatDiffers(String prefix) {
        Start start = start(
                "NACOS_PLUGIN_AUTH_TYPE=oidc;REGISTRY_ACCESS_OIDC_CLIENT_SECRET=ours",
                prefix + "issuer-uri=https://a/shop",
                prefix + "client-id=nacos",
                prefix + "client-secret=hush",
                prefix + "authorization-endpoint=https://b");

        LoginSourceSettings sources = start.properties().access().sources();
        assertThat(sources.oidc())
                .extracting("issuer", "clientSecret", "audiences", "groupsClaims")
                .containsExactly(
                        "https://a/shop",
                        "ours",
                        List.of("nacos"),
                        List.of("roles", "groups", "realm_access.roles", "resource_access.nacos.roles"));
        assertThat(sources.groupRoles().mappings())
                .containsExactly(new GroupRoles.Mapping("nacos-admin", "ROLE_ADMIN"));
        assertThat(start.warnings().toString())
                .contains("redirect-base", "only the admin role", "authorization-endpoint")
                .doesNotContain("hush", "issuer-uri");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LDAP_URL=ldap://a/dc=shop                             | ldap.url: ldap://a/dc=shop (expected: ldap://HOST
            LDAP_URL=ldap://me:hush@a                             | ldap.url: ***
            LDAP_URL=ldap://a                                     | ldap.base: not set
            LDAP_URL=ldap://a;LDAP_BASE=shop                      | ldap.base: shop (expected: a DN
            LDAP_URL=ldap://a;LDAP_BASE=o=a;LDAP_BIND_DN=cn=a     | ldap.bind-dn: cn=a (expected: set together
            LDAP_URL=ldap://a;LDAP_BASE=o=a;LDAP_USER_FILTER=(a=b) | ldap.user-filter: (a=b)
            LDAP_URL=ldap://a;LDAP_BASE=o=a;LDAP_GROUP_FILTER=(a=*) | ldap.group-filter: (a=*)
            OIDC_ISSUER=a                                         | oidc.issuer: a (expected: a URL
            OIDC_ISSUER=https://a;OIDC_CLIENT_ID=b                | oidc.redirect-base: not set
            OIDC_ISSUER=https://a;OIDC_REDIRECT_BASE=https://b    | oidc.client-id: not set
            OIDC_ISSUER=https://a;OIDC_SCOPE=email                | oidc.scope: email
            GROUP_ROLES=cn=ops,dc=shop=apps                       | group-roles: cn=ops,dc=shop=apps (expected: GROUP=ROLE
            EXTERNAL_SESSION_LIFE=6h                              | external-session-life: 6h
            """)
    void faultySettingsOfLoginSourcesStopTheStart(String variables, String error) {
        assertThatThrownBy(() -> start(variables.replaceAll("^|;", "$0REGISTRY_ACCESS_")))
                .hasMessageStartingWith("registry.access." + error);
    }
}

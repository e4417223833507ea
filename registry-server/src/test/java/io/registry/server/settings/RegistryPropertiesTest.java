package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.distro.model.NodeId;
import io.registry.server.auth.AccessConfig;
import io.registry.server.cli.AboutCommand;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.ListedMembers;
import io.registry.server.core.member.MemberFile;
import io.registry.server.core.member.MemberLookup;
import io.registry.server.core.member.MemberNames;
import io.registry.server.net.PeerSecret;
import io.registry.server.raft.GroupConfig;
import io.registry.server.raft.RaftConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class RegistryPropertiesTest {

    @Test
    void everyNameAndDefaultIsPinned() {
        Settings settings = Settings.of(Map.of());

        RegistryProperties.read(settings);

        Map<String, String> expected = new LinkedHashMap<>();
        expected.put("server.address", "127.0.0.1");
        expected.put("server.port", "8848");
        expected.put("registry.data-dir", "./data");
        expected.put("registry.data-dir-moved", "false");
        expected.put("registry.grpc.sdk-port", "9848");
        expected.put("registry.grpc.cluster-port", "9849");
        expected.put("registry.grpc.workers", "2");
        expected.put("registry.raft.port", "7848");
        expected.put("registry.raft.disk-reserve", "64MB");
        expected.put("registry.cluster.name", "registry");
        expected.put("registry.cluster.members", "");
        expected.put("registry.cluster.file", "");
        expected.put("registry.cluster.dns", "");
        expected.put("registry.cluster.expect", "0");
        expected.put("registry.cluster.stateful-set", "false");
        expected.put("registry.cluster.advertise", "");
        expected.put("registry.cluster.secret", "");
        expected.put("registry.cluster.second-secret", "");
        expected.put("registry.connection.setup-timeout", "15s");
        expected.put("registry.connection.idle-check-interval", "3s");
        expected.put("registry.connection.idle-probe-after", "20s");
        expected.put("registry.connection.probe-wait", "5s");
        expected.put("registry.connection.blocked-after", "300s");
        expected.put("registry.limits.connections", "10000");
        expected.put("registry.limits.connections-per-address", "10000");
        expected.put("registry.limits.connections-per-application", "10000");
        expected.put("registry.limits.connections-pending", "4096");
        expected.put("registry.limits.calls-per-connection", "256");
        expected.put("registry.limits.grpc-message", "10MB");
        expected.put("registry.limits.grpc-client-message", "10MB");
        expected.put("registry.limits.grpc-header", "8KB");
        expected.put("registry.compress-lists", "true");
        expected.put("registry.limits.grpc-unfinished", "64MB");
        expected.put("registry.limits.grpc-unfinished-per-connection", "32MB");
        expected.put("registry.limits.http-connections", "8192");
        expected.put("registry.limits.http-body", "2MB");
        expected.put("registry.limits.services", "100000");
        expected.put("registry.limits.instances", "1000000");
        expected.put("registry.limits.batch", "1000");
        expected.put("registry.limits.metadata", "8192");
        expected.put("registry.limits.persistent-percent", "25");
        expected.put("registry.limits.configuration", "2MB");
        expected.put("registry.limits.configuration-entries", "1000000");
        expected.put("registry.limits.loop-queue", "65536");
        expected.put("registry.limits.subscriptions", "256MB");
        expected.put("registry.config.history.versions", "30");
        expected.put("registry.config.history.age", "720h");
        expected.put("registry.config.history.size", "1024MB");
        expected.put("registry.push.gather", "20ms");
        expected.put("registry.push.max-delay", "3500ms");
        expected.put("registry.push.settle", "50ms");
        expected.put("registry.push.ack-timeout", "5s");
        expected.put("registry.push.retry-delay", "1s");
        expected.put("registry.distro.owner-lease", "60s");
        expected.put("registry.distro.drain-grace", "30s");
        expected.put("registry.distro.snapshot-interval", "10s");
        expected.put("registry.distro.transport", "grpc");
        expected.put("registry.rebalance.enabled", "true");
        expected.put("registry.rebalance.settle", "15s");
        expected.put("registry.rebalance.permille-per-second", "5");
        expected.put("registry.shutdown.move-within", "10s");
        expected.put("registry.shutdown.unready-for", "3s");
        expected.put("registry.loss-guard.enabled", "true");
        expected.put("registry.loss-guard.percent", "50");
        expected.put("registry.loss-guard.instances", "10");
        expected.put("registry.loss-guard.addresses", "3");
        expected.put("registry.loss-guard.window", "15s");
        expected.put("registry.loss-guard.hold", "60s");
        expected.put("registry.flight-recorder.enabled", "true");
        expected.put("registry.flight-recorder.size", "128MB");
        expected.put("registry.flight-recorder.stdout", "false");
        expected.put("registry.backup.directory", "");
        expected.put("registry.backup.interval", "1h");
        expected.put("registry.backup.keep", "24");
        expected.put("registry.backup.await-restore", "false");
        expected.put("registry.mirror.servers", "");
        expected.put("registry.mirror.permanent", "false");
        expected.put("registry.mirror.direction", "both");
        expected.put("registry.mirror.username", "");
        expected.put("registry.mirror.password", "");
        expected.put("registry.mirror.namespaces", "");
        expected.put("registry.mirror.hold", "300s");
        expected.put("registry.mirror.settle", "60s");
        expected.put("registry.mirror.compare-interval", "5s");
        expected.put("registry.mirror.context-path", "/nacos");
        expected.put("registry.mirror.grpc-port-offset", "1000");
        expected.put("registry.mirror.trust-certificate", "");
        expected.put("registry.notify.targets", "");
        expected.put("registry.notify.problem-after", "60s");
        expected.put("registry.notify.label", "");
        expected.put("registry.notify.console-address", "");
        expected.put("registry.tls.http", "off");
        expected.put("registry.tls.grpc", "off");
        expected.put("registry.tls.cluster", "off");
        expected.put("registry.tls.certificate", "");
        expected.put("registry.tls.private-key", "");
        expected.put("registry.tls.private-key-password", "");
        expected.put("registry.tls.trust-certificate", "");
        expected.put("registry.tls.client-auth", "none");
        expected.put("registry.tls.reload-interval", "10s");
        expected.put("registry.health-check.networks", "");
        expected.put("registry.health-check.headers", "accept,accept-language,authorization,cookie,user-agent,x-*");
        expected.put("registry.empty-service.expire-after", "60s");
        expected.put("registry.override.incarnation-gap", "60s");
        expected.put("registry.prometheus-sd.enabled", "true");
        expected.put("registry.config.refuse-malformed", "false");
        expected.put("registry.config.cipher-aes", "false");
        expected.put("registry.access.admin-password", "");
        expected.put("registry.access.reset-admin", "false");
        expected.put("registry.access.token-keys", "");
        expected.put("registry.access.session-life", "5h");
        expected.put("registry.access.bcrypt-cost", "10");
        expected.put("registry.access.mode", "not set");
        expected.put("registry.access.clients", "not set");
        expected.put("registry.access.metrics", "not set");
        expected.put("registry.access.hosts", "");
        expected.put("registry.access.trusted-proxies", "");
        expected.put("registry.access.ldap.url", "");
        expected.put("registry.access.ldap.user-attribute", "uid");
        expected.put("registry.access.ldap.start-tls", "false");
        expected.put("registry.access.ldap.trust-certificate", "");
        expected.put("registry.access.ldap.bind-dn", "");
        expected.put("registry.access.ldap.bind-password", "");
        expected.put("registry.access.ldap.base", "");
        expected.put("registry.access.ldap.user-filter", "(uid={0})");
        expected.put("registry.access.ldap.group-base", "");
        expected.put(
                "registry.access.ldap.group-filter",
                "(|(member={0})(&(objectClass=groupOfUniqueNames)(uniqueMember={0}))(&(objectClass=posixGroup)(memberUid={1})))");
        expected.put("registry.access.ldap.timeout", "3s");
        expected.put("registry.access.oidc.issuer", "");
        expected.put("registry.access.oidc.client-id", "");
        expected.put("registry.access.oidc.client-secret", "");
        expected.put("registry.access.oidc.redirect-base", "");
        expected.put("registry.access.oidc.scope", "openid profile email");
        expected.put("registry.access.oidc.audience", "");
        expected.put("registry.access.oidc.username-claim", "preferred_username");
        expected.put("registry.access.oidc.groups-claim", "groups");
        expected.put("registry.access.oidc.trust-certificate", "");
        expected.put("registry.access.oidc.timeout", "3s");
        expected.put("registry.access.oidc.keys-refresh", "300s");
        expected.put("registry.access.group-roles", "");
        expected.put("registry.access.external-session-life", "1h");
        expected.put("registry.access.outage-grace", "24h");
        expected.put("registry.dns.port", "");
        expected.put("registry.dns.domain", "registry.internal");
        expected.put("registry.dns.ttl", "5s");
        expected.put("registry.dns.namespaces", "*");
        expected.put("registry.dns.networks", "127.0.0.0/8,10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,::1,fc00::/7");
        expected.put("registry.probes.port", "");
        expected.put("registry.probes.context-path", "");
        expected.put("registry.probes.ready-file", "");
        expected.put("registry.eureka.port", "");
        expected.put("registry.rehearsal", "false");
        assertThat(settings.standards()).containsExactlyEntriesOf(expected);
    }

    /** The few that {@code --help} names. */
    @Test
    void theHelpNamesSettingsWithTheirDefaults() {
        Settings settings = Settings.of(Map.of());
        RegistryProperties.read(settings);

        List<MatchResult> named = Pattern.compile("(?m)^  --([a-z]+\\.[a-z.-]+)=(\\S*)  ")
                .matcher(AboutCommand.answer(new String[] {"--help"}))
                .results()
                .toList();

        assertThat(named)
                .hasSize(4)
                .allSatisfy(
                        setting -> assertThat(settings.standards()).containsEntry(setting.group(1), setting.group(2)));
    }

    @Test
    void noTwoNamesAreOneEnvironmentVariable() {
        Settings settings = Settings.of(Map.of());

        RegistryProperties.read(settings);

        assertThat(settings.standards().keySet())
                .extracting(name -> name.replaceAll("[.-]", ""))
                .doesNotHaveDuplicates();
    }

    @Test
    void otherPortsFollowTheHttpPortUnlessSet() {
        RegistryProperties moved = read(Map.of("server.port", "18848", "registry.raft.port", "5000"));

        assertThat(moved.grpc()).isEqualTo(new RegistryProperties.Grpc(19848, 19849, 2));
        assertThat(moved.raft().port()).isEqualTo(5000);
    }

    @Test
    void portZeroMakesEveryPortAFreeOne() {
        RegistryProperties any = read(Map.of("server.port", "0"));

        assertThat(any.grpc()).isEqualTo(new RegistryProperties.Grpc(0, 0, 2));
        assertThat(any.raft().port()).isZero();
    }

    @Test
    void probePortMustDifferFromOtherPorts() {
        assertThatThrownBy(() -> read(Map.of("registry.probes.port", "9848")))
                .hasMessage("registry.probes.port: 9848 (expected: another port than registry.grpc.sdk-port; from"
                        + " properties)");
    }

    @Test
    void theFileBesideTheDataLocatesMembersUnlessSomethingElseDoes(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("cluster.conf"), "127.0.0.1\nb:2848\n");
        Map<String, String> given =
                Map.of("registry.data-dir", directory.toString(), "registry.cluster.secret", "0123456789abcdef");

        MemberLookup lookup = Objects.requireNonNull(read(given).cluster().lookup());

        assertThat(lookup).isInstanceOf(MemberFile.class);
        assertThat(lookup.addresses()).containsExactly("127.0.0.1:8848", "b:2848");
        Map<String, String> listed = new HashMap<>(given);
        listed.put("registry.cluster.members", "127.0.0.1:8848,c:1");
        assertThat(read(listed).cluster().lookup()).isEqualTo(new ListedMembers(List.of("127.0.0.1:8848", "c:1")));
    }

    @Test
    void aFileWithAWrongLineStopsTheStart(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("members");
        Files.writeString(file, "127.0.0.1\nb:\n");

        assertThatThrownBy(() -> read(Map.of("registry.cluster.file", file.toString())))
                .hasMessage("registry.cluster.file: " + file + ":2: b: (expected: host or host:port)");
    }

    @Test
    void aNodeHasToBeInItsFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("members");
        Files.writeString(file, "a:1\nb:2\n");

        assertThatThrownBy(() -> read(Map.of("registry.cluster.file", file.toString())))
                .hasMessage("registry.cluster.advertise: 127.0.0.1:8848 (expected: this node's own address, as " + file
                        + " has it: [a:1, b:2])");
    }

    @Test
    void membersAreLookedForInOnePlace() {
        assertThatThrownBy(() -> read(Map.of("registry.cluster.members", "a:1,b:2", "registry.cluster.file", "f")))
                .hasMessage("registry.cluster.file: f (expected: not set together with registry.cluster.members;"
                        + " from properties)");
        assertThatThrownBy(() -> read(Map.of("registry.cluster.dns", "n:1", "registry.cluster.file", "f")))
                .hasMessage("registry.cluster.dns: n:1 (expected: not set together with registry.cluster.file;"
                        + " from properties)");
    }

    @Test
    void namesAreOfHostsWithAPortOrOfServices() {
        Map<String, String> given = new HashMap<>(Map.of(
                "registry.cluster.expect", "3",
                "registry.cluster.secret", "0123456789abcdef"));
        for (String name : List.of("members.example.org:8848", "_registry._tcp.example.org")) {
            given.put("registry.cluster.dns", name);

            MemberLookup lookup = Objects.requireNonNull(read(given).cluster().lookup());

            assertThat(lookup).isInstanceOf(MemberNames.class);
            assertThat(lookup.foundingSize()).isEqualTo(3);
            assertThat(lookup.describe()).isEqualTo(name.replace(":8848", ""));
        }
        given.put("registry.cluster.dns", "members.example.org");
        assertThatThrownBy(() -> read(given))
                .hasMessage(
                        "registry.cluster.dns: members.example.org (expected: name:port, or _service._tcp.name, whose"
                                + " records have the ports; from properties)");
    }

    @Test
    void theRaftPortsOfOthersAreAsFarFromTheirHttpPorts() {
        RegistryProperties member = read(Map.of(
                "registry.cluster.members", "127.0.0.1:8848,b:2848",
                "registry.cluster.secret", "0123456789abcdef",
                "registry.raft.port", "8800"));

        RaftConfig raft = member.raftConfig(new NodeId("n"), null);
        assertThat(raft.self())
                .isEqualTo(new ClusterMember(new NodeId("n"), "127.0.0.1:8848", "127.0.0.1:9849", "127.0.0.1:8800"));
        assertThat(raft.group())
                .isEqualTo(new GroupConfig(
                        new ListedMembers(List.of("127.0.0.1:8848", "b:2848")),
                        -48,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 8800),
                        new PeerSecret("registry", "0123456789abcdef"),
                        null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            registry.push.gather           | soon    | registry.push.gather: soon (expected: a time from 0ms to 60s, such as 20ms; from properties)
            registry.push.gather           | 2h      | registry.push.gather: 2h (expected: a time from 0ms to 60s, such as 20ms; from properties)
            registry.grpc.sdk-port         | 70000   | registry.grpc.sdk-port: 70000 (expected: a whole number from 0 to 65535; from properties)
            registry.grpc.sdk-port         | 8848    | registry.grpc.sdk-port: 8848 (expected: another port than server.port; from properties)
            server.port                    | http    | server.port: http (expected: a whole number from 0 to 65535; from properties)
            server.port                    | 500     | registry.raft.port: -500 by default (expected: a whole number from 0 to 65535)
            registry.limits.http-body      | 1TB     | registry.limits.http-body: 1TB (expected: a size from 1KB to 100MB, such as 2MB; from properties)
            registry.limits.grpc-unfinished | 16MB   | registry.limits.grpc-unfinished: 16MB (expected: at least registry.limits.grpc-unfinished-per-connection, 33554432 bytes; from properties)
            registry.limits.grpc-unfinished-per-connection | 16MB | registry.limits.grpc-unfinished-per-connection: 16MB (expected: at least twice registry.limits.grpc-message, 20971520 bytes; from properties)
            registry.prometheus-sd.enabled | yes     | registry.prometheus-sd.enabled: yes (expected: true or false; from properties)
            registry.data-dir              | ''      | registry.data-dir:  (expected: a directory; from properties)
            registry.tls.grpc              | on      | registry.tls.grpc: on (expected: off or optional or required; from properties)
            registry.tls.http              | required | registry.tls.certificate: not set (expected: a file, where a port speaks TLS)
            registry.distro.transport      | tcp     | registry.distro.transport: tcp (expected: grpc or http; from properties)
            registry.access.clients        | closed  | registry.access.clients: closed (expected: open or required or report; from properties)
            registry.access.hosts          | a:80    | registry.access.hosts: a:80 (expected: names such as registry.example.com, without ports, with commas between; from properties)
            registry.access.trusted-proxies | proxy  | registry.access.trusted-proxies: proxy (expected: networks such as 10.0.0.0/8, with commas between them; from properties)
            registry.push.gater            | 50ms    | registry.push.gater: *** (expected: a property that exists, such as registry.push.gather; from properties)
            registry.colour                | blue    | registry.colour: *** (expected: a property that exists; from properties)
            registry.some.secret           | hidden  | registry.some.secret: *** (expected: a property that exists; from properties)
            registry.cluster.members       | a:1,b   | registry.cluster.members: a:1,b (expected: host:port,host:port,... without gaps; from properties)
            registry.cluster.members       | a:1,a:1 | registry.cluster.members: a:1,a:1 (expected: 2..9 different addresses; from properties)
            registry.cluster.members       | a:1,b:2 | registry.cluster.advertise: 127.0.0.1:8848 (expected: this node's own address, as registry.cluster.members has it: [a:1, b:2])
            registry.cluster.advertise     | here    | registry.cluster.advertise: here (expected: host:port; from properties)
            registry.cluster.dns           | n:1     | registry.cluster.expect: not set (expected: 2..9, the number of nodes to wait for before a cluster is founded)
            registry.cluster.stateful-set  | true    | registry.cluster.stateful-set: true (expected: only with a registry.cluster.dns that gives the names of pods; from properties)
            registry.cluster.expect        | 3       | registry.cluster.expect: 3 (expected: not set without registry.cluster.dns; from properties)
            registry.cluster.file          | no-such | registry.cluster.file: no-such: java.nio.file.NoSuchFileException: no-such (expected: a file that can be read)
            registry.cluster.members       | 127.0.0.1:8848,b:2 | registry.cluster.secret: not set (expected: at least 16 characters, the same on every member)
            """)
    void refusalNamesPropertyValueAndRule(String name, String value, String line) {
        assertThatThrownBy(() -> read(Map.of(name, value)))
                .isInstanceOf(StartupException.class)
                .hasMessage(line);
    }

    @Test
    void refusalStaysOneShortLine() {
        assertThatThrownBy(() -> read(Map.of("registry.push.gather", "blue\nregistry.fine: yes " + "x".repeat(1000))))
                .message()
                .doesNotContain("\n")
                .hasSizeLessThan(300);
    }

    @Test
    void addressBeyondLoopbackNeedsAChoice() {
        assertThatThrownBy(() -> read(Map.of("server.address", "0.0.0.0"))).hasMessage("""
                        registry.access.mode: not set, and server.address=0.0.0.0 can be reached from other machines \
                        (expected: both of these; open instead of required if anybody may register instances, and read and change configuration)
                            --server.address=0.0.0.0
                            --registry.access.clients=required""");
        assertThat(read(Map.of("server.address", "0.0.0.0", "registry.access.mode", "open"))
                        .address()
                        .isAnyLocalAddress())
                .isTrue();
    }

    /** Others have shipped it, and everybody can sign with it; and what is too short can be tried out. */
    @ParameterizedTest
    @ValueSource(strings = {"SecretKey012345678901234567890123456789012345678901234567890123456789", "short"})
    void keysThatAreKnownOrTooShortAreRefused(String key) {
        String given = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.US_ASCII));

        assertThatThrownBy(() -> read(Map.of("registry.access.token-keys", given)))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith("registry.access.token-keys: ");
    }

    @Test
    void metricsAreOpenOnLoopbackOnlyUnlessConfigured() {
        Map<String, String> beyond = Map.of("server.address", "0.0.0.0", "registry.access.clients", "required");
        Map<String, String> said = new HashMap<>(beyond);
        said.put("registry.access.metrics", "open");

        assertThat(read(Map.of()).access().config().metrics()).isEqualTo(AccessConfig.Login.OPEN);
        assertThat(read(beyond).access().config().metrics()).isEqualTo(AccessConfig.Login.REQUIRED);
        assertThat(read(said).access().config().metrics()).isEqualTo(AccessConfig.Login.OPEN);
    }

    @Test
    void theModeDecidesWhoLogsInAndTheClientsSettingAloneWorksAsBefore() {
        AccessConfig.Login open = AccessConfig.Login.OPEN;
        AccessConfig.Login required = AccessConfig.Login.REQUIRED;

        assertThat(read(Map.of()).access().config()).isEqualTo(new AccessConfig(open, open, open));
        assertThat(read(Map.of("registry.access.mode", "required")).access().config())
                .isEqualTo(new AccessConfig(required, required, required));
        assertThat(read(Map.of("registry.access.clients", "open")).access().config())
                .isEqualTo(new AccessConfig(open, required, open));
        assertThatThrownBy(() -> read(Map.of("registry.access.mode", "open", "registry.access.clients", "open")))
                .hasMessageContaining("expected: one of them");
    }

    @Test
    void environmentVariableMayBeWrittenWithAndWithoutUnderscores() {
        assertThat(readVariables(Map.of("REGISTRY_PUSH_ACK_TIMEOUT", "2s"))
                        .push()
                        .ackTimeout())
                .isEqualTo(Duration.ofSeconds(2));
        assertThat(readVariables(Map.of("REGISTRY_PUSH_ACKTIMEOUT", "2s"))
                        .push()
                        .ackTimeout())
                .isEqualTo(Duration.ofSeconds(2));
    }

    /** Machines that build and deploy have variables for registries of other kinds. */
    @Test
    void anUnknownVariableIsReportedWithoutItsValueAndStopsNothing() {
        Settings settings = variables(Map.of(
                "REGISTRY_URL", "https://registry.example.org",
                "REGISTRY_USER", "ci",
                "REGISTRY_REMOTE_PASSWORD", "of the import",
                "REGISTRY_PUSH_GATTER", "2s",
                "PORT", "80"));

        assertThat(RegistryProperties.read(settings)).isEqualTo(read(Map.of()));
        assertThat(settings.warnings())
                .containsExactly(
                        "not used: REGISTRY_PUSH_GATTER (expected: a property that exists, such as registry.push.gather;"
                                + " from environment variable REGISTRY_PUSH_GATTER)",
                        "not used: REGISTRY_URL (expected: a property that exists; from environment variable REGISTRY_URL)",
                        "not used: REGISTRY_USER (expected: a property that exists; from environment variable REGISTRY_USER)");
    }

    @Test
    void likelyMistypedSettingIsReported() {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        environment
                .getPropertySources()
                .addFirst(
                        new MapPropertySource("file", Map.of("server.adress", "::1", "my.own", "a", "data-dir", "d")));
        environment
                .getPropertySources()
                .addFirst(new SimpleCommandLinePropertySource(
                        "--port=9999",
                        "--server.prot=1",
                        "--nacos.core.auth.enabled=true",
                        "--token=t",
                        "--debug",
                        "--server.ssl=x",
                        "--logging.level.root=INFO"));
        Settings settings = Settings.of(environment);

        RegistryProperties.read(settings);

        assertThat(settings.warnings())
                .containsExactly(
                        "not used: nacos.core.auth.enabled of Nacos (expected: registry.access.mode, required or open; from commandLineArgs)",
                        "not used: data-dir: *** (expected: a property that exists, such as registry.data-dir; from file)",
                        "not used: port: *** (expected: a property that exists, such as server.port; from commandLineArgs)",
                        "not used: server.adress: *** (expected: a property that exists, such as server.address; from file)",
                        "not used: server.prot: *** (expected: a property that exists, such as server.port; from commandLineArgs)",
                        "not used: token: *** (expected: a property that exists; from commandLineArgs)");
    }

    @Test
    void variablesThatDescribeAServiceCalledRegistryAreNotOurs() {
        RegistryProperties properties = readVariables(Map.of(
                "REGISTRY_SERVICE_HOST", "10.0.0.1",
                "REGISTRY_SERVICE_PORT_HTTP", "8848",
                "REGISTRY_PORT", "tcp://10.0.0.1:8848",
                "REGISTRY_PORT_8848_TCP_ADDR", "10.0.0.1",
                "SERVER_PORT", "tcp://10.0.0.2:80"));

        assertThat(properties).isEqualTo(read(Map.of()));
    }

    @Test
    void strongerSourceWins() {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("file", Map.of("registry.push.gather", "1ms")));
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("variables", Map.of("REGISTRY_PUSH_GATHER", "2ms")));
        assertThat(RegistryProperties.read(Settings.of(environment)).push().gather())
                .isEqualTo(Duration.ofMillis(2));

        environment
                .getPropertySources()
                .addFirst(new MapPropertySource("arguments", Map.of("registry.push.gather", "3ms")));
        assertThat(RegistryProperties.read(Settings.of(environment)).push().gather())
                .isEqualTo(Duration.ofMillis(3));
    }

    private static RegistryProperties read(Map<String, String> properties) {
        return RegistryProperties.read(Settings.of(properties));
    }

    private static RegistryProperties readVariables(Map<String, Object> variables) {
        return RegistryProperties.read(variables(variables));
    }

    private static Settings variables(Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("variables", variables));
        return Settings.of(environment);
    }
}

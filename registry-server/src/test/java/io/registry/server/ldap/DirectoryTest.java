package io.registry.server.ldap;

import static io.registry.server.testkit.TestDirectory.BASE;
import static io.registry.server.testkit.TestDirectory.password;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.unboundid.asn1.ASN1StreamReader;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.protocol.ExtendedResponseProtocolOp;
import com.unboundid.ldap.protocol.LDAPMessage;
import com.unboundid.ldap.sdk.Control;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchResultReference;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.GroupRoles;
import io.registry.server.auth.LoginSource;
import io.registry.server.auth.LoginSource.RefusedException;
import io.registry.server.auth.PasswordMemory;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.OpenLdap;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestDirectory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The LDAP client against UnboundID's directory and against OpenLDAP. */
@Tag("access")
@Tag("slow")
class DirectoryTest {

    @SuppressWarnings("NullAway.Init")
    private static TestCertificates.Pair certificate;

    @SuppressWarnings("NullAway.Init")
    private static Path authority;

    @BeforeAll
    static void issue(@TempDir Path files) {
        TestCertificates certificates = TestCertificates.in(files);
        certificate = certificates.issue("directory", "RSA");
        authority = certificates.authority();
    }

    private static Directory client(String url, String... more) {
        return new Directory(
                LdapMembers.config(url, more),
                new GroupRoles(
                        List.of(new GroupRoles.Mapping("sales", "sellers"), new GroupRoles.Mapping("qa", "testers"))),
                new PasswordMemory(mark -> {}, mark -> {}, System::nanoTime),
                System::nanoTime);
    }

    private static String url(int port) {
        return "ldap://127.0.0.1:" + port;
    }

    private static LoginSource.User alice(Directory client) throws RefusedException {
        return client.checkPassword("alice", password("alice"));
    }

    private static void assertUnavailable(Directory client, String... causes) {
        assertThatThrownBy(() -> alice(client))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY))
                .hasMessageContainingAll(causes);
        assertThat(client.status().problem()).contains(causes);
    }

    @Test
    void emptyPasswordsFilterSyntaxAndAmbiguousNamesNeverReachABind() throws Exception {
        try (TestDirectory directory = new TestDirectory()) {
            String dn = directory.person("alice");
            Directory client = client(url(directory.port()));

            for (String empty : List.of("", "\0")) {
                assertThatThrownBy(() -> client.checkPassword("alice", empty)).isInstanceOf(RefusedException.class);
            }
            for (String name : List.of("*", "ali*", "alice)(uid=*", "\\61lice", "{0}", "alice\0")) {
                assertThatThrownBy(() -> client.checkPassword(name, password("alice")))
                        .hasMessageStartingWith("no entry matches");
            }
            for (String twin : List.of("cn=second", "cn=third")) {
                directory.add(twin, "uid", "alice", "userPassword", password("alice"));
                assertThatThrownBy(() -> alice(client)).hasMessageStartingWith("several entries match");
            }
            assertThat(directory.binds(dn)).isZero();
        }
    }

    @Test
    void entriesLikeThoseOfActiveDirectoryWorkAndReferencesAreNotFollowed() throws Exception {
        try (TestDirectory other = new TestDirectory();
                TestDirectory directory = new TestDirectory(config -> {
                    config.setGenerateOperationalAttributes(false);
                    config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
                        @Override
                        public void processSearchRequest(InMemoryInterceptedSearchRequest search) throws LDAPException {
                            search.sendSearchReference(new SearchResultReference(
                                    new String[] {url(other.port()) + "/" + BASE}, new Control[0]));
                        }
                    });
                })) {
            String dn = directory.add(
                    "CN=Li\\, Alice (R/D),ou=people",
                    "sAMAccountName",
                    "Alice",
                    "objectGUID",
                    "ab",
                    "userPassword",
                    password("alice"),
                    "memberOf",
                    "CN=Domain Admins,OU=Groups," + BASE,
                    "memberOf",
                    "CN=ops,OU=Lists," + BASE);
            directory.member(ModificationType.ADD, "dev", dn);

            LoginSource.User user = alice(
                    client(url(directory.port()), "user-attribute=sAMAccountName", "group-base=ou=groups," + BASE));

            assertThat(user).isEqualTo(new LoginSource.User("6162", "alice", Set.of("Dev", "Domain Admins")));
            assertThat(other.binds(TestDirectory.READER)).isZero();
        }
    }

    @Test
    void wrongSettingsAndHugeEntriesAreNoWrongPassword() throws Exception {
        try (TestDirectory directory = new TestDirectory()) {
            String url = url(directory.port());
            directory.add("uid=alice", "uid", "alice", "memberOf", "cn=" + "x".repeat(2 << 20));

            assertUnavailable(client(url, "bind-password=old"), "bind: [LDAP: error code 49");
            assertUnavailable(client(url, "base=ou=none," + BASE), "user: [LDAP: error code 32");
            assertUnavailable(client(url, "user-filter=(&(uid={0})"), "user: Unbalanced parenthesis");
            assertUnavailable(client(url, "start-tls=true"), "tls: ");
            assertUnavailable(client(url), "more than 1 MB");
        }
    }

    @Test
    void aReplicaThatRefusesTheAccountThatSearchesIsAskedOnceAndStopsNoOther() throws Exception {
        try (TestDirectory late = new TestDirectory(
                        config -> config.addAdditionalBindCredentials(TestDirectory.READER, "former"));
                TestDirectory current = new TestDirectory();
                CutProxy link = CutProxy.to(current.port())) {
            current.person("alice");
            Directory client = client(url(late.port()) + "," + url(link.port()));
            link.cut();
            assertThatThrownBy(client::probe).hasMessageContaining("error code 49");
            for (int i = 0; i < 5; i++) {
                assertThatThrownBy(client::probe).hasMessageContaining("a successful ldap/test ends this pause");
            }
            link.restore();

            assertThat(alice(client).login()).isEqualTo("alice");
            assertThat(late.binds(TestDirectory.READER)).isOne();
        }
    }

    @Test
    void aWrongBindPasswordIsRetriedLessAndLessOftenAndByOneCallerAtATime() throws Exception {
        AtomicLong nanos = new AtomicLong();
        try (TestDirectory directory = new TestDirectory()) {
            Directory client = new Directory(
                    LdapMembers.config(url(directory.port()), "bind-password=old"),
                    new GroupRoles(List.of()),
                    new PasswordMemory(mark -> {}, mark -> {}, nanos::get),
                    nanos::get);
            assertThatThrownBy(client::probe).hasMessageContaining("error code 49");
            List<Integer> retriedAt = new ArrayList<>();
            ExecutorService callers = Executors.newFixedThreadPool(4);
            try {
                for (int minute = 1; minute <= 160; minute++) {
                    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
                    int before = directory.binds(TestDirectory.READER);
                    Callable<Throwable> login = () -> catchThrowable(() -> alice(client));
                    for (Future<Throwable> each : callers.invokeAll(Collections.nCopies(4, login))) {
                        assertThat(each.get()).hasMessageContaining("unavailable");
                    }
                    retriedAt.addAll(Collections.nCopies(directory.binds(TestDirectory.READER) - before, minute));
                }
            } finally {
                callers.shutdownNow();
            }

            assertThat(retriedAt).containsExactly(1, 16, 31, 91, 151);
        }
    }

    @Test
    void aProbeMakesTheRequestsOfALoginAndFailsWithIt() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        try (TestDirectory directory =
                new TestDirectory(config -> config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
                    @Override
                    public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind) {
                        requests.add("bind");
                    }

                    @Override
                    public void processSearchRequest(InMemoryInterceptedSearchRequest search) {
                        requests.add(search.getRequest().getScope() + " "
                                + search.getRequest().getBaseDN());
                    }
                }))) {
            String dn = directory.person("alice");
            directory.add("cn=sales,ou=groups", "member", dn);
            directory.add("cn=qa,ou=groups", "member", dn);
            Directory client = client(url(directory.port()), "group-base=ou=groups," + BASE);
            assertThat(alice(client).groups()).contains("sales", "qa");
            List<String> ofLogin = List.copyOf(requests);
            requests.clear();

            client.probe();

            assertThat(requests).hasSize(5).isEqualTo(ofLogin);

            directory.server().modifyDN("ou=groups," + BASE, "ou=teams", true);
            assertUnavailable(client, "groups: [LDAP: error code 32");
            assertThatThrownBy(client::probe).hasMessageContaining("groups: [LDAP: error code 32");
        }
    }

    @Test
    void aProbeFailsIfEachAnswerIsInTimeButALoginIsNot() throws Exception {
        AtomicLong nanos = new AtomicLong();
        try (TestDirectory directory =
                new TestDirectory(config -> config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
                    @Override
                    public void processSearchRequest(InMemoryInterceptedSearchRequest search) {
                        nanos.addAndGet(Duration.ofSeconds(20).toNanos());
                    }
                }))) {
            directory.person("alice");
            Directory client = new Directory(
                    LdapMembers.config(url(directory.port())),
                    new GroupRoles(List.of()),
                    new PasswordMemory(mark -> {}, mark -> {}, nanos::get),
                    nanos::get);

            assertUnavailable(client, "timed out after 30000 ms");
            assertThatThrownBy(client::probe).hasMessageContaining("timed out after 30000 ms");
        }
    }

    @Test
    void aUserWhoMakesTheirOwnLoginFailCausesNoOutage() throws Exception {
        try (TestDirectory directory = new TestDirectory()) {
            String dn = directory.person("alice");
            Directory client = client(url(directory.port()));
            alice(client);
            directory.server().modify(dn, new Modification(ModificationType.ADD, "uid", "x".repeat(2 << 20)));
            assertUnavailable(client, "more than 1 MB");

            assertThat(client.probe()).isEmpty();
        }
    }

    @Test
    void guessesDoNotReachTheAccountThatSearchesUnderTheNamesOfActiveDirectory() throws Exception {
        try (TestDirectory directory =
                new TestDirectory(config -> config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
                    @Override
                    public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind) {
                        if (!bind.getRequest().getBindDN().contains("=")) {
                            bind.setRequest(new SimpleBindRequest(TestDirectory.READER, TestDirectory.READER_PASSWORD));
                        }
                    }
                }))) {
            String dn = directory.add(
                    "cn=Registry", "uid", "svc", "sAMAccountName", "svc", "userPrincipalName", "registry@corp.test");
            for (String name : List.of("CORP\\svc", "SVC@corp.test", "registry@corp.test")) {
                Directory client = client(url(directory.port()), "bind-dn=" + name);
                assertThatThrownBy(() -> client.checkPassword("svc", "guess"))
                        .hasMessageContaining("the account that searches");
            }
            assertThat(directory.binds(dn)).isZero();
        }
    }

    @Test
    void thePasswordOfALockedAccountWorksOnceItIsUnlocked() throws Exception {
        AtomicBoolean locked = new AtomicBoolean(true);
        try (TestDirectory directory =
                new TestDirectory(config -> config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
                    @Override
                    public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind)
                            throws LDAPException {
                        if (bind.getRequest().getBindDN().contains("alice") && locked.getAndSet(false)) {
                            throw new LDAPException(
                                    ResultCode.INVALID_CREDENTIALS, "AcceptSecurityContext error, data 775");
                        }
                    }
                }))) {
            directory.person("alice");
            Directory client = client(url(directory.port()));

            assertThatThrownBy(() -> alice(client)).hasMessageContaining("data 775");
            assertThat(alice(client).login()).isEqualTo("alice");
        }
    }

    @Test
    void theNextAddressTakesOverFromAClosedAndAHangingOne() throws Exception {
        try (TestDirectory directory = new TestDirectory();
                CutProxy hanging = CutProxy.to(directory.port())) {
            directory.person("alice");
            hanging.silence();
            Directory client = client(
                    String.join(",", url(Ports.free()), url(hanging.port()), url(directory.port())), "timeout=1s");

            assertThat(alice(client).login()).isEqualTo("alice");
            assertUnavailable(client("ldaps://" + hanging.address(), "timeout=100ms"), "timed out after 100 ms");
        }
    }

    @Test
    void aHandshakeThatHangsAfterStartTlsEnds() throws Exception {

        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> login = CompletableFuture.runAsync(() -> assertUnavailable(
                    client(url(listener.getLocalPort()), "start-tls=true", "timeout=1s"), "tls: timed out"));
            try (Socket accepted = listener.accept()) {
                int id = LDAPMessage.readFrom(new ASN1StreamReader(accepted.getInputStream()), false)
                        .getMessageID();
                new LDAPMessage(id, new ExtendedResponseProtocolOp(0, null, null, null, null, null))
                        .encode()
                        .writeTo(accepted.getOutputStream());

                assertThat(login).succeedsWithin(Duration.ofSeconds(30));
            }
        }
    }

    @Test
    void openLdapWorksWithTheDefaultsAndOnlyWithAMatchingTrustedCertificate(@TempDir Path files) throws Exception {
        int plain = Ports.free();
        int secure = Ports.free();
        List<String> named = List.of(url(plain), "ldaps://127.0.0.1:" + secure);
        List<String> unnamed = List.of("ldap://127.0.0.2:" + plain, "ldaps://127.0.0.2:" + secure);
        Process slapd = OpenLdap.start(files, String.join(" ", named) + " " + String.join(" ", unnamed), certificate);
        try {
            Await.until(
                    "slapd listens",
                    Duration.ofSeconds(30),
                    () -> !slapd.isAlive()
                            || client(url(plain)).test(null, null).get(0).ok());
            assertThat(client(url(plain)).test(null, null))
                    .as(Files.readString(files.resolve("slapd.log")))
                    .allMatch(LdapConnection.Step::ok);
            client(url(plain)).probe();
            for (String url : named) {
                Directory client = client(url, "start-tls=true", "trust-certificate=" + authority);
                LoginSource.User user = alice(client);
                assertThat(user.groups()).containsExactly("dev", "ops", "unix");
                assertThat(user.id()).matches("[0-9a-f-]{36}");
                assertThat(client.checkPassword(" ALICE ", password("alice"))).isEqualTo(user);
                for (String wrong : List.of("", "wrong")) {
                    assertThatThrownBy(() -> client.checkPassword("alice", wrong))
                            .isInstanceOf(RefusedException.class);
                }
                assertUnavailable(client(url, "start-tls=true"), "tls: its certificate is not accepted");
            }
            for (String url : unnamed) {
                assertUnavailable(
                        client(url, "start-tls=true", "trust-certificate=" + authority),
                        "tls: its certificate is not accepted",
                        "IP address 127.0.0.2");
            }
        } finally {
            slapd.destroyForcibly().waitFor();
        }
    }
}

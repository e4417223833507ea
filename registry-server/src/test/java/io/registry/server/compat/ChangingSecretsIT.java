package io.registry.server.compat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.LDAPException;
import io.registry.server.net.PeerSecret;
import io.registry.server.net.SocketTls;
import io.registry.server.raft.port.RaftPortSocket;
import io.registry.server.testkit.AnyCertificate;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestCertificates.Pair;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.SslManagerBundle;

/**
 * Follows {@code docs/changing-secrets.md} on three members with login and TLS, while nacos-client and this project's
 * client work. No instance leaves, and each old secret is refused afterwards. No call fails, except that nacos-client may
 * repeat one write when a member restarts. Only the life of a login differs from its default.
 */
@Tag("access")
@Tag("long")
class ChangingSecretsIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String LOGIN_LIFE = "60s";
    private static final String OLD_SECRET = "a secret of the tests";
    private static final String NEW_SECRET = "the next secret of the tests";
    private static final String OLD_KEY = key("the first key that signs the logins");
    private static final String NEW_KEY = key("the second key that signs the logins");
    private static final String OLD_PASSWORD = "shop-pass-1";
    private static final String READER_PASSWORD = "hush-of-a-reader";
    private static final String GUARDED = "/v3/client/ns/instance/list?serviceName=cart";

    @TempDir
    private Path files;

    private TestDirectory directory;
    private TestCertificates authority;
    private Pair inUse;
    private Path trust;
    private TestCluster cluster;

    /** It logs in through the directory, and runs from the beginning to the end. */
    private WorkingApplication lasting;

    private final List<WorkingApplication> deployed = new ArrayList<>();
    private int deployments;

    @BeforeEach
    void start() throws IOException, LDAPException {
        directory = new TestDirectory();
        directory.person("alice", "dev");
        directory.add("cn=old-reader", "userPassword", READER_PASSWORD);
        authority = TestCertificates.in(Files.createDirectory(files.resolve("old")));
        inUse = new Pair(files.resolve("tls.pem"), files.resolve("tls.key"));
        authority.issue("first").copyTo(inUse);
        trust = files.resolve("trust.pem");
        trust(authority);
        cluster = TestCluster.fork(
                3,
                "--registry.access.mode=required",
                "--registry.access.session-life=" + LOGIN_LIFE,
                "--registry.access.token-keys=" + OLD_KEY,
                "--registry.access.ldap.url=ldap://127.0.0.1:" + directory.port(),
                "--registry.access.ldap.base=" + TestDirectory.BASE,
                reader("old-reader"),
                "--registry.access.ldap.bind-password=" + READER_PASSWORD,
                "--registry.access.group-roles=dev=apps",
                "--registry.tls.http=required",
                "--registry.tls.grpc=required",
                "--registry.tls.cluster=required",
                "--registry.tls.certificate=" + inUse.certificate(),
                "--registry.tls.private-key=" + inUse.key(),
                "--registry.tls.trust-certificate=" + trust);
        admin().post("/v3/auth/user", "username", "shop", "password", OLD_PASSWORD)
                .ok();
        admin().post("/v3/auth/role", "username", "shop", "role", "apps").ok();
        admin().post("/v3/auth/permission", "role", "apps", "resource", "public:*:*", "action", "rw")
                .ok();
        lasting = WorkingApplication.withOwnClient("lasting", cluster, trust, "alice", TestDirectory.password("alice"));
        deploy(OLD_PASSWORD);
    }

    @AfterEach
    void stop() {
        try {
            deployed.forEach(WorkingApplication::close);
            lasting.close();
        } finally {
            cluster.close();
            directory.close();
        }
    }

    @Test
    void everySecretChangesWhileApplicationsWork() throws Exception {
        Pair old = authority.issue("renewed");
        install(old, "CN=renewed");

        TestCertificates next = TestCertificates.in(Files.createDirectory(files.resolve("new")));
        trust(authority, next);
        String firstToken = createToken("first");
        deploy(firstToken);
        admin().put("/v3/auth/user", "username", "shop", "newPassword", "shop-pass-2")
                .ok();
        awaitRefused("the old password", Http.basic("shop", OLD_PASSWORD));
        awaitTrusted(next.issue("probe"));
        install(next.issue("other"), "CN=other");

        trust(next);
        deploy(createToken("second"));
        admin().delete("/v3/auth/token", "username", "shop", "name", "first").ok();
        awaitRefused("the old API token", "Bearer " + firstToken);
        for (TestServer member : cluster.nodes()) {
            Await.until("the old CA is refused", SOON, () -> !admitsMember(member, old, OLD_SECRET));
            assertThat(admitsMember(member, inUse, OLD_SECRET)).isTrue();
        }
        assertUndisturbed("after the change of the CA");

        changeSettings();
    }

    /** The cluster secret, the token keys and the directory's account share their rolling restarts. */
    private void changeSettings() throws LDAPException, GeneralSecurityException {
        directory.add("cn=new-reader", "userPassword", READER_PASSWORD);
        String oldLogin = admin().anonymous().login("shop", "shop-pass-2");
        restartAll(secrets(OLD_SECRET, NEW_SECRET), keys(OLD_KEY, NEW_KEY));
        directory.server().delete("cn=old-reader," + TestDirectory.BASE);
        restartAll(secrets(NEW_SECRET, OLD_SECRET), keys(NEW_KEY, OLD_KEY));

        String lastLogin = admin().anonymous().login("shop", "shop-pass-2");
        assertThat(admin().bearer(signedLike(oldLogin, lastLogin)).succeeds(GUARDED))
                .isTrue();
        Await.until(
                "a login's life",
                SOON.multipliedBy(2),
                Duration.ofSeconds(1),
                () -> !admin().bearer(lastLogin).succeeds(GUARDED));
        restartAll(List.of("--registry.cluster.secret=" + NEW_SECRET), keys(NEW_KEY));

        String login = admin().anonymous().login("shop", "shop-pass-2");
        awaitRefused("the old token key", "Bearer " + signedLike(oldLogin, login));
        for (TestServer member : cluster.nodes()) {
            assertThat(member.http().bearer(login).succeeds(GUARDED)).isTrue();
            assertThat(admitsMember(member, inUse, NEW_SECRET)).isTrue();
            assertThat(admitsMember(member, inUse, OLD_SECRET)).isFalse();
            assertThat(member.http().anonymous().login("alice", TestDirectory.password("alice")))
                    .isNotEmpty();
        }
    }

    private void restartAll(List<String> secrets, String keys) {
        List<String> settings = new ArrayList<>(secrets);
        settings.addAll(List.of(keys, reader("new-reader")));
        for (TestServer member : List.copyOf(cluster.nodes())) {
            deployed.forEach(WorkingApplication::expectMove);
            member.stop();
            TestServer changed = cluster.changed(member, settings.toArray(String[]::new));
            cluster.replace(member, changed);
            changed.restart();
            assertUndisturbed("after the restart of " + member.address() + " with " + secrets);
        }
    }

    /** Starts applications with a password and the present file of authorities, and then stops the former ones. */
    private void deploy(String password) {
        List<WorkingApplication> former = List.copyOf(deployed);
        deployments++;
        deployed.add(WorkingApplication.withNacosClient("nacos-" + deployments, cluster, trust, "shop", password));
        deployed.add(WorkingApplication.withOwnClient("own-" + deployments, cluster, trust, "shop", password));
        assertUndisturbed("in deployment " + deployments);
        deployed.removeAll(former);
        former.forEach(WorkingApplication::close);
    }

    private void assertUndisturbed(String when) {
        lasting.assertUndisturbed(when);
        deployed.forEach(application -> application.assertUndisturbed(when));
    }

    private void install(Pair certificate, String subject) {
        certificate.copyTo(inUse);
        for (TestServer member : cluster.nodes()) {
            Await.until(
                    subject,
                    SOON,
                    Duration.ofSeconds(1),
                    () -> AnyCertificate.shownAt(member.port()).equals(subject));
            assertThat(AnyCertificate.shownAt(member.port() + 1000)).isEqualTo(subject);
        }
        assertUndisturbed("with " + subject);
    }

    private void trust(TestCertificates... authorities) throws IOException {
        StringBuilder all = new StringBuilder();
        for (TestCertificates each : authorities) {
            all.append(Files.readString(each.authority()));
        }
        Files.move(Files.writeString(files.resolve("trust.next"), all), trust, StandardCopyOption.ATOMIC_MOVE);
    }

    private void awaitTrusted(Pair certificate) {
        for (TestServer member : cluster.nodes()) {
            Await.until("the new CA is trusted", SOON, () -> admitsMember(member, certificate, OLD_SECRET));
        }
    }

    private boolean admitsMember(TestServer member, Pair certificate, String secret) {
        SslManagerBundle managers = certificate.managers(trust);
        SocketTls tls = new SocketTls(true, true);
        InetSocketAddress raftPort = new InetSocketAddress(member.host(), member.port() - 1000);
        try {
            tls.use(managers.getKeyManagerFactory(), managers.getTrustManagerFactory());
            RaftPortSocket.connect(raftPort, new PeerSecret("registry", secret), tls)
                    .close();
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private void awaitRefused(String what, String authorization) {
        for (TestServer member : cluster.nodes()) {
            Http caller = member.http().header("Authorization", authorization);
            Await.until(what + " is refused", SOON, () -> caller.get(GUARDED).statusCode() == 403);
        }
    }

    private String createToken(String name) {
        return admin().post("/v3/auth/token", "username", "shop", "name", name)
                .data()
                .path("token")
                .asString();
    }

    /** What the holder of the old key could make: the claims of a fresh login, signed as the old login was. */
    private static String signedLike(String oldLogin, String freshLogin) throws GeneralSecurityException {
        String signed = oldLogin.split("\\.", -1)[0] + "." + freshLogin.split("\\.", -1)[1];
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(Base64.getDecoder().decode(OLD_KEY), "HmacSHA256"));
        return signed + "."
                + Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(signed.getBytes(US_ASCII)));
    }

    private Http admin() {
        return cluster.node(0).http();
    }

    private static List<String> secrets(String first, String second) {
        return List.of("--registry.cluster.secret=" + first, "--registry.cluster.second-secret=" + second);
    }

    private static String keys(String... keys) {
        return "--registry.access.token-keys=" + String.join(",", keys);
    }

    private static String key(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(US_ASCII));
    }

    private static String reader(String name) {
        return "--registry.access.ldap.bind-dn=cn=" + name + "," + TestDirectory.BASE;
    }
}

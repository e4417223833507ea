package io.registry.server.ldap;

import static io.registry.server.auth.LoginFixture.Outcome.ACCEPTED;
import static io.registry.server.auth.LoginFixture.Outcome.REFUSED;
import static io.registry.server.auth.LoginFixture.Outcome.UNAVAILABLE;
import static io.registry.server.testkit.TestDirectory.BASE;
import static io.registry.server.testkit.TestDirectory.READER;
import static io.registry.server.testkit.TestDirectory.READER_PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members and Debian's OpenLDAP, which locks an account after three failures and hides that from them. */
@Tag("access")
@Tag("slow")
class PasswordPolicyTest {

    private static final String ROOT = "cn=root," + BASE;
    private static final String POLICY = "cn=policy," + BASE;
    private static final String SPARE = "cn=spare," + BASE;
    private static final String ORDERS = "uid=orders," + BASE;
    private static final String FIRST = "hush-first";
    private static final String SECOND = "hush-second";

    /** Outlasts the memory of a refusal. */
    private static final Duration A_MOMENT = Duration.ofSeconds(10);

    private final int port = Ports.free();
    private @Nullable Process slapd;
    private LdapMembers members;

    @BeforeEach
    void start(@TempDir Path files) throws IOException {
        Program program = Program.assume("slapd");
        Path config = Files.writeString(files.resolve("slapd.conf"), """
                include /etc/ldap/schema/core.schema
                include /etc/ldap/schema/cosine.schema
                modulepath /usr/lib/ldap
                moduleload back_mdb
                moduleload ppolicy
                database mdb
                dbnosync
                directory %s
                suffix %s
                rootdn %s
                rootpw root
                overlay ppolicy
                ppolicy_default %s
                access to attrs=userPassword,pwdAccountLockedTime by anonymous auth
                access to * by users read
                """.formatted(
                        Files.createDirectory(files.resolve("data")), BASE, ROOT, POLICY));
        Path entries = Files.writeString(files.resolve("entries.ldif"), """
                dn: dc=example,dc=org
                objectClass: domain
                dc: example

                dn: cn=policy,dc=example,dc=org
                objectClass: device
                objectClass: pwdPolicy
                cn: policy
                pwdAttribute: userPassword
                pwdLockout: TRUE
                pwdMaxFailure: 3

                dn: cn=reader,dc=example,dc=org
                objectClass: person
                objectClass: uidObject
                cn: reader
                sn: reader
                uid: reader
                userPassword: %s

                dn: cn=spare,dc=example,dc=org
                objectClass: person
                cn: spare
                sn: spare
                userPassword: %s

                dn: uid=orders,dc=example,dc=org
                objectClass: account
                objectClass: simpleSecurityObject
                uid: orders
                userPassword: %s
                pwdChangedTime: 20200101000000Z

                dn: cn=dev,dc=example,dc=org
                objectClass: groupOfNames
                cn: dev
                member: uid=orders,dc=example,dc=org
                """.formatted(READER_PASSWORD, SECOND, FIRST));
        assertThat(program.output("-Tadd", "-f", config.toString(), "-l", entries.toString()))
                .isBlank();
        slapd = program.with("-d", "none", "-f", config.toString(), "-h", url())
                .redirectOutput(files.resolve("slapd.log").toFile())
                .start();
        Await.until("slapd listens", Duration.ofSeconds(30), () -> accepts(ROOT, "root"));
        members = new LdapMembers(files);
        for (int i = 0; i < LdapMembers.COUNT; i++) {
            assertThat(members.start(i, LdapMembers.config(url()))).isTrue();
        }
    }

    @AfterEach
    void stopDirectory() throws InterruptedException {
        if (slapd != null) {
            slapd.destroyForcibly().waitFor();
        }
    }

    private String url() {
        return "ldap://127.0.0.1:" + port;
    }

    private boolean accepts(String dn, String password) {
        try (LDAPConnection connection = new LDAPConnection("127.0.0.1", port, dn, password)) {
            return connection.isConnected();
        } catch (LDAPException refused) {
            return false;
        }
    }

    private void set(String dn, String attribute, String... values) throws LDAPException {
        try (LDAPConnection root = new LDAPConnection("127.0.0.1", port, ROOT, "root")) {
            root.modify(dn, new Modification(ModificationType.REPLACE, attribute, values));
        }
    }

    @Test
    void aPasswordWorksAgainOnAllMembersWhenItsExpiryIsLifted() throws Exception {
        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
        set(POLICY, "pwdMaxAge", "60");
        assertThat(members.at(1).logIn("orders", FIRST)).isEqualTo(REFUSED);
        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(REFUSED);

        set(POLICY, "pwdMaxAge", "0");
        members.pass(A_MOMENT);

        for (int i = 0; i < LdapMembers.COUNT; i++) {
            assertThat(members.at(i).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
        }
    }

    @Test
    void aPasswordWorksAgainWhenAHiddenLockIsLifted() throws Exception {
        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
        assertThat(List.of("a", "b", "c")).noneMatch(guess -> accepts(ORDERS, guess));
        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(REFUSED);

        set(ORDERS, "pwdAccountLockedTime");
        members.pass(A_MOMENT);

        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
    }

    @Test
    void aPasswordThatNoMemberHasSeenAcceptedWorksAfterATest() throws Exception {
        set(POLICY, "pwdMaxAge", "60");
        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(REFUSED);
        set(POLICY, "pwdMaxAge", "0");
        members.pass(A_MOMENT);
        members.start(2, LdapMembers.config(url()));

        assertThat(members.test(2, "orders", FIRST)).isTrue();

        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
    }

    @Test
    void aProcessThatRepeatsAReplacedPasswordLocksNobodyOut() throws Exception {
        for (int i = 0; i < LdapMembers.COUNT; i++) {
            assertThat(members.at(i).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
        }
        set(ORDERS, "userPassword", SECOND);

        for (int i = 0; i < 12; i++) {
            assertThat(members.at(i % LdapMembers.COUNT).logIn("orders", FIRST)).isEqualTo(REFUSED);
            members.pass(A_MOMENT);
        }

        assertThat(members.at(0).logIn("orders", SECOND)).isEqualTo(ACCEPTED);
    }

    @Test
    void anOutageDoesNotReviveAReplacedPassword() throws Exception {
        assertThat(members.at(0).call("orders", FIRST)).isEqualTo(ACCEPTED);
        set(ORDERS, "userPassword", SECOND);
        for (String spelling : List.of("ldap/orders", "Orders")) {
            assertThat(members.at(0).call(spelling, SECOND)).isEqualTo(ACCEPTED);
        }
        members.pass(Duration.ofSeconds(65));

        stopDirectory();

        assertThat(members.at(0).probe()).isFalse();
        assertThat(members.at(0).call("orders", FIRST)).isEqualTo(UNAVAILABLE);
        for (String spelling : List.of("ldap/orders", "Orders")) {
            assertThat(members.at(0).call(spelling, SECOND)).isEqualTo(ACCEPTED);
        }
    }

    @Test
    void aNewPasswordOfTheAccountThatSearchesIsAnOutageThatDoesNotLockIt() throws Exception {
        set(READER, "userPassword", SECOND);

        for (int i = 0; i < 12; i++) {
            assertThat(members.at(i % LdapMembers.COUNT).logIn("orders", FIRST)).isEqualTo(UNAVAILABLE);
            assertThat(members.at(i % LdapMembers.COUNT).probe()).isFalse();
            members.pass(Duration.ofMinutes(1));
        }

        for (int i = 0; i < LdapMembers.COUNT; i++) {
            assertThat(members.start(i, LdapMembers.config(url(), "bind-password=" + SECOND)))
                    .isTrue();
            assertThat(members.at(i).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
        }
    }

    @Test
    void loginsReturnByThemselvesAfterALockOfTheAccountThatSearches() throws Exception {
        assertThat(List.of("a", "b", "c")).noneMatch(guess -> accepts(READER, guess));
        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(UNAVAILABLE);
        set(READER, "pwdAccountLockedTime");

        members.pass(Duration.ofMinutes(1));

        assertEveryMemberLogsIn();
    }

    @Test
    void aTestEndsThePauseOfTheAccountThatSearchesOnAllMembers() throws Exception {
        set(READER, "userPassword", SECOND);
        assertThat(members.at(0).probe()).isFalse();
        set(READER, "userPassword", READER_PASSWORD);

        assertThat(members.test(1, null, null)).isTrue();

        assertThat(members.at(0).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
    }

    @Test
    void aChangeToASecondAccountThatSearchesFailsNoLogin() throws Exception {
        for (int restarted = 0; restarted < LdapMembers.COUNT; restarted++) {
            members.start(restarted, LdapMembers.config(url(), "bind-dn=" + SPARE, "bind-password=" + SECOND));
            assertEveryMemberLogsIn();
        }
        set(READER, "pwdAccountLockedTime", "000001010000Z");

        assertThat(accepts(READER, READER_PASSWORD)).isFalse();
        assertEveryMemberLogsIn();
    }

    private void assertEveryMemberLogsIn() {
        for (int i = 0; i < LdapMembers.COUNT; i++) {
            assertThat(members.at(i).probe()).isTrue();
            assertThat(members.at(i).logIn("orders", FIRST)).isEqualTo(ACCEPTED);
        }
    }

    /** Each login resets that account's failures, but concurrent guesses would add up to a lock, and so to an outage. */
    @Test
    void aGuessDoesNotCountAgainstTheAccountThatSearches() throws Exception {
        assertThat(members.at(0).logIn("Reader", "guess")).isEqualTo(REFUSED);

        try (LDAPConnection root = new LDAPConnection("127.0.0.1", port, ROOT, "root")) {
            assertThat(root.getEntry(READER, "pwdFailureTime").getAttributes()).isEmpty();
        }
        assertThat(members.at(0).logIn("reader", READER_PASSWORD)).isEqualTo(ACCEPTED);
    }
}

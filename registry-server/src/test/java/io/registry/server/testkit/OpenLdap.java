package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Debian's slapd, with the user alice in the groups dev, ops and unix. Without the program, the test is skipped. */
public final class OpenLdap {

    private OpenLdap() {}

    /**
     * Starts it, with Debian's indexes and 6,000 further people. It takes a DN without a password for an anonymous bind, as
     * Active Directory does, and examines at most 5,000 entries for a search, as 389 Directory Server does.
     */
    public static Process start(Path files, String urls, TestCertificates.Pair certificate) throws IOException {
        Program slapd = Program.assume("slapd");
        Path config = Files.writeString(files.resolve("slapd.conf"), """
                include /etc/ldap/schema/core.schema
                include /etc/ldap/schema/cosine.schema
                include /etc/ldap/schema/nis.schema
                modulepath /usr/lib/ldap
                moduleload back_mdb
                sizelimit size.unchecked=5000
                allow bind_anon_dn
                TLSCertificateFile %s
                TLSCertificateKeyFile %s
                database mdb
                maxsize 100000000
                dbnosync
                directory %s
                suffix %s
                index objectClass,cn,uid,uidNumber,gidNumber,member,memberUid eq
                access to * by dn.exact=%s read by anonymous auth
                """.formatted(
                        certificate.certificate(),
                        certificate.key(),
                        Files.createDirectory(files.resolve("data")),
                        TestDirectory.BASE,
                        TestDirectory.READER));
        String people = IntStream.range(0, 6_000)
                .mapToObj(i -> "\ndn: uid=u" + i + ",ou=people,dc=example,dc=org\nobjectClass: account\n")
                .collect(Collectors.joining());
        Path entries = Files.writeString(
                files.resolve("entries.ldif"),
                """
                dn: dc=example,dc=org
                objectClass: domain

                dn: %s
                objectClass: organizationalRole
                objectClass: simpleSecurityObject
                userPassword: %s

                dn: ou=people,dc=example,dc=org
                objectClass: organizationalUnit

                dn: uid=alice,ou=people,dc=example,dc=org
                objectClass: account
                objectClass: simpleSecurityObject
                userPassword: %s

                dn: cn=dev,dc=example,dc=org
                objectClass: groupOfNames
                member: uid=alice,ou=people,dc=example,dc=org

                dn: cn=ops,dc=example,dc=org
                objectClass: groupOfUniqueNames
                uniqueMember: uid=alice,ou=people,dc=example,dc=org

                dn: cn=unix,dc=example,dc=org
                objectClass: posixGroup
                gidNumber: 100
                memberUid: alice
                """.formatted(TestDirectory.READER, TestDirectory.READER_PASSWORD, TestDirectory.password("alice"))
                        + people);
        assertThat(slapd.output("-Tadd", "-q", "-f", config.toString(), "-l", entries.toString()))
                .isBlank();
        return slapd.with("-d", "none", "-f", config.toString(), "-h", urls)
                .redirectOutput(files.resolve("slapd.log").toFile())
                .start();
    }
}

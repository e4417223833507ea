package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Debian's slapd, with the user alice in the groups dev, ops and unix. Without the program, the test is skipped. */
public final class OpenLdap {

    private OpenLdap() {}

    /** Starts it. It takes a DN without a password for an anonymous bind, as Active Directory does. */
    public static Process start(Path files, String urls, TestCertificates.Pair certificate) throws IOException {
        Program slapd = Program.assume("slapd");
        Path config = Files.writeString(files.resolve("slapd.conf"), """
                include /etc/ldap/schema/core.schema
                include /etc/ldap/schema/cosine.schema
                include /etc/ldap/schema/nis.schema
                allow bind_anon_dn
                TLSCertificateFile %s
                TLSCertificateKeyFile %s
                database ldif
                directory %s
                suffix %s
                rootdn %s
                rootpw %s
                access to * by anonymous auth
                """.formatted(
                        certificate.certificate(),
                        certificate.key(),
                        Files.createDirectory(files.resolve("data")),
                        TestDirectory.BASE,
                        TestDirectory.READER,
                        TestDirectory.READER_PASSWORD));
        Path entries = Files.writeString(files.resolve("entries.ldif"), """
                dn: dc=example,dc=org
                objectClass: domain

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
                """.formatted(TestDirectory.password("alice")));
        assertThat(slapd.output("-Tadd", "-f", config.toString(), "-l", entries.toString()))
                .isBlank();
        return slapd.with("-d", "none", "-f", config.toString(), "-h", urls)
                .redirectOutput(files.resolve("slapd.log").toFile())
                .start();
    }
}

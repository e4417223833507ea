package io.registry.server.e2e.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.AnyCertificate;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestCertificates.Pair;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A certificate that members or clients would refuse leaves the working one in use, and raises a problem with the cause. */
@Tag("access")
@Tag("slow")
class CertificateRenewalTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String NAMES = "san=ip:127.0.0.1,dns:localhost";

    @TempDir
    private Path directory;

    private TestCertificates authority;
    private Pair inUse;

    @BeforeEach
    void makeAuthority() {
        authority = TestCertificates.in(directory);
        inUse = new Pair(directory.resolve("in-use.pem"), directory.resolve("in-use.key"));
    }

    @Test
    @Tag("long")
    void whatClientsWouldRefuseIsNotUsed() throws IOException {
        TestCertificates intermediate = authority.intermediate("issuer");
        intermediate.issue("working").copyTo(inUse);
        try (TestServer server = TestServer.start(options("--registry.tls.http=required"))) {
            intermediate.issueWith("old", "-ext", NAMES, "-startdate", "-3d").copyTo(inUse);
            assertKept(server, "CN=old is valid from");
            intermediate.issueWith("early", "-ext", NAMES, "-startdate", "+1d").copyTo(inUse);
            assertKept(server, "CN=early is valid from");
            intermediate
                    .issueWith("client", "-ext", NAMES, "-ext", "eku=clientAuth")
                    .copyTo(inUse);
            assertKept(server, "without serverAuth");

            Pair renewed = intermediate.issueWith("renewed", "-ext", NAMES, "-ext", "eku=serverAuth");
            String chain = Files.readString(renewed.certificate());
            Path alone = directory.resolve("alone.pem");
            Files.writeString(alone, chain.substring(0, chain.indexOf("-----BEGIN", 1)));
            new Pair(alone, renewed.key()).copyTo(inUse);
            assertKept(server, "without the intermediate CN=issuer");
            awaitProblem(server, "certificate-unusable", "without the intermediate CN=issuer");

            renewed.copyTo(inUse);
            awaitShown(server, "CN=renewed");
        }
    }

    /** The server's own address is not among the names, as behind a load balancer. */
    @Test
    @Tag("long")
    void aRenewalMayChangeNamesButNotAll() {
        authority
                .issueWith("working", "-ext", "san=dns:a.example.test,dns:b.example.test")
                .copyTo(inUse);
        try (TestServer server = TestServer.start(options())) {
            authority.issueWith("other", "-ext", "san=dns:example.org").copyTo(inUse);
            assertKept(server, "for [example.org] (expected: for at least one of [a.example.test, b.example.test])");

            authority.issueWith("fewer", "-ext", "san=dns:b.example.test").copyTo(inUse);
            awaitShown(server, "CN=fewer");
            authority.issueWith("wildcard", "-ext", "san=dns:*.example.test").copyTo(inUse);
            awaitShown(server, "CN=wildcard");
            authority.issueWith("narrow", "-ext", "san=dns:c.example.test").copyTo(inUse);
            awaitShown(server, "CN=narrow");
        }
    }

    @Test
    void aStandaloneServerMayDropItsOwnAddress() {
        authority.issue("working").copyTo(inUse);
        try (TestServer server = TestServer.start(options())) {
            authority.issueWith("named", "-ext", "san=dns:localhost").copyTo(inUse);

            awaitShown(server, "CN=named");
        }
    }

    /** Members send clients to each other's addresses, also where they use no TLS among themselves. */
    @Test
    void aMemberMayNotDropItsOwnAddress() {
        authority.issue("working").copyTo(inUse);
        try (TestCluster cluster = TestCluster.start(2, options())) {
            authority.issueWith("named", "-ext", "san=dns:localhost").copyTo(inUse);

            assertKept(cluster.node(0), "for [localhost] (expected: also for 127.0.0.1)");
        }
    }

    /** Docker Compose makes such names. The JDK matches none of them, but curl and Go do. */
    @Test
    void aNameWithAnUnderscoreCanBeRenewed() {
        // keytool takes this name only in the encoded form of the extension.
        String names = "2.5.29.17=300c820a" + HexFormat.of().formatHex("registry_1".getBytes(US_ASCII));
        authority.issueWith("working", "-ext", names).copyTo(inUse);
        try (TestServer server = TestServer.start(options())) {
            authority.issueWith("renewed", "-ext", names).copyTo(inUse);

            awaitShown(server, "CN=renewed");
        }
    }

    /** The authority has a new key under its old name, and the renewal still appends its former certificate. */
    @Test
    void theIntermediateMustBeTheOneThatHasSigned() throws IOException {
        authority.intermediate("issuer").issue("working").copyTo(inUse);
        Pair renewed = TestCertificates.in(Files.createDirectory(directory.resolve("next")))
                .intermediate("issuer")
                .issue("renewed");
        String chain = Files.readString(renewed.certificate());
        Files.writeString(
                renewed.certificate(),
                chain.substring(0, chain.indexOf("-----BEGIN", 1)) + Files.readString(directory.resolve("issuer.pem")));
        try (TestServer server = TestServer.start(options())) {
            renewed.copyTo(inUse);

            assertKept(server, "followed by a certificate of CN=issuer that has not signed it");
        }
    }

    /** Clients that trust the issuer itself, or a later certificate of it, accept such a chain. */
    @Test
    void anExpiredIssuerInTheChainDoesNotExcuseAnExpiredRenewal() {
        authority.intermediate("issuer", "-startdate", "-3d").issue("working").copyTo(inUse);
        try (TestServer server = TestServer.start(options())) {
            authority.issueWith("old", "-ext", NAMES, "-startdate", "-3d").copyTo(inUse);

            assertKept(server, "CN=old is valid from");
        }
    }

    @Test
    void whatMembersWouldRefuseIsNotUsedAndTheAuthorityCanChange() throws IOException {
        authority.issue("working").copyTo(inUse);
        TestCertificates next = TestCertificates.in(Files.createDirectory(directory.resolve("next")));
        Path trust = Files.copy(authority.authority(), directory.resolve("trust.pem"));
        try (TestCluster cluster = TestCluster.start(
                2, options("--registry.tls.cluster=required", "--registry.tls.trust-certificate=" + trust))) {
            TestServer member = cluster.node(0);
            authority
                    .issueWith("server", "-ext", NAMES, "-ext", "eku=serverAuth")
                    .copyTo(inUse);
            assertKept(member, "members would refuse it: it lacks clientAuth");
            next.issue("next").copyTo(inUse);
            assertKept(member, "PKIX path");
            // Newer JDKs name the alert first.
            assertThat(member.log()).containsPattern("members would refuse it: (\\(bad_certificate\\) )?PKIX path");

            Files.writeString(trust, Files.readString(authority.authority()) + Files.readString(next.authority()));

            awaitShown(member, "CN=next");
        }
    }

    /** With nothing that works to keep, the server starts, says why, and takes the next files. */
    @Test
    void anUnfitCertificateAtTheStartIsReportedAndCanBeRenewed() {
        authority.issueWith("first", "-ext", NAMES, "-ext", "eku=clientAuth").copyTo(inUse);
        try (TestServer server = TestServer.start(options())) {
            awaitProblem(server, "certificate-refused", "without serverAuth");

            authority
                    .issueWith("second", "-ext", NAMES, "-ext", "eku=clientAuth")
                    .copyTo(inUse);
            awaitShown(server, "CN=second");
        }
    }

    /** The authority of the tests lasts two days. Its certificate is only in the trusted file. */
    @Test
    void theEarliestExpiryOfTheChainIsWatched() throws IOException {
        authority.issueWith("lasting", "-ext", NAMES, "-validity", "90").copyTo(inUse);
        String chain = Files.readString(inUse.certificate());
        Files.writeString(inUse.certificate(), chain.substring(0, chain.indexOf("-----BEGIN", 1)));
        try (TestServer server = TestServer.start(options(
                "--registry.tls.client-auth=need", "--registry.tls.trust-certificate=" + authority.authority()))) {
            awaitProblem(server, "authority-ends", "depends on that of CN=Test");

            String metric = "registry_tls_expires_seconds ";
            assertThat(server.http().get("/actuator/prometheus").ok().lines())
                    .filteredOn(line -> line.startsWith(metric))
                    .map(line -> Double.valueOf(line.substring(metric.length())))
                    .singleElement()
                    .matches(seconds ->
                            seconds > 0 && seconds <= Duration.ofDays(2).toSeconds());
        }
    }

    private String[] options(String... more) {
        return Stream.concat(
                        Stream.of(
                                "--registry.tls.grpc=required",
                                "--registry.tls.certificate=" + inUse.certificate(),
                                "--registry.tls.private-key=" + inUse.key(),
                                "--registry.tls.reload-interval=1s"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private static void assertKept(TestServer server, String cause) {
        Await.until("the log says: " + cause, SOON, () -> server.log().contains(cause));
        assertThat(AnyCertificate.shownAt(server.port() + 1000)).isEqualTo("CN=working");
        if (server.url("").getScheme().equals("https")) {
            assertThat(AnyCertificate.shownAt(server.port())).isEqualTo("CN=working");
        }
    }

    private static void awaitShown(TestServer server, String subject) {
        Await.until(
                subject,
                SOON,
                () -> AnyCertificate.shownAt(server.port() + 1000).equals(subject));
    }

    private static void awaitProblem(TestServer server, String reason, String text) {
        Await.until(reason + ": " + text, SOON, () -> {
            List<JsonNode> problems = server.http()
                    .get("/v3/admin/core/state/problems")
                    .data()
                    .valueStream()
                    .toList();
            return problems.stream()
                    .anyMatch(problem -> problem.path("reason").asString().equals(reason)
                            && problem.path("text").asString().contains(text));
        });
    }
}

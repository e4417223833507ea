package io.registry.server.boot;

import io.registry.server.settings.TlsSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;

/**
 * Finds out whether clients or members would refuse a certificate. What members trust is known, so for them it shakes
 * hands in memory. What clients trust, and by which names they call, shows only in the certificate that works.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class CertificateTrial {

    private enum Check {
        OWN_VALIDITY,
        ISSUERS_VALIDITY,
        ISSUER,
        SERVER_USAGE,
        MEMBERS
    }

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    /** The kinds of subject alternative names that are hosts: DNS names and IP addresses. */
    private static final List<Integer> HOST_NAMES = List.of(2, 7);

    /** More than the longest flight of handshake messages that the JDK accepts. */
    private static final int BUFFER_BYTES = 1 << 17;

    /** A round moves one record in each direction, and a handshake has about ten. */
    private static final int ROUNDS_MAX = 100;

    private final String host;
    private final boolean inCluster;
    private final boolean betweenMembers;

    /**
     * Creates a trial.
     *
     * @param host at which members and migrated clients reach this node
     * @param clusterTls whether members use TLS among themselves
     */
    CertificateTrial(String host, boolean inCluster, boolean clusterTls) {
        this.host = host;
        this.inCluster = inCluster;
        this.betweenMembers = inCluster && clusterTls;
    }

    /**
     * Returns why a certificate would be refused, judged by itself; empty if it would not. Its names are no reason,
     * since clients may call only by others than this node's own, as behind a load balancer.
     */
    String objection(TlsFiles.Loaded files, Instant now) {
        return failures(files, now).values().stream().findFirst().orElse("");
    }

    /**
     * Throws if callers that accept the current certificate would refuse the next one. A fault that both have is no
     * reason to keep the current one, which would then never be renewed; nor is any once the current one has expired.
     */
    void checkReplacement(TlsFiles.Loaded current, TlsFiles.Loaded next, Instant now) throws IOException {
        if (current.own().getNotAfter().toInstant().isBefore(now)) {
            return;
        }
        Map<Check, String> before = failures(current, now);
        for (Map.Entry<Check, String> failure : failures(next, now).entrySet()) {
            if (!before.containsKey(failure.getKey())) {
                throw new IOException(failure.getValue());
            }
        }
        if (inCluster && covers(current, host) && !covers(next, host)) {
            throw new IOException(fault("for " + hosts(next.own()), "also for " + host));
        }
        checkIntermediate(current, next);
        List<String> hosts = hosts(current.own());
        // Either certificate may have a wildcard for a name of the other.
        if (!hosts.isEmpty()
                && hosts.stream().noneMatch(each -> covers(next, each))
                && hosts(next.own()).stream().noneMatch(each -> covers(current, each))) {
            throw new IOException(fault("for " + hosts(next.own()), "for at least one of " + hosts));
        }
    }

    private Map<Check, String> failures(TlsFiles.Loaded files, Instant now) {
        Map<Check, String> failures = new EnumMap<>(Check.class);
        for (X509Certificate each : files.chain()) {
            Instant from = each.getNotBefore().toInstant();
            Instant until = each.getNotAfter().toInstant();
            if (now.isBefore(from) || now.isAfter(until)) {
                String found = each.getSubjectX500Principal() + " is valid from " + from + " until " + until;
                failures.putIfAbsent(
                        each.equals(files.own()) ? Check.OWN_VALIDITY : Check.ISSUERS_VALIDITY,
                        fault(found, "valid now"));
            }
        }
        if (files.chain().size() > 1
                && files.chain().stream().noneMatch(each -> TlsFiles.Loaded.hasSigned(each, files.own()))) {
            String found =
                    "followed by a certificate of " + files.own().getIssuerX500Principal() + " that has not signed it";
            failures.put(Check.ISSUER, fault(found, "the chain that was issued with it"));
        }
        boolean[] keyUsage = files.own().getKeyUsage();
        if (!permits(files.own(), SERVER_AUTH)) {
            failures.put(Check.SERVER_USAGE, fault("without serverAuth", "that extended key usage"));
        } else if (keyUsage != null && !keyUsage[0]) {
            failures.put(Check.SERVER_USAGE, fault("without digitalSignature", "that key usage"));
        }
        String refusal = betweenMembers ? refusalByMembers(files) : null;
        if (refusal != null) {
            failures.put(
                    Check.MEMBERS,
                    fault(
                            "members would refuse it: " + refusal,
                            "for " + host + ", with serverAuth and clientAuth, and signed by an authority in "
                                    + TlsSettings.TRUST_CERTIFICATE));
        }
        return failures;
    }

    private @Nullable String refusalByMembers(TlsFiles.Loaded files) {
        if (!permits(files.own(), CLIENT_AUTH)) {
            return "it lacks clientAuth";
        }
        return handshake(files.bundle(), files.bundle(), host, true);
    }

    /** A renewal that writes only the server's own certificate leaves clients without a path to their authority. */
    private static void checkIntermediate(TlsFiles.Loaded current, TlsFiles.Loaded next) throws IOException {
        if (current.chain().size() < 2 || next.chain().size() > 1) {
            return;
        }
        X509Certificate issuer = current.chain().get(1);
        boolean isRoot = issuer.getSubjectX500Principal().equals(issuer.getIssuerX500Principal());
        if (!isRoot && issuer.getSubjectX500Principal().equals(next.own().getIssuerX500Principal())) {
            throw new IOException(
                    fault("without the intermediate " + issuer.getSubjectX500Principal(), "the whole chain"));
        }
    }

    /** The JDK matches no name with an underscore or a final dot, but other clients do. */
    private static boolean covers(TlsFiles.Loaded files, String name) {
        if (hosts(files.own()).stream().anyMatch(name::equalsIgnoreCase)) {
            return true;
        }
        SslBundle trusting = SslBundle.of(new PemSslStoreBundle(null, PemSslStore.of(List.of(files.own()), null)));
        return handshake(trusting, files.bundle(), name.replace('*', 'a'), false) == null;
    }

    private static boolean permits(X509Certificate certificate, String usage) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    private static List<String> hosts(X509Certificate certificate) {
        try {
            Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
            return names.stream()
                    .filter(name -> HOST_NAMES.contains(name.get(0)))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
    }

    /** Returns why a handshake fails; null if it succeeds. */
    private static @Nullable String handshake(SslBundle calling, SslBundle called, String name, boolean mutual) {
        try {
            SSLEngine client = calling.createSslContext().createSSLEngine(name, 0);
            client.setUseClientMode(true);
            SSLParameters parameters = client.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            client.setSSLParameters(parameters);
            SSLEngine server = called.createSslContext().createSSLEngine();
            server.setUseClientMode(false);
            server.setNeedClientAuth(mutual);
            client.beginHandshake();
            server.beginHandshake();
            ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
            ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
            for (int round = 0; round < ROUNDS_MAX; round++) {
                boolean clientIsDone = step(client, toClient, toServer);
                if (step(server, toServer, toClient) && clientIsDone) {
                    return null;
                }
            }
            return "the handshake does not end";
        } catch (SSLException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Returns whether the engine's handshake is over. */
    private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.wrap(ByteBuffer.allocate(0), out);
        engine.unwrap(in.flip(), ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
        return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
    }

    private static String fault(String found, String expected) {
        return TlsSettings.CERTIFICATE + ": " + found + " (expected: " + expected + ")";
    }
}

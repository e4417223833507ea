package io.registry.server.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of TLS. All files are PEM.
 *
 * @param cluster applies to the cluster port and the Raft port, in both directions
 * @param certificate the certificate chain; null if no port uses TLS
 * @param privateKeyPassword null if the key is not encrypted
 * @param trustCertificate the authorities of client and member certificates; null if neither is verified
 */
public record TlsSettings(
        boolean http,
        Port grpc,
        Cluster cluster,
        @Nullable Path certificate,
        @Nullable Path privateKey,
        @Nullable String privateKeyPassword,
        @Nullable Path trustCertificate,
        boolean clientAuth,
        Duration reloadInterval) {

    static final String CLUSTER = "registry.tls.cluster";
    public static final String CERTIFICATE = "registry.tls.certificate";
    public static final String PRIVATE_KEY = "registry.tls.private-key";
    public static final String TRUST_CERTIFICATE = "registry.tls.trust-certificate";

    public enum Port {
        OFF,
        /** Accepts TLS and plain text. */
        OPTIONAL,
        REQUIRED
    }

    /** In the order in which a running cluster is switched to TLS. */
    public enum Cluster {
        OFF,
        /** Accepts both, connects in plain text. */
        OPTIONAL,
        /** Accepts both, connects with TLS. */
        PREFERRED,
        REQUIRED
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
        return "http=" + http + " grpc=" + grpc + " cluster=" + cluster + " certificate=" + certificate
                + " trustCertificate=" + trustCertificate;
    }

    public boolean isOn() {
        return http || grpc != Port.OFF || cluster != Cluster.OFF;
    }

    static TlsSettings read(Settings settings) {
        boolean http = settings.choice("registry.tls.http", "off", List.of("off", "required"))
                .equals("required");
        Port grpc = settings.choice("registry.tls.grpc", Port.OFF);
        Cluster cluster = settings.choice(CLUSTER, Cluster.OFF);
        Path certificate = settings.optionalPath(CERTIFICATE, "a file");
        Path key = settings.optionalPath(PRIVATE_KEY, "a file");
        String password = settings.password("registry.tls.private-key-password");
        Path trust = settings.optionalPath(TRUST_CERTIFICATE, "a file");
        boolean needed = settings.choice("registry.tls.client-auth", "none", List.of("none", "need"))
                .equals("need");
        Duration reload = settings.duration(
                "registry.tls.reload-interval", Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofHours(1));
        if (http || grpc != Port.OFF || cluster != Cluster.OFF) {
            if (certificate == null) {
                throw settings.refusal(CERTIFICATE, "not set", "a file, where a port speaks TLS");
            }
            if (key == null) {
                throw settings.refusal(PRIVATE_KEY, "not set", "a file, where a port speaks TLS");
            }
        }
        if (trust == null && (needed || cluster != Cluster.OFF)) {
            String with = needed ? "registry.tls.client-auth=need" : CLUSTER;
            throw settings.refusal(TRUST_CERTIFICATE, "not set", "a file, with " + with);
        }
        // The operator expects client certificates to be verified, and they would not be.
        if (trust != null && !needed && cluster == Cluster.OFF) {
            throw settings.refusal("registry.tls.client-auth", "none", "need, with " + TRUST_CERTIFICATE);
        }
        return new TlsSettings(
                http, grpc, cluster, certificate, key, password.isEmpty() ? null : password, trust, needed, reload);
    }
}

package io.registry.benchmark;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * The certificates that a server's clients trust. Each client gets a context of its own: with a shared one it would resume
 * another's session, and spare the server a handshake that separate processes cost it.
 */
record Tls(String file, TrustManagerFactory trust) {

    /** @throws IllegalArgumentException if the file cannot be read or has no certificate */
    static Tls trusting(String file) {
        try (InputStream in = new FileInputStream(file)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry(Integer.toString(store.size()), each);
            }
            if (store.size() == 0) {
                throw new CertificateException("it is empty");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            return new Tls(file, trust);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "--tls: " + file + " (expected: a PEM file of certificates): " + e.getMessage(), e);
        }
    }

    SslContext newGrpcContext() {
        try {
            return GrpcSslContexts.forClient().trustManager(trust).build();
        } catch (SSLException e) {
            throw new BenchmarkException("TLS is not available for gRPC: " + e.getMessage(), e);
        }
    }

    SSLSocketFactory newSocketFactory() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new BenchmarkException("TLS is not available for HTTP: " + e.getMessage(), e);
        }
    }
}

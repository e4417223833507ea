package io.registry.client.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files for TLS.
 *
 * @param trust trusted CA certificates; null for the JVM's trust store
 * @param certificate the client's certificate chain, or null
 * @param key its unencrypted PKCS #8 private key; null without a certificate
 */
public record TlsFiles(
        @Nullable Path trust,
        @Nullable Path certificate,
        @Nullable Path key) {

    /** The JVM's trust store and no client certificate. */
    public static final TlsFiles DEFAULTS = new TlsFiles(null, null, null);
}

package io.registry.client.tls;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.registry.api.text.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Builds TLS contexts from the current certificate files. A replaced certificate applies to the next connection.
 *
 * <p><b>Threading</b>: any thread that may block on files.
 */
public final class TlsContexts {

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");

    /** An empty password: the key store exists only in memory. */
    private static final char[] UNPROTECTED = new char[0];

    /** Both contexts and the file contents they were built from. */
    private record Loaded(List<byte[]> contents, SSLContext http, SslContext grpc) {}

    private final TlsFiles files;
    private volatile @Nullable Loaded loaded;

    public TlsContexts(TlsFiles files) {
        this.files = files;
    }

    /**
     * Returns the socket factory for HTTPS.
     *
     * @throws IOException if a file is unreadable or invalid
     */
    public SSLSocketFactory http() throws IOException {
        return current().http().getSocketFactory();
    }

    /**
     * Returns the context for the JDK's HTTP client.
     *
     * @throws IOException if a file is unreadable or invalid
     */
    public SSLContext jdk() throws IOException {
        return current().http();
    }

    /**
     * Returns the context for gRPC.
     *
     * @throws IOException if a file is unreadable or invalid
     */
    public SslContext grpc() throws IOException {
        return current().grpc();
    }

    private Loaded current() throws IOException {
        List<byte[]> contents = new ArrayList<>();
        for (Path file : Arrays.asList(files.trust(), files.certificate(), files.key())) {
            contents.add(file == null ? new byte[0] : read(file));
        }
        Loaded present = loaded;
        if (present == null || !Arrays.deepEquals(present.contents().toArray(), contents.toArray())) {
            present = make(contents);
            loaded = present;
        }
        return present;
    }

    private Loaded make(List<byte[]> contents) throws IOException {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(files.trust() == null ? null : trusted(files.trust(), contents.get(0)));
            KeyManagerFactory keys = null;
            if (files.certificate() != null && files.key() != null) {
                keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
                keys.init(own(files.certificate(), contents.get(1), files.key(), contents.get(2)), UNPROTECTED);
            }
            SSLContext http = SSLContext.getInstance("TLS");
            http.init(keys == null ? null : keys.getKeyManagers(), trust.getTrustManagers(), null);
            SslContextBuilder grpc = GrpcSslContexts.forClient().trustManager(trust);
            if (keys != null) {
                grpc.keyManager(keys);
            }
            return new Loaded(contents, http, grpc.build());
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS: " + e.getMessage(), e);
        }
    }

    private static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new IOException("TLS: " + e + " (expected: a file that can be read)", e);
        }
    }

    private static KeyStore trusted(Path file, byte[] content) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        int number = 0;
        for (Certificate certificate : certificates(file, content)) {
            store.setCertificateEntry("trusted-" + number++, certificate);
        }
        return store;
    }

    private static KeyStore own(Path certificateFile, byte[] certificate, Path keyFile, byte[] key)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        Certificate[] chain = certificates(certificateFile, certificate).toArray(Certificate[]::new);
        store.setKeyEntry(
                "own", privateKey(keyFile, key, chain[0].getPublicKey().getAlgorithm()), UNPROTECTED, chain);
        return store;
    }

    private static Collection<? extends Certificate> certificates(Path file, byte[] content)
            throws IOException, GeneralSecurityException {
        String text = SavedText.plain(content);
        // Anything else may be DER.
        byte[] encoded = text.contains("-----BEGIN") ? text.getBytes(StandardCharsets.UTF_8) : content;
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        String malformed = "TLS: " + file + " (expected: certificates as PEM)";
        try {
            Collection<? extends Certificate> found = factory.generateCertificates(new ByteArrayInputStream(encoded));
            if (found.isEmpty()) {
                throw new IOException(malformed);
            }
            return found;
        } catch (CertificateException e) {
            throw new IOException(malformed, e);
        }
    }

    private static PrivateKey privateKey(Path file, byte[] content, String algorithm)
            throws IOException, GeneralSecurityException {
        Matcher text = KEY.matcher(SavedText.plain(content));
        if (text.find()) {
            try {
                byte[] encoded = Base64.getMimeDecoder().decode(text.group(1));
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            } catch (InvalidKeySpecException | IllegalArgumentException e) {
                // Reported below without the cause, which could leak key material into a log.
            }
        }
        throw new IOException("TLS: " + file + " (expected: the private key of the certificate, as PEM in PKCS #8)");
    }
}

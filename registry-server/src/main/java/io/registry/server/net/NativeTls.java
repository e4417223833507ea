package io.registry.server.net;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.grpc.netty.shaded.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Makes TLS engines for the HTTP port with the BoringSSL that gRPC brings along. Every application logs in over a
 * connection of its own, and such a handshake costs the JDK about twice the CPU.
 *
 * <p>Only clients that offer TLS 1.3 get one. Of the older cipher suites, BoringSSL has fewer than the JDK.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class NativeTls {

    private static final String PROTOCOL = "TLSv1.3";

    /** BoringSSL has no setting that turns one of these off. */
    private static final List<String> SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private volatile @Nullable SslContext context;

    /**
     * Sets the certificate for new connections. Does nothing on a platform without BoringSSL, or if it would accept a
     * protocol or a cipher suite that is not permitted.
     *
     * @param permitted what the JDK offers, which follows {@code jdk.tls.disabledAlgorithms}
     * @throws SSLException if the certificate is unusable; the previous one stays in effect
     */
    public void use(KeyManagerFactory keys, SSLParameters permitted) throws SSLException {
        if (OpenSsl.isAvailable()
                && List.of(permitted.getProtocols()).contains(PROTOCOL)
                && List.of(permitted.getCipherSuites()).containsAll(SUITES)) {
            context = SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(keys))
                    .sslProvider(SslProvider.OPENSSL)
                    .protocols(PROTOCOL)
                    .build();
        }
    }

    /** Returns an engine for a client that offers these protocols; null if the JDK's must serve it. */
    public @Nullable SSLEngine newEngine(List<String> offered) {
        SslContext present = context;
        return present != null && offered.contains(PROTOCOL) ? present.newEngine(ByteBufAllocator.DEFAULT) : null;
    }

    /** Frees an engine's native memory, which would otherwise wait for a garbage collection. */
    public static void free(@Nullable SSLEngine engine) {
        if (engine instanceof ReferenceCountedOpenSslEngine own) {
            own.shutdown();
        }
    }
}

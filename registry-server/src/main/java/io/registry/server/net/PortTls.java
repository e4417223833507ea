package io.registry.server.net;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The TLS settings of a gRPC port. Replacing the certificate does not affect open connections. Thread-safe. */
public final class PortTls {

    private final ConnectionKinds kinds;
    private volatile @Nullable SslContext context;

    /**
     * TLS connections are rejected until {@link #use} supplies a certificate.
     *
     * @param required whether to reject plain-text connections
     */
    public PortTls(boolean required) {
        this.kinds = new ConnectionKinds(required);
    }

    /**
     * Sets the certificates for new connections.
     *
     * @param clients the authorities that sign client certificates; null if clients need none
     * @throws SSLException if they are unusable; the previous ones stay in effect
     */
    public void use(KeyManagerFactory keys, @Nullable TrustManagerFactory clients) throws SSLException {
        SslContextBuilder builder =
                GrpcSslContexts.configure(SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(keys)));
        if (clients != null) {
            builder.trustManager(clients).clientAuth(ClientAuth.REQUIRE);
        }
        context = builder.build();
    }

    /** Returns the counters {@code tls}, {@code plain} and {@code refused}. */
    public Map<String, LongAdder> connections() {
        return kinds.counts();
    }

    /** Counts a TLS connection and returns its context; null if there is no certificate yet. */
    @Nullable
    SslContext begunEncrypted() {
        SslContext present = context;
        kinds.encrypted(present != null);
        return present;
    }

    /** Counts a plain-text connection and returns whether it is accepted. */
    boolean begunPlain() {
        return kinds.takesPlain();
    }
}

package io.registry.server.net;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Mutual TLS between members, on the cluster port and the Raft port. Thread-safe. */
public final class MemberTls {

    private final PortTls incoming;
    private final SocketTls raft;
    private final boolean calls;
    private volatile @Nullable SslContext outgoing;

    /**
     * TLS connections fail until {@link #use} supplies certificates.
     *
     * @param required whether to reject plain-text connections
     * @param calls whether outgoing connections use TLS
     */
    public MemberTls(boolean required, boolean calls) {
        this.incoming = new PortTls(required);
        this.raft = new SocketTls(required, calls);
        this.calls = calls;
    }

    /**
     * Sets the certificates for new connections.
     *
     * @param members the authorities that sign member certificates
     * @throws SSLException if they are unusable; the previous ones stay in effect
     */
    public void use(KeyManagerFactory keys, TrustManagerFactory members) throws SSLException {
        SslContext next = GrpcSslContexts.configure(
                        SslContextBuilder.forClient().keyManager(keys).trustManager(members))
                .build();
        raft.use(keys, members);
        incoming.use(keys, members);
        outgoing = next;
    }

    public SocketTls raft() {
        return raft;
    }

    /** Returns the server side of the cluster port. */
    public PortTls incoming() {
        return incoming;
    }

    /**
     * Returns the client context for cluster ports; null for plain text.
     *
     * @throws IllegalStateException if TLS is enabled and there is no certificate yet
     */
    public @Nullable SslContext outgoing() {
        SslContext present = outgoing;
        if (calls && present == null) {
            throw new IllegalStateException(
                    "no certificate to call members with (expected: one before the first call)");
        }
        return calls ? present : null;
    }
}

package io.registry.client.runtime;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.registry.api.text.Hosts;
import io.registry.proto.envelope.ClientMessageLimit;
import io.registry.proto.http.HttpHeaders;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The production network. gRPC channels run on the client loop. HTTP uses {@code HttpURLConnection}, which needs no
 * background thread as long as keep-alive is off.
 */
final class Sockets implements Network {

    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);

    private static final Duration HTTP_CONNECT_MAX = Duration.ofSeconds(1);

    /** No valid response is this large. */
    private static final int BODY_BYTES_MAX = 32 << 20;

    private final NettyLoop loop;
    private final ClientRuntime runtime;

    Sockets(NettyLoop loop, ClientRuntime runtime) {
        this.loop = loop;
        this.runtime = runtime;
    }

    @Override
    public ManagedChannel channel(InetSocketAddress address, @Nullable SslContext tls, String authority) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(Hosts.forUri(address));
        if (tls == null) {
            builder.usePlaintext();
        } else if (authority.contains("_")) {
            throw new IllegalArgumentException(
                    "serverAddr: " + authority + " (expected: with TLS, a host name without underscores)");
        } else {
            // Verify the certificate against the host name, not the resolved address.
            builder.sslContext(tls).overrideAuthority(authority);
        }
        return builder.eventLoopGroup(loop.group())
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .offloadExecutor(runtime.calls())
                // Each call sets its client's own limit.
                .maxInboundMessageSize(ClientMessageLimit.MAX)
                .disableRetry()
                .disableServiceConfigLookUp()
                .idleTimeout(1000, TimeUnit.DAYS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_MAX.toMillis())
                .build();
    }

    @Override
    public CompletableFuture<HttpAnswer> call(HttpCall call) {
        AtomicReference<HttpURLConnection> open = new AtomicReference<>();
        CompletableFuture<HttpAnswer> result = runtime.apart(() -> exchange(call, open));
        Outcome.of(result, (answer, failure) -> {
            HttpURLConnection connection = open.get();
            if (result.isCancelled() && connection != null) {
                // Disconnect off the loop, because it may block on the reading thread.
                runtime.calls().execute(connection::disconnect);
            }
        });
        return result;
    }

    private static HttpAnswer exchange(HttpCall call, AtomicReference<HttpURLConnection> open) throws Exception {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(call.url()).toURL().openConnection();
        open.set(connection);
        try {
            Callable<SSLSocketFactory> tls = call.tls();
            if (tls != null && connection instanceof HttpsURLConnection encrypted) {
                encrypted.setSSLSocketFactory(tls.call());
            }
            connection.setRequestMethod(call.method());
            connection.setConnectTimeout(
                    (int) Math.min(HTTP_CONNECT_MAX.toMillis(), call.max().toMillis()));
            connection.setReadTimeout((int) call.max().toMillis());
            connection.setInstanceFollowRedirects(false);
            connection.setUseCaches(false);
            connection.setRequestProperty("User-Agent", ClientVersion.TEXT);
            connection.setRequestProperty("Client-Version", ClientVersion.TEXT);
            connection.setRequestProperty("Connection", "close");
            if (call.bearer() != null) {
                connection.setRequestProperty("Authorization", "Bearer " + call.bearer());
            }
            String form = call.form();
            if (form != null) {
                byte[] bytes = form.getBytes(StandardCharsets.UTF_8);
                connection.setDoOutput(true);
                connection.setFixedLengthStreamingMode(bytes.length);
                connection.setRequestProperty("Content-Type", "application/x-www-form-urlencoded;charset=UTF-8");
                connection.getOutputStream().write(bytes);
            }
            int status = connection.getResponseCode();
            InputStream stream = status < 400 ? connection.getInputStream() : connection.getErrorStream();
            try (InputStream in = stream == null ? InputStream.nullInputStream() : stream) {
                String process = connection.getHeaderField(HttpHeaders.PROCESS);
                return new HttpAnswer(status, process == null ? "" : process, in.readNBytes(BODY_BYTES_MAX));
            }
        } finally {
            connection.disconnect();
        }
    }
}

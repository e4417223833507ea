package io.registry.client.runtime;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.PreferHeapByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.registry.api.text.Hosts;
import io.registry.client.tls.TlsHello;
import io.registry.client.tls.TlsMistakes;
import io.registry.proto.envelope.ClientMessageLimit;
import io.registry.proto.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The production network. gRPC channels run on the client loop. HTTP uses {@code HttpURLConnection}, which needs no
 * background thread as long as keep-alive is off.
 */
final class Sockets implements Network {

    private static final Logger log = LoggerFactory.getLogger(Sockets.class);

    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);

    private static final Duration HTTP_CONNECT_MAX = Duration.ofSeconds(1);

    /** No valid response is this large. */
    private static final int BODY_BYTES_MAX = 32 << 20;

    private final NettyLoop loop;
    private final ClientRuntime runtime;
    private final AtomicBoolean proxyLogged = new AtomicBoolean();

    Sockets(NettyLoop loop, ClientRuntime runtime) {
        this.loop = loop;
        this.runtime = runtime;
    }

    @Override
    public ManagedChannel channel(InetSocketAddress address, @Nullable SslContext tls, String authority) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(Hosts.forUri(address));
        if (tls == null) {
            // Netty's pools set up the flight recorder, at over a tenth of the cost of a client's start. OpenSSL needs
            // them, since it takes only direct buffers.
            builder.usePlaintext()
                    .withOption(
                            ChannelOption.ALLOCATOR, new PreferHeapByteBufAllocator(UnpooledByteBufAllocator.DEFAULT));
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
    public CompletableFuture<List<InetAddress>> addresses(String url) {
        return runtime.apart(() -> {
            URI uri = URI.create(url);
            // Only the proxy may be able to resolve the name.
            return proxyFor(uri) != null
                    ? List.of()
                    : Stream.of(InetAddress.getAllByName(uri.toURL().getHost()))
                            .distinct()
                            .toList();
        });
    }

    /** Returns the proxy that the JVM's settings choose, or null. */
    private static @Nullable Proxy proxyFor(URI uri) {
        ProxySelector selector = ProxySelector.getDefault();
        List<Proxy> proxies = selector == null ? List.of() : selector.select(uri);
        return proxies.isEmpty() || proxies.get(0).type() == Proxy.Type.DIRECT ? null : proxies.get(0);
    }

    @Override
    public CompletableFuture<Boolean> speaksTls(HttpCall call) {
        return runtime.apart(() -> {
            URI uri = URI.create(call.url());
            URL url = uri.toURL();
            int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
            return TlsHello.isAnswered(url.getHost(), port, call.address(), proxyFor(uri));
        });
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

    private HttpAnswer exchange(HttpCall call, AtomicReference<HttpURLConnection> open) throws Exception {
        URI uri = URI.create(call.url());
        Proxy proxy = proxyFor(uri);
        if (proxy != null && !proxyLogged.getAndSet(true)) {
            log.info(
                    "HTTP calls go through a proxy, unless http.nonProxyHosts lists their host: server={} proxy={}",
                    uri.getAuthority(),
                    proxy);
        }
        Callable<SSLSocketFactory> tls = call.tls();
        HttpURLConnection connection = HttpConnections.open(
                uri.toURL(),
                call.address(),
                tls != null && uri.getScheme().equalsIgnoreCase("https") ? tls.call() : null);
        open.set(connection);
        boolean connected = false;
        try {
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
            // Unless it streams a request, the JDK sends it again when the server hangs up. But it cannot then answer a
            // proxy that asks for the application's password.
            boolean streams =
                    call.form() != null || (!call.method().equals("GET") && Authenticator.getDefault() == null);
            byte[] form = Objects.requireNonNullElse(call.form(), "").getBytes(StandardCharsets.UTF_8);
            if (streams) {
                connection.setDoOutput(true);
                connection.setFixedLengthStreamingMode(form.length);
                connection.setRequestProperty("Content-Type", "application/x-www-form-urlencoded;charset=UTF-8");
            }
            connection.connect();
            connected = true;
            if (streams) {
                connection.getOutputStream().write(form);
            }
            int status = connection.getResponseCode();
            InputStream stream = status < 400 ? connection.getInputStream() : connection.getErrorStream();
            try (InputStream in = stream == null ? InputStream.nullInputStream() : stream) {
                String process = connection.getHeaderField(HttpHeaders.PROCESS);
                byte[] body = in.readNBytes(BODY_BYTES_MAX);
                // Once the stream is closed, the JDK keeps the connection unless the server has announced its end.
                // The next write would then race with that end.
                connection.disconnect();
                return new HttpAnswer(status, process == null ? "" : process, body);
            }
        } catch (IOException e) {
            throw failure(e, connected, proxy);
        } finally {
            connection.disconnect();
        }
    }

    /** The JDK's own type does not tell what was sent: it may connect again after a request. */
    private static IOException failure(IOException cause, boolean connected, @Nullable Proxy proxy) {
        if (proxy == null && connected != (cause instanceof ConnectException)) {
            return cause;
        }
        String text = TlsMistakes.ofConnection(cause).orElseGet(cause::toString);
        String message = proxy == null ? text : "through the proxy " + proxy + ": " + text;
        IOException failure = connected ? new IOException(message) : new ConnectException(message);
        failure.initCause(cause);
        return failure;
    }
}

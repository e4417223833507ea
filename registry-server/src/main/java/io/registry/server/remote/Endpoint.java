package io.registry.server.remote;

import io.registry.api.text.Hosts;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.MemberAddress;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a server or cluster, and the bounds of each call. Calls stay with one address until it fails. A read
 * then goes to the next; a write does so only if it was never sent.
 *
 * <p><b>Threading</b>: thread-safe; calls block.
 */
public final class Endpoint {

    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    /** How much is read of the error response to a download. */
    private static final int REFUSAL_BYTES_MAX = 4_096;

    /** A body that has yet to be read, and closed. {@code length} is 0 if the server states none. */
    public record Download(InputStream body, long length) {}

    /** A response with any status. */
    @SuppressWarnings("ArrayRecordComponent") // Bodies are large, and never compared.
    record Answer(
            String address,
            int status,
            byte[] body,
            @Nullable Download download) {}

    private final HttpClient http;
    private final List<URI> bases;
    private final Duration timeout;
    private final int bodyBytesMax;
    private final AtomicInteger current = new AtomicInteger();

    /**
     * Connects to nothing yet.
     *
     * @param http must not follow redirects, which would take the login to another host
     * @param bases the URLs of the context path, each with a slash at its end
     * @param timeout for the headers of a response, and again for its body
     */
    public Endpoint(HttpClient http, List<URI> bases, Duration timeout, int bodyBytesMax) {
        if (http.followRedirects() != HttpClient.Redirect.NEVER) {
            throw new IllegalArgumentException("redirects: " + http.followRedirects() + " (expected: NEVER)");
        }
        this.http = http;
        this.bases = List.copyOf(bases);
        this.timeout = timeout;
        this.bodyBytesMax = bodyBytesMax;
    }

    /** Begins a client. Without {@code tls} it skips loading ciphers and trust store, most of its start-up time. */
    public static HttpClient.Builder http(boolean tls) {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_MAX);
        return tls
                ? builder
                : builder.sslContext(new SSLContext(null, null, "none") {}).sslParameters(new SSLParameters());
    }

    /** Returns the address that the next call goes to. */
    String address() {
        return bases.get(current.get()).getAuthority();
    }

    /** Tries each address at most once. If all fail, an error response says more than silence, and is returned. */
    Answer send(Call call, String authorization, boolean streams) throws RemoteException, InterruptedException {
        List<String> silent = new ArrayList<>();
        Answer failed = null;
        int first = current.get();
        for (int tried = 0; tried < bases.size(); tried++) {
            int index = (first + tried) % bases.size();
            URI base = bases.get(index);
            BoundedBody bounded = new BoundedBody(bodyBytesMax, timeout);
            boolean sent = true;
            try {
                HttpRequest.Builder request =
                        call.request(callable(base)).timeout(Objects.requireNonNullElse(call.timeout(), timeout));
                if (!authorization.isEmpty()) {
                    request.header("Authorization", authorization);
                }
                Answer answer = streams
                        ? open(base.getAuthority(), request.build())
                        : read(base.getAuthority(), request.build(), bounded);
                if (answer.status() < 500) {
                    return answer;
                }
                failed = answer;
            } catch (IOException | IllegalArgumentException e) {
                // The JDK's client throws the latter for some malformed headers.
                Throwable failure = bounded.failureOr(e);
                if (failure instanceof BoundedBody.TooLong) {
                    throw new RemoteException(
                            RemoteException.TOO_LONG,
                            base.getAuthority() + " answered " + call + " with more than " + bodyBytesMax + " bytes");
                }
                sent = !(e instanceof ConnectException
                        || e instanceof UnknownHostException
                        || e instanceof HttpConnectTimeoutException
                        || e instanceof SSLHandshakeException);
                silent.add(base.getAuthority() + ": " + Reasons.ofSilence(failure)
                        + (!base.getAuthority().matches(".*:\\d+")
                                ? "; without a port, it is that of " + base.getScheme() + ", not 8848"
                                : ""));
            }
            current.compareAndSet(index, (index + 1) % bases.size());
            if (sent && !call.repeatable()) {
                return orSilence(failed, silent, true);
            }
        }
        return orSilence(failed, silent, false);
    }

    /** The JDK's client calls no name with an underscore, so such a server is called at its IP address. */
    private static URI callable(URI base) throws IOException {
        if (base.getHost() != null) {
            return base;
        }
        if (base.getScheme().equals("https")) {
            throw new SSLHandshakeException("TLS needs a host name without underscores");
        }
        HostPort named = HostPort.of(MemberAddress.read(base.getAuthority(), 80));
        String ip = InetAddress.getByName(named.host()).getHostAddress();
        return URI.create("http://" + new HostPort(Hosts.bracketed(ip), named.port()) + base.getRawPath());
    }

    private static Answer orSilence(@Nullable Answer failed, List<String> silent, boolean inDoubt)
            throws RemoteException {
        if (failed == null) {
            throw new RemoteException(
                    RemoteException.NO_ANSWER, "no answer from " + String.join("; ", silent), "", inDoubt);
        }
        return failed;
    }

    private Answer read(String address, HttpRequest request, BoundedBody bounded)
            throws IOException, InterruptedException {
        HttpResponse<byte[]> response = http.send(request, head -> bounded);
        return new Answer(address, response.statusCode(), response.body(), null);
    }

    private Answer open(String address, HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());

        if (response.statusCode() == 200) {
            long length = response.headers().firstValueAsLong("Content-Length").orElse(0);
            return new Answer(address, 200, new byte[0], new Download(response.body(), length));
        }
        try (InputStream in = response.body()) {
            return new Answer(address, response.statusCode(), in.readNBytes(REFUSAL_BYTES_MAX), null);
        }
    }
}

package io.registry.server.remote;

import io.registry.client.tls.TlsProbe;
import io.registry.proto.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a server or cluster, and the bounds of each call. A name stands for all its addresses. Calls stay
 * with one address until it fails. A read then goes to the next; a write does so only if it was never sent.
 *
 * <p>A {@link TlsProbe} guards logins and writes.
 *
 * <p><b>Threading</b>: thread-safe; calls block.
 */
public final class Endpoint {

    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    /** How much is read of the error response to a download. */
    private static final int REFUSAL_BYTES_MAX = 4_096;

    private static final Call PROBE = Call.get("v3/admin/core/state");

    /** A body that has yet to be read, and closed. {@code length} is 0 if the server states none. */
    public record Download(InputStream body, long length) {}

    /** A response with any status. */
    @SuppressWarnings("ArrayRecordComponent") // Bodies are large, and never compared.
    record Answer(
            String address,
            int status,
            boolean ours,
            byte[] body,
            @Nullable Download download) {

        private TlsProbe.Reply reply() {
            return new TlsProbe.Reply(status, ours, body);
        }
    }

    private final List<Host> hosts;
    private final Duration timeout;
    private final int bodyBytesMax;
    private final AtomicInteger current = new AtomicInteger();
    private final TlsProbe tlsProbe = new TlsProbe();
    private final AtomicReference<Runnable> beforeWrite = new AtomicReference<>(() -> {});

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
        this.hosts = bases.stream().map(base -> new Host(http, base)).toList();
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

    /** Lets calls name their host at any of its addresses. The JDK reads this once, before its first HTTP client. */
    public static void allowHostHeader() {
        String name = "jdk.httpclient.allowRestrictedHeaders";
        String others = System.getProperty(name);
        System.setProperty(name, others == null ? "host" : others + ",host");
    }

    /** Sets what runs once, before the first call that may change something. */
    public void beforeFirstWrite(Runnable step) {
        beforeWrite.set(step);
    }

    /** Returns the address that the next call goes to. */
    String address() {
        return hosts.get(current.get()).base().getAuthority();
    }

    /** See {@link Host#through}. */
    String through() {
        return hosts.get(current.get()).through();
    }

    /** Tries each address at most once. If all fail, an error response says more than silence, and is returned. */
    Answer send(Call call, String authorization, boolean streams) throws RemoteException, InterruptedException {
        if (!call.repeatable()) {
            beforeWrite.getAndSet(() -> {}).run();
        }
        Set<String> silent = new LinkedHashSet<>();
        Answer failed = null;
        int first = current.get();
        for (int tried = 0; tried < hosts.size(); tried++) {
            int index = (first + tried) % hosts.size();
            Host host = hosts.get(index);
            URI base = host.base();
            boolean inDoubt = false;
            for (Iterator<Host.Route> routes = host.routes().iterator(); routes.hasNext() && !inDoubt; ) {
                Host.Route route = routes.next();
                BoundedBody bounded = new BoundedBody(bodyBytesMax, timeout);
                boolean sent = false;
                Duration max = Objects.requireNonNullElse(call.timeout(), timeout);
                Duration probeMax = max.compareTo(timeout) < 0 ? max : timeout;
                try {
                    boolean due = tlsProbe.isDue(route.port());
                    // Such a call needs the check only afterwards, to name the cause of its failure.
                    boolean harmless = authorization.isEmpty() && call.method().equals("GET");
                    if (due && !harmless) {
                        checkTakesPlainHttp(route, base, call, probeMax);
                    }
                    sent = true;
                    HttpRequest.Builder request = route.request(call).timeout(max);
                    if (!authorization.isEmpty()) {
                        request.header("Authorization", authorization);
                    }
                    Answer answer;
                    try {
                        answer = streams
                                ? open(route.http(), base.getAuthority(), request.build(), max)
                                : read(route.http(), base.getAuthority(), request.build(), bounded);
                    } catch (IOException e) {
                        if (due && harmless && isDropped(e) && route.speaksTls()) {
                            checkTakesPlainHttp(route, base, call, probeMax);
                        }
                        throw e;
                    }
                    if (due
                            && harmless
                            && answer.reply().isDoubtful()
                            && (answer.reply().isRedirect() || route.speaksTls())) {
                        checkTakesPlainHttp(route, base, call, probeMax);
                    }
                    tlsProbe.answered(route.port(), answer.reply());
                    if (answer.status() < 500) {
                        return answer;
                    }
                    failed = answer;
                } catch (RemoteException e) {
                    throw e;
                } catch (IOException | IllegalArgumentException e) {
                    // The JDK's client throws the latter for some malformed headers.
                    Throwable failure = bounded.failureOr(e);
                    if (failure instanceof BoundedBody.TooLong) {
                        throw new RemoteException(
                                RemoteException.TOO_LONG,
                                base.getAuthority() + " answered " + call + " with more than " + bodyBytesMax
                                        + " bytes");
                    }
                    sent &= !(e instanceof ConnectException
                            || e instanceof UnknownHostException
                            || e instanceof HttpConnectTimeoutException
                            || e instanceof SSLHandshakeException);
                    silent.add(base.getAuthority() + host.through() + ": " + Reasons.ofSilence(failure)
                            + (!base.getAuthority().matches(".*:\\d+")
                                    ? "; without a port, it is that of " + base.getScheme() + ", not 8848"
                                    : ""));
                }
                route.failed();
                tlsProbe.failed();
                inDoubt = sent && !call.repeatable();
            }
            current.compareAndSet(index, (index + 1) % hosts.size());
            if (inDoubt) {
                return orSilence(failed, silent, true);
            }
        }
        return orSilence(failed, silent, false);
    }

    /**
     * A proxy may pass only the paths that a command needs, or only POST. A read of the call's path does not come first,
     * since it counts as denied.
     */
    private void checkTakesPlainHttp(Host.Route route, URI base, Call call, Duration max)
            throws IOException, InterruptedException {
        TlsProbe.Check check = tlsProbe.check(route.port());
        Iterator<Call> probes =
                List.of(PROBE, Call.get(call.path()), Call.of("POST", "")).iterator();
        IOException dropped = null;
        TlsProbe.Step step;
        do {
            HttpRequest request = route.request(probes.next()).timeout(max).build();
            TlsProbe.Reply reply = null;
            try {
                reply = read(route.http(), base.getAuthority(), request, new BoundedBody(bodyBytesMax, timeout))
                        .reply();
            } catch (IOException e) {
                if (!isDropped(e)) {
                    throw e;
                }
                dropped = e;
            }
            if (check.needsHello(reply, !probes.hasNext())) {
                check.hello(route.speaksTls());
            }
            step = check.next(reply, !probes.hasNext());
        } while (step == TlsProbe.Step.PROBE);
        if (step == TlsProbe.Step.STOP) {
            String refusal = check.refusal();
            throw refusal == null
                    ? Objects.requireNonNull(dropped)
                    : new RemoteException(RemoteException.TLS_REQUIRED, base.getAuthority() + ": " + refusal);
        }
    }

    private static boolean isDropped(IOException failure) {
        return !(failure instanceof HttpTimeoutException || failure instanceof ConnectException);
    }

    private static Answer orSilence(@Nullable Answer failed, Set<String> silent, boolean inDoubt)
            throws RemoteException {
        if (failed == null) {
            throw new RemoteException(
                    RemoteException.NO_ANSWER, "no answer from " + String.join("; ", silent), "", inDoubt, false);
        }
        return failed;
    }

    private static Answer read(HttpClient http, String address, HttpRequest request, BoundedBody bounded)
            throws IOException, InterruptedException {
        HttpResponse<byte[]> response = http.send(request, head -> bounded);
        // The JDK gives no body with a proxy's refusal of the login for a tunnel.
        byte[] body = Objects.requireNonNullElse(response.body(), new byte[0]);
        return new Answer(address, response.statusCode(), isOurs(response), body, null);
    }

    private static Answer open(HttpClient http, String address, HttpRequest request, Duration max)
            throws IOException, InterruptedException {
        HttpResponse.BodySubscriber<InputStream> source = HttpResponse.BodySubscribers.ofInputStream();
        HttpResponse<InputStream> response = http.send(request, head -> source);
        InputStream body = response.body() == null
                ? InputStream.nullInputStream()
                : new TimedBody(address, source, response.body(), max);
        if (response.statusCode() == 200) {
            long length = response.headers().firstValueAsLong("Content-Length").orElse(0);
            return new Answer(address, 200, isOurs(response), new byte[0], new Download(body, length));
        }
        try (InputStream in = body) {
            return new Answer(address, response.statusCode(), isOurs(response), in.readNBytes(REFUSAL_BYTES_MAX), null);
        }
    }

    private static boolean isOurs(HttpResponse<?> response) {
        return response.headers().firstValue(HttpHeaders.PROCESS).isPresent();
    }
}

package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** The calls of a server's HTTP {@link Api}, over connections that are kept alive. */
final class HttpApi {

    private static final String METADATA = URLEncoder.encode(Requests.METADATA, UTF_8);
    private static final Pattern TOKEN = Pattern.compile("\"accessToken\":\"([^\"]+)\"");

    /** Not found, gone, and not implemented. */
    private static final Set<Integer> ABSENT = Set.of(404, 410, 501);

    private final Server server;
    private final Api api;
    private final Executor threads;
    private final int timeoutMillis;
    private final @Nullable SSLSocketFactory sockets;
    private final AtomicInteger port = new AtomicInteger(Requests.PORT);

    HttpApi(Server server, Executor threads, Duration timeout) {
        this.server = server;
        this.api = server.clients().api();
        this.threads = threads;
        this.timeoutMillis = Math.toIntExact(timeout.toMillis());
        Tls tls = server.clients().tls();
        this.sockets = tls == null ? null : tls.newSocketFactory();
    }

    /** Asks each API for a list, without a service or a token. One that refuses this exists. */
    Set<Api> offered() {
        Set<Api> offered = EnumSet.noneOf(Api.class);
        try {
            for (Api each : Api.values()) {
                HttpURLConnection http = request("GET", url(0, each.instancePath + "/list"));
                if (!ABSENT.contains(http.getResponseCode())) {
                    offered.add(each);
                }
                http.disconnect();
            }
            return offered;
        } catch (IOException unreachable) {
            return Set.of();
        }
    }

    /**
     * Gives all later instances another port. Nacos remembers an address after its deregistration, and loses a new
     * registration there that coincides with the expiry of that memory.
     */
    void useNextPort() {
        port.incrementAndGet();
    }

    /** Returns the access token for {@code USER:PASSWORD}. The connection is closed, so no other login can use it. */
    String logIn(int member, String login) {
        String user = login.substring(0, login.indexOf(':'));
        String password = login.substring(user.length() + 1);
        String form = "username=" + URLEncoder.encode(user, UTF_8) + "&password=" + URLEncoder.encode(password, UTF_8);
        try {
            HttpURLConnection http = request("POST", url(member, api.loginPath));
            http.setRequestProperty("Connection", "close");
            http.setDoOutput(true);
            try (OutputStream out = http.getOutputStream()) {
                out.write(form.getBytes(UTF_8));
            }
            Matcher token = TOKEN.matcher(new String(response(http), UTF_8));
            if (!token.find()) {
                throw new IOException("the response has no accessToken");
            }
            return token.group(1);
        } catch (IOException e) {
            throw new BenchmarkException(
                    "login as " + user + " at " + server.member(member).authority() + ": " + e.getMessage(), e);
        }
    }

    CompletableFuture<Fingerprint> query(int member, String service) {
        return call(member, "GET", "/list" + of(service)).thenApply(InstanceList::fingerprintOf);
    }

    CompletableFuture<?> register(int member, String service, int instance) {
        return call(member, "POST", of(service, instance) + "&weight=1.0&metadata=" + METADATA);
    }

    CompletableFuture<?> deregister(int member, String service, int instance) {
        return call(member, "DELETE", of(service, instance));
    }

    /** Sends a light beat, which names the instance without describing it. */
    CompletableFuture<?> heartbeat(int member, String service, int instance) {
        return switch (api) {
            case V1 -> accepted(call(member, "PUT", "/beat" + of(service, instance)), "\"code\":10200");
            case V3 -> accepted(call(member, "POST", of(service, instance) + "&heartBeat=true"), "\"code\":0");
        };
    }

    private static CompletableFuture<?> accepted(CompletableFuture<byte[]> beat, String success) {
        return beat.thenAccept(body -> {
            String json = new String(body, UTF_8);
            if (!json.contains(success)) {
                throw new BenchmarkException("the heartbeat of a registered instance was rejected: " + json);
            }
        });
    }

    private String of(String service) {
        return switch (api) {
            case V1 -> "?namespaceId=public&serviceName=" + Requests.GROUP + "%40%40" + service;
            case V3 -> "?namespaceId=public&groupName=" + Requests.GROUP + "&serviceName=" + service;
        };
    }

    private String of(String service, int instance) {
        return of(service) + "&clusterName=DEFAULT&ephemeral=true&ip=" + InstanceList.address(instance) + "&port="
                + port.get();
    }

    private CompletableFuture<byte[]> call(int member, String method, String rest) {
        String url = url(member, api.instancePath + rest);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        HttpURLConnection http = request(method, url);
                        if (!server.clients().token().isEmpty()) {
                            http.setRequestProperty(
                                    "Authorization",
                                    "Bearer " + server.clients().token());
                        }
                        return response(http);
                    } catch (IOException e) {
                        throw new BenchmarkException(method + " " + url + " failed: " + e.getMessage(), e);
                    }
                },
                threads);
    }

    private String url(int member, String path) {
        return (sockets == null ? "http://" : "https://") + server.authorityOf(server.member(member)) + "/nacos" + path;
    }

    private HttpURLConnection request(String method, String url) throws IOException {
        HttpURLConnection http = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        http.setRequestMethod(method);
        http.setRequestProperty("User-Agent", "Nacos-Java-Client:v2.5.1");
        http.setRequestProperty("Accept", "*/*");
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(timeoutMillis);
        http.setReadTimeout(timeoutMillis);
        if (http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(sockets);
        }
        return http;
    }

    private static byte[] response(HttpURLConnection http) throws IOException {
        int status = http.getResponseCode();
        boolean ok = status == HttpURLConnection.HTTP_OK;
        try (InputStream in = ok ? http.getInputStream() : http.getErrorStream()) {
            byte[] body = in == null ? new byte[0] : in.readAllBytes();
            if (!ok) {
                throw new IOException("status " + status + ", " + new String(body, UTF_8));
            }
            return body;
        }
    }
}

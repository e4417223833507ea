package io.registry.server.oidc;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.registry.client.tls.TlsContexts;
import io.registry.client.tls.TlsFiles;
import io.registry.server.remote.BoundedBody;
import io.registry.server.remote.Reasons;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends Nimbus's requests with the JDK's client. Nimbus's own sender reads a body of any size and times each read by itself.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
final class ProviderClient {

    private static final int BODY_KB_MAX = 512;

    private final OidcConfig config;
    private final Executor executor;
    private final TlsContexts tls;
    private volatile @Nullable HttpClient http;

    ProviderClient(OidcConfig config, Executor executor) {
        this.config = config;
        this.executor = executor;
        this.tls = new TlsContexts(new TlsFiles(config.trustCertificate(), null, null));
    }

    String get(URI uri) throws IOException {
        HTTPResponse response = send(new HTTPRequest(HTTPRequest.Method.GET, uri));
        if (!response.indicatesSuccess()) {
            throw new IOException(uri + ": status " + response.getStatusCode());
        }
        return response.getBody();
    }

    /** Returns any response but a server error. Follows no redirect. */
    HTTPResponse send(HTTPRequest request) throws IOException {
        BoundedBody body = new BoundedBody(BODY_KB_MAX << 10, config.timeout());
        HttpResponse<byte[]> received;
        try {
            HttpRequest.Builder builder =
                    HttpRequest.newBuilder(request.getURI()).timeout(config.timeout());
            request.getHeaderMap().forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
            if (request.getMethod() == HTTPRequest.Method.POST) {
                builder.POST(HttpRequest.BodyPublishers.ofString(request.getBody()));
            }
            received = http().send(builder.build(), head -> body);
        } catch (IOException | IllegalArgumentException e) {
            Throwable failure = body.failureOr(e);
            String cause = failure instanceof BoundedBody.TooLong
                    ? "a response of more than " + BODY_KB_MAX + " KB"
                    : Reasons.ofSilence(failure);
            throw new IOException(request.getURI() + ": " + cause, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the server is stopping", e);
        }
        if (received.statusCode() >= 500 || received.statusCode() == 429) {
            throw new IOException(request.getURI() + ": status " + received.statusCode());
        }
        HTTPResponse response = new HTTPResponse(received.statusCode());
        received.headers().firstValue("Content-Type").ifPresent(type -> response.setHeader("Content-Type", type));
        response.setBody(new String(received.body(), StandardCharsets.UTF_8));
        return response;
    }

    /** Built anew when the trusted certificates change. */
    private HttpClient http() throws IOException {
        SSLContext context = tls.jdk();
        HttpClient client = http;
        if (client == null || !client.sslContext().equals(context)) {
            client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(config.timeout())
                    .sslContext(context)
                    .executor(executor)
                    .build();
            http = client;
        }
        return client;
    }
}

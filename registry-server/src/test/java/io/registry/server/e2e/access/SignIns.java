package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.AdminHttp;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The calls of people and applications at one server. It plays the proxy in front of {@link #CONSOLE}. */
record SignIns(TestServer server) {

    static final String CONSOLE = "https://registry.example.test/tools/";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A browser that has come back from the provider. */
    record Return(String path, String cookie) {}

    CompletableFuture<HttpResponse<String>> start(String method, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.url(path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofMinutes(1));
        return HTTP.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> send(String method, String path, String... headers) {
        return start(method, path, headers).join();
    }

    HttpResponse<String> as(String token, String method, String path) {
        return send(method, path, "Authorization", "Bearer " + token, "Accept", "application/json");
    }

    HttpResponse<String> list(String token) {
        return as(token, "GET", "/v1/ns/instance/list?serviceName=orders");
    }

    HttpResponse<String> login(String user, String password) {
        return send(
                "POST",
                "/v3/auth/user/login?username=" + URLEncoder.encode(user, StandardCharsets.UTF_8) + "&password="
                        + URLEncoder.encode(password, StandardCharsets.UTF_8));
    }

    JsonNode byDirectory(String user) {
        return json(login(user, TestDirectory.password(user)));
    }

    Return visitProvider() {
        HttpResponse<String> begun = send("GET", "/v1/auth/oidc/login", "X-Forwarded-Host", "other.example.test");
        HttpRequest visit =
                HttpRequest.newBuilder(URI.create(header(begun, "Location"))).build();
        String back = header(
                HTTP.sendAsync(visit, HttpResponse.BodyHandlers.ofString()).join(), "Location");
        assertThat(back).startsWith(CONSOLE + "v1/auth/oidc/callback?");
        return new Return(back.substring(CONSOLE.length() - 1), cookie(begun));
    }

    HttpResponse<String> callback(Return browser) {
        return send("GET", browser.path(), "Cookie", "other=1; " + browser.cookie(), "Sec-Fetch-Site", "cross-site");
    }

    HttpResponse<String> collect(HttpResponse<String> callback) {
        return send("POST", "/v1/auth/oidc/session", "Cookie", cookie(callback));
    }

    JsonNode byProvider() {
        return json(collect(callback(visitProvider())));
    }

    Message register(String token) {
        try (NamingClient client = NamingClient.on(server.port())) {
            String body = client.body(
                    "orders", "type", "registerInstance", "instance", NamingClient.instance("127.0.0.9", 80));
            return client.connection().request("InstanceRequest", body, Map.of("accessToken", token));
        }
    }

    HttpResponse<String> registerByEureka(String token) {
        String instance = """
                {"instance":{"app":"TILL","hostName":"127.0.0.9","ipAddr":"127.0.0.9","port":{"$":80,"@enabled":"true"}}}""";
        return new AdminHttp(server)
                .anonymous(HttpRequest.newBuilder(server.url("/eureka/apps/TILL"))
                        .headers("Authorization", "Bearer " + token, "Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(instance)));
    }

    static String cookie(HttpResponse<String> response) {
        return header(response, "Set-Cookie").replaceFirst(";.*", "");
    }

    static String header(HttpResponse<String> response, String name) {
        return response.headers()
                .firstValue(name)
                .orElseThrow(() -> new AssertionError(response + " " + response.body()));
    }

    static JsonNode json(HttpResponse<String> response) {
        assertAnswer(response, 200, "");
        return JsonMapper.shared().readTree(response.body());
    }

    static String token(JsonNode login) {
        return login.path("accessToken").asString();
    }

    static void assertAnswer(HttpResponse<String> response, int status, String text) {
        assertThat(response.statusCode() + " " + response.body())
                .startsWith(status + " ")
                .contains(text);
    }
}

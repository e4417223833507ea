package io.registry.server.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/** The calls of people and applications at one server. It plays the proxy in front of {@link #CONSOLE}. */
record SignIns(TestServer server) {

    static final String CONSOLE = "https://registry.example.test/tools/";

    /** A browser that has come back from the provider. */
    record Return(String path, String cookie) {}

    CompletableFuture<Response> start(String method, String path, String... headers) {
        return server.http().anonymous().headers(headers).start(method, path);
    }

    Response send(String method, String path, String... headers) {
        return start(method, path, headers).join();
    }

    Response as(String token, String method, String path) {
        return send(method, path, "Authorization", "Bearer " + token, "Accept", "application/json");
    }

    Response list(String token) {
        return as(token, "GET", "/v1/ns/instance/list?serviceName=orders");
    }

    Response login(String user, String password) {
        return server.http().anonymous().post("/v3/auth/user/login", "username", user, "password", password);
    }

    JsonNode byDirectory(String user) {
        return json(login(user, TestDirectory.password(user)));
    }

    Return visitProvider() {
        Response begun = send("GET", "/v1/auth/oidc/login", "X-Forwarded-Host", "other.example.test");
        String back = Http.at(begun.header("Location")).get("").header("Location");
        assertThat(back).startsWith(CONSOLE + "v1/auth/oidc/callback?");
        return new Return(back.substring(CONSOLE.length() - 1), cookie(begun));
    }

    Response callback(Return browser) {
        return send("GET", browser.path(), "Cookie", "other=1; " + browser.cookie(), "Sec-Fetch-Site", "cross-site");
    }

    Response collect(Response callback) {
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

    Response registerByEureka(String token) {
        String instance = """
                {"instance":{"app":"TILL","hostName":"127.0.0.9","ipAddr":"127.0.0.9","port":{"$":80,"@enabled":"true"}}}""";
        return server.http().bearer(token).json(instance).post("/eureka/apps/TILL");
    }

    static String cookie(Response response) {
        return response.header("Set-Cookie").replaceFirst(";.*", "");
    }

    static JsonNode json(Response response) {
        return response.expect(200).json();
    }

    static String token(JsonNode login) {
        return login.path("accessToken").asString();
    }

    static void assertAnswer(Response response, int status, String text) {
        assertThat(response.statusCode() + " " + response.body())
                .startsWith(status + " ")
                .contains(text);
    }
}

package io.registry.server.boot;

import io.registry.server.auth.Logins;
import io.registry.server.boot.AccessTable.Caller;
import io.registry.server.boot.AccessTable.Grant;
import io.registry.server.boot.AccessTable.Mode;
import io.registry.server.boot.AccessTable.Services;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;

/** A server in this process, with a user for every kind of right that the tables tell apart. */
final class AccessServer implements AutoCloseable {

    private static final Set<String> EVERY_VERB = Set.of("register", "discover", "operate");

    private final ConfigurableApplicationContext context;
    private final Http http;
    private final List<Caller> callers = new ArrayList<>();

    private AccessServer(ConfigurableApplicationContext context) {
        this.context = context;
        this.http = Http.at(
                "http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port") + "/nacos");
    }

    /** Starts a server. */
    static AccessServer start(Path data, Mode mode) {
        AccessServer server = new AccessServer(RegistryServer.start(
                "--server.port=0",
                "--registry.data-dir=" + data,
                mode.setting(),
                TestServer.CHEAP_HASHES,
                "--registry.access.token-keys=" + SignedToken.KEY,
                "--registry.access.admin-password=" + Administrator.PASSWORD));
        server.addCallers();
        return server;
    }

    /** Returns one of each kind. */
    List<Caller> callers() {
        return callers;
    }

    List<Route> routes() {
        return context.getBean(Routes.class).all();
    }

    int grpcPort() {
        return context.getBean(RegistryNode.class).sdkPort();
    }

    @Override
    public void close() {
        context.close();
    }

    private void addCallers() {
        String admin = http.login("nacos", Administrator.PASSWORD);
        unknown("nobody", null, Logins.NO_LOGIN);
        unknown("garbage", "garbage", "token invalid!");
        unknown("expired", SignedToken.expired("nacos"), "token expired!");
        unknown("wrong signature", SignedToken.spoilt(admin), "Invalid signature");
        unknown("foreign key", SignedToken.byAnotherKey("nacos"), "Invalid signature");
        unknown("no algorithm", SignedToken.unsigned("nacos"), "unsupported signature algorithm");
        user(admin, "stranger", "", null);
        // Each verb by itself, over everything: a user with one verb may not do what requires another.
        for (String verb : EVERY_VERB) {
            user(admin, verb, verb, new Grant(new Services("*", "*", "*"), Set.of(verb)));
        }
        // The letters that other servers have, over one namespace.
        user(admin, "reader", "r", new Grant(new Services("public", "*", "*"), Set.of("discover")));
        user(admin, "writer", "w", new Grant(new Services("public", "*", "*"), Set.of("register", "operate")));
        // Every verb, over more and more.
        Map<String, Services> scopes = new LinkedHashMap<>();
        scopes.put("ofService", new Services("dev", "G1", "svc"));
        scopes.put("ofName", new Services("dev", "*", "svc"));
        scopes.put("ofGroup", new Services("dev", "G1", "*"));
        scopes.put("ofNamespace", new Services("dev", "*", "*"));
        scopes.put("ofAll", new Services("*", "*", "*"));
        scopes.forEach((name, services) -> user(admin, name, "rw", new Grant(services, EVERY_VERB)));
        callers.add(new Caller("administrator", admin, null, null, true));
    }

    private void unknown(String name, @Nullable String token, String refusal) {
        callers.add(new Caller(name, token, refusal, null, false));
    }

    private void user(String admin, String name, String action, @Nullable Grant grant) {
        http.bearer(admin)
                .post("/v3/auth/user?username=" + name + "&password=" + name + "-1")
                .ok();
        http.bearer(admin)
                .post("/v3/auth/role?username=" + name + "&role=" + name + "s")
                .ok();
        if (grant != null) {
            http.bearer(admin)
                    .post("/v3/auth/permission?role=" + name + "s&action=" + action + "&resource="
                            + grant.services().resource())
                    .ok();
        }
        callers.add(new Caller(name, http.login(name, name + "-1"), null, grant, false));
    }

    /**
     * Sends a request.
     *
     * @param form the parameters in the body; empty for no body
     */
    CompletableFuture<Response> send(String method, String pathAndQuery, String form, @Nullable String token) {
        Http caller = token == null ? http : http.bearer(token);
        return (form.isEmpty() ? caller : caller.body(Http.FORM, form)).start(method, pathAndQuery);
    }
}

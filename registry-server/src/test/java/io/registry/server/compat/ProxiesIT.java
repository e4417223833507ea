package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.sun.net.httpserver.HttpServer;
import io.registry.server.cli.Shell;
import io.registry.server.compat.driver.Host;
import io.registry.server.console.Chromium;
import io.registry.server.console.Tab;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.ReverseProxy;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * The console, nacos-client and the commands behind nginx and HAProxy, with the configurations of {@code docs/proxies.md} and with
 * the plain ones that people have. The browser uses a host name, because it sends more headers to a loopback address.
 */
@Tag("routing")
class ProxiesIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String GROUP = "DEFAULT_GROUP";
    private static final String ENTRY = "/v3/admin/cs/config";
    private static final String EAST = "127.0.0.9";
    private static final String WEST = "127.0.8.9";
    private static final String CLIENT_IN_WEST = "127.0.8.1";
    private static final Map<String, String> IN_WEST = Map.of(
            "JDK_JAVA_OPTIONS",
            "-Dcom.alibaba.nacos.client.local.ip=" + CLIENT_IN_WEST
                    + " -Dnacos.remote.client.grpc.server.check.timeout=15000");
    private static final String[] LOGIN = {"username=nacos", "password=" + Administrator.PASSWORD};

    @AutoClose
    private static Chromium chromium;

    @AutoClose
    private static TestServer server;

    private static Http http;

    private final int port = Ports.free();
    private final String name = Unique.name("proxied");
    private final String key = "?groupName=" + GROUP + "&dataId=" + name;
    private final List<ReverseProxy> proxies = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        chromium = Chromium.launch();
        server = TestServer.start("--registry.access.mode=required", "--registry.access.trusted-proxies=127.0.0.1");
        http = server.http();
        http.put("/v3/admin/ns/zone?name=east&networks=127.0.0.0/24").ok();
        http.put("/v3/admin/ns/zone?name=west&networks=127.0.8.0/24").ok();
    }

    @AfterEach
    void stopProxies() {
        proxies.forEach(ReverseProxy::close);
    }

    @Test
    void theManualsNginxCarriesClientsAndCommands() throws IOException {
        proxies.add(ReverseProxy.nginx(directory, port, manual("nginx")));

        assertClientsKeepTheirAddress();
        assertCommandsWork("/");
        http.to("http://127.0.0.1:" + port + "/nacos").delete(ENTRY + key).ok();
        http.get(ENTRY + key).expect(404);
    }

    @Test
    @Tag("long")
    void theManualsNginxCarriesTheConsole() throws IOException {
        proxies.add(ReverseProxy.nginx(directory, port, manual("nginx")));

        assertConsoleWorks("/");
    }

    @Test
    @Tag("long")
    void theManualsHaproxyCarriesEverything() throws IOException {
        proxies.add(ReverseProxy.haproxy(directory, port, manual("haproxy")));

        assertConsoleWorks("/");
        assertClientsKeepTheirAddress();
        assertCommandsWork("/");
    }

    /** In the place of the members is a server that closes each connection without an answer, except to probes. */
    @ParameterizedTest
    @ValueSource(strings = {"nginx", "haproxy"})
    void theManualsProxiesRepeatOnlyReads(String program) throws IOException {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer mute = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mute.createContext("/", call -> {
            if (call.getRequestURI().getPath().endsWith("/readiness")) {
                call.sendResponseHeaders(200, -1);
            } else {
                received.add(call.getRequestMethod());
            }
            call.close();
        });
        mute.start();
        try {
            String config = manual(program)
                    .replace(
                            String.valueOf(server.port()),
                            String.valueOf(mute.getAddress().getPort()));
            proxies.add(
                    program.equals("nginx")
                            ? ReverseProxy.nginx(directory, port, config)
                            : ReverseProxy.haproxy(directory, port, config));

            for (String method : List.of("PUT", "DELETE", "POST", "GET")) {
                Http.at("http://127.0.0.1:" + port)
                        .ownConnections()
                        .exchange(method, ENTRY)
                        .expect(502);
            }

            assertThat(received).startsWith("PUT", "DELETE", "POST", "GET", "GET");
        } finally {
            mute.stop(0);
        }
    }

    @Test
    void haproxysDefaultProbeFollowsTheReadiness() throws IOException {
        String config = manual("haproxy")
                .replace("GET /nacos/actuator/health/readiness", "/nacos/v1/console/health/readiness")
                .replace("mode http", "mode http\n stats uri /stats");
        proxies.add(ReverseProxy.haproxy(directory, port, config));

        Http proxy = Http.at("http://127.0.0.1:" + port);
        Await.until(
                "a probe has passed",
                PATIENCE,
                () -> proxy.get("/stats;csv").ok().contains("L7OK,200"));
        assertCommandsWork("/");
        http.anonymous().exchange("OPTIONS", "/actuator/health/readiness").expect(200);

        String status = "/v1/ns/operator/switches?entry=overriddenServerStatus&value=";
        http.put(status + "DOWN").ok();
        try {
            Await.until(
                    "a probe has failed",
                    PATIENCE,
                    () -> proxy.get("/stats;csv").ok().contains("L7STS,500"));
            http.anonymous().exchange("OPTIONS", "/actuator/health/readiness").expect(503);
        } finally {
            http.put(status + "null").ok();
        }
    }

    @Test
    @Tag("long")
    void aRestartOfNginxEmptiesNoList() throws IOException {
        proxies.add(ReverseProxy.nginx(directory, port, manual("nginx")));
        try (NacosClient provider = NacosClient.start(ClientVersion.V2_5, IN_WEST, "127.0.0.1:" + port, LOGIN);
                NacosClient consumer = NacosClient.start(ClientVersion.V2_5, IN_WEST, server.address(), LOGIN)) {
            provider.register(GROUP, name, Host.of(WEST, 80));
            consumer.subscribe(GROUP, name, "", name);
            String lost = publishers().path(0).path("clientId").asString();

            stopProxies();
            proxies.add(ReverseProxy.nginx(directory, port, manual("nginx")));

            Await.until(
                    "the grace has ended",
                    PATIENCE,
                    () -> !publishers().toString().contains(lost));
            assertThat(publishers()).hasSize(1);
            assertThat(consumer.lists(name)).isNotEmpty().noneMatch(List::isEmpty);
        }
    }

    private JsonNode publishers() {
        return http.get("/v3/admin/ns/client/service/publisher/list", "serviceName", name)
                .data();
    }

    /** The inner nginx takes away the header that turns buffering off. */
    @Test
    @Tag("long")
    void theConsoleWorksBehindTwoBareProxiesWithAPrefixAndALogin() throws IOException {
        Files.writeString(directory.resolve("users"), "gate:{PLAIN}keeper\n");
        nginx("""
                    location /tools/ { auth_basic tools; auth_basic_user_file users; proxy_pass http://127.0.0.1:%d/; }
                } server {
                    listen 127.0.0.1:%1$d;
                    location / { proxy_pass http://SERVER; }
                """.formatted(Ports.free()));

        try (Tab tab = logIn("/tools/", english().setHttpCredentials("gate", "keeper"))) {
            edit(tab);
            register(name + "-first", EAST);
            Pattern plainCall = Pattern.compile("/v3/admin/ns/catalog\\?");
            tab.page().waitForRequest(plainCall, () -> tab.go("services?search=" + name));
            tab.sees(name + "-first");
            register(name + "-second", EAST);
            tab.sees(name + "-second");

            stopProxies();
            tab.sees("The connection to the server is lost").sees(name + "-second");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /nacos  | /nacos/       | location / { proxy_pass http://SERVER; }
            /nacos/ | /nacos/       | location / { proxy_pass http://SERVER; proxy_set_header Host $host; }
            /       | /nacos/       | location / { proxy_pass http://SERVER; proxy_set_header X-Forwarded-Host $host; }
            /tools/ | /tools/nacos/ | location /tools/ { proxy_pass http://SERVER/; }
            /nacos/ | /nacos/nacos/ | location /nacos/ { proxy_pass http://SERVER/; }
            """)
    void aPlainNginxCarriesConsoleAndCommands(String typed, String console, String location) throws IOException {
        nginx(location);

        assertConsoleWorks(typed);
        assertCommandsWork(console);
    }

    @Test
    @Tag("long")
    void theConsoleWorksBehindAProxyThatAddsItsOwnToken() throws IOException {
        nginx("location / { proxy_pass http://SERVER; proxy_set_header Authorization 'Bearer of-the-proxy'; }");

        assertConsoleWorks("/");
    }

    @Test
    void aPageOfAnotherSiteChangesNothingEvenWithAToken() throws IOException {
        nginx("location /nacos/ { proxy_pass http://SERVER; } location / { return 200 'another site'; }");
        String write = url("/nacos") + ENTRY + key + "&content=foreign&accessToken="
                + http.login("nacos", Administrator.PASSWORD);

        try (BrowserContext profile = chromium.browser().newContext()) {
            Page page = profile.newPage();
            page.navigate("http://other.test:" + port + "/");
            String post = """
                    ([url, mode]) => fetch(url, {method: 'POST', mode, headers: {'Registry-Page-Host': location.host}})
                        .then(() => 'sent', () => 'refused')""";

            assertThat(page.evaluate(post, List.of(write, "cors"))).isEqualTo("refused");
            assertThat(page.evaluate(post, List.of(write, "no-cors"))).isEqualTo("sent");
            http.get(ENTRY + key).expect(404);

            page.navigate(url("/"));
            page.evaluate(post, List.of(write, "cors"));
            assertThat(stored()).isEqualTo("foreign");
        }
    }

    @Test
    void noOtherErrorIsShownAsAWrongPassword() throws IOException {
        nginx("""
                location / { proxy_pass http://SERVER; }
                location /nacos/v3/auth/ {
                    if ($http_fault = denial) { return 403; }
                    if ($http_fault = redirect) { return 302 /sign-in; }
                    if ($http_fault = outage) { return 503; }
                    if ($http_fault = page) { return 200 '<h1>Sign in</h1>'; }
                    default_type text/html;
                    proxy_pass http://SERVER;
                    proxy_set_header Registry-Page-Host '';
                }""");

        try (Tab tab = chromium.open(url("/"), english(), "")) {
            for (Map.Entry<String, String> fault : List.of(
                    Map.entry("denial", "A proxy answered with status 403"),
                    Map.entry("redirect", "Reload the page to log in"),
                    Map.entry("outage", "A proxy answered with status 503"),
                    Map.entry("page", "Reload the page to log in"),
                    Map.entry("dropped-header", "a proxy must pass on Host"))) {
                tab.page().setExtraHTTPHeaders(Map.of("Fault", fault.getKey()));
                tab.logIn("nacos", Administrator.PASSWORD).sees(fault.getValue());
            }
        }
    }

    @Test
    @Tag("long")
    void theConsoleFollowsTheContextPath() {
        for (String path : List.of("/", "/tools/registry")) {
            try (TestServer moved =
                    TestServer.prepare(Ports.free(), 256, "", "--server.servlet.context-path=" + path)) {
                moved.launch();
                String console = "console: http://" + moved.address() + path.replaceFirst("/$", "") + "/\n";
                Await.until(
                        "the log names the console",
                        PATIENCE.multipliedBy(3),
                        () -> moved.log().contains(console));
                try (Tab tab = chromium.open(moved, "en", "namespaces")) {
                    tab.seesRow("public", "public");
                }
            }
        }
    }

    private void assertConsoleWorks(String path) {
        try (Tab tab = logIn(path, english())) {
            edit(tab);
        }
    }

    private Tab logIn(String path, Browser.NewContextOptions options) {
        http.post(ENTRY + key, "content", "before").ok();
        return chromium.open(url(path), options, "edit" + key).logIn("nacos", Administrator.PASSWORD);
    }

    private void edit(Tab tab) {
        Page page = tab.sees("before").page();
        page.locator(".ace_text-input").focus();
        page.keyboard().press("Control+End");
        page.keyboard().insertText(" and after");
        tab.click("Save").confirm();
        page.locator(".entry-facts").waitFor();
        assertThat(stored()).isEqualTo("before and after");
    }

    /** The proxy is in the zone east. */
    private void assertClientsKeepTheirAddress() {
        register(name, EAST);
        register(name, WEST);
        http.put("/v3/admin/ns/traffic?nearby=true&minInstances=1", "serviceName", name)
                .ok();
        http.post(ENTRY + key, "content", "plain").ok();
        String proxy = "127.0.0.1:" + port;

        try (NacosClient client = NacosClient.start(ClientVersion.V2_5, IN_WEST, proxy, LOGIN)) {
            assertThat(client.queryAndFollow(GROUP, name, ""))
                    .extracting(Host::ip)
                    .containsExactly(WEST);
            assertThat(http.get("/v3/admin/ns/service/subscribers", "serviceName", name)
                            .ok())
                    .contains(CLIENT_IN_WEST);
        }
        try (DrivenProcess client = NacosClient.startConfig(ClientVersion.V2_5, IN_WEST, proxy, LOGIN)) {
            http.put(ENTRY + "/gray" + key + "&grayName=proxy&addresses=127.0.0.1&content=east")
                    .ok();
            assertThat(client.call("get", name, GROUP)).containsExactly("plain");
            client.call("listen", name, GROUP);

            http.put(ENTRY + "/gray" + key + "&grayName=client&content=west", "addresses", CLIENT_IN_WEST)
                    .ok();
            Await.until(
                    "the gray text arrives", PATIENCE, () -> client.events(name).contains(List.of("west")));
        }
    }

    private void assertCommandsWork(String path) {
        Shell shell = Shell.at("http://127.0.0.1:" + port + path).with("REGISTRY_CLI_PASSWORD", Administrator.PASSWORD);

        shell.ok("config put -n public SHOP/" + name + " --text", "by command");

        assertThat(shell.ok("config get -n public SHOP/" + name)).startsWith("by command");
    }

    private static void register(String service, String ip) {
        String lasting = "preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000";
        http.post("/v1/ns/instance?port=80", "serviceName", service, "ip", ip, "metadata", lasting)
                .ok();
    }

    private String stored() {
        return http.get(ENTRY + key).data().path("content").asString();
    }

    private String url(String path) {
        return "http://registry.test:" + port + path;
    }

    private static Browser.NewContextOptions english() {
        return new Browser.NewContextOptions().setLocale("en");
    }

    private void nginx(String locations) throws IOException {
        String config = "http { server { listen 127.0.0.1:%d; %s } }".formatted(port, locations);
        proxies.add(ReverseProxy.nginx(directory, port, config.replace("SERVER", server.address())));
    }

    private String manual(String language) throws IOException {
        return ReverseProxy.recipe(language, port, List.of(server, server, server));
    }
}

package io.registry.server.compat;

import io.registry.server.compat.driver.Host;
import io.registry.server.console.Chromium;
import io.registry.server.console.Tab;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the console shows while Nacos clients come and go. */
@ExtendWith(SharedServer.class)
@Tag("console")
@Tag("long")
class ConsoleClientsIT {
    private static final String GROUP = "DEFAULT_GROUP";

    /** The next heartbeat would register a removed instance again. */
    private static final Map<String, String> RARE_HEARTBEATS = Map.of(
            "preserved.heart.beat.interval",
            "60000",
            "preserved.heart.beat.timeout",
            "120000",
            "preserved.ip.delete.timeout",
            "120000");

    @Test
    void instancesAppearAndLeaveWithTheirCause(TestServer server) {
        String service = Unique.name("console");
        try (Chromium chromium = Chromium.launch();
                Tab tab = chromium.open(server, "en", "service?serviceName=" + service);
                NacosClient connected = NacosClient.start(ClientVersion.V3_2, server.address());
                NacosClient beating = NacosClient.start(ClientVersion.V1_4, server.address())) {
            tab.sees("does not exist");
            connected.register(GROUP, service, Host.of("127.0.0.11", 80));
            await(tab, "127.0.0.11", "Serving");
            connected.deregister(GROUP, service, Host.of("127.0.0.11", 80));
            await(tab, "127.0.0.11", "Deregistered");

            connected.register(GROUP, service, Host.of("127.0.0.12", 80));
            await(tab, "127.0.0.12", "Serving");
            connected.subscribe(GROUP, service, "", "listener");
            search(tab, "127.0.0.12").click("Consumers that still have").seesRow(service, "Nacos-Java-Client");
            tab.go("graph?serviceName=" + service).sees("to itself (1)").sees("No other application");
            tab.go("service?login=true&serviceName=" + service)
                    .logIn("nacos", Administrator.PASSWORD)
                    .seesRow("127.0.0.12", "Serving");
            connected.kill();
            await(tab, "127.0.0.12", "Connection closed");

            beating.register(GROUP, service, Host.of("127.0.0.13", 80).with(RARE_HEARTBEATS));
            tab.click("Remove").sees("registers again").confirm();
            await(tab, "127.0.0.13", "Removed by an operator");

            beating.register(
                    GROUP,
                    service,
                    Host.of("127.0.0.14", 80)
                            .with(Map.of(
                                    "preserved.heart.beat.interval",
                                    "500",
                                    "preserved.heart.beat.timeout",
                                    "2000",
                                    "preserved.ip.delete.timeout",
                                    "3000")));
            await(tab, "127.0.0.14", "Serving");
            beating.kill();
            await(tab, "127.0.0.14", "Heartbeat timed out");

            search(tab, "127.0.0.13").click("What happened").sees("Newest first");
            tab.seesRow("Remove instance", service).seesRow("Remove instance", "nacos");
        }
    }

    private static Tab search(Tab tab, String text) {
        tab.go("now").click("Search services").page().locator("dialog input").fill(text);
        return tab;
    }

    /** Prints the delay, which only a quiet machine makes meaningful. */
    private static void await(Tab tab, String ip, String text) {
        long start = System.nanoTime();
        tab.page()
                .waitForFunction(
                        "parts => [...document.querySelectorAll('tr')].some(row => parts.every(part => row.innerText.includes(part)))",
                        List.of(ip, text));
        System.out.printf("on screen after %d ms: %s%n", (System.nanoTime() - start) / 1_000_000, text);
    }
}

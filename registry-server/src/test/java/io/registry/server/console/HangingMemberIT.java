package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The screens that ask all members, while one of them is frozen. */
@Tag("console")
@Tag("long")
class HangingMemberIT extends BrowserSuite {

    @Test
    void historyAndConsumersNameTheMemberAndConfirmNothing() {
        TestCluster cluster = closedAfterAll(TestCluster.fork(2));
        TestServer frozen = cluster.nodes().get(1);
        AdminApi api = AdminApi.of(cluster.nodes().get(0));
        api.register("stock", "127.91.0.1", "");
        String incomplete = "No answer from " + frozen.address();

        try (Application near = Application.connect(api, "near-app", "127.91.0.2");
                Tab tab = chromium.open(api.server(), "en", "consumers?ip=127.91.0.9")) {
            near.subscribe("stock", "");
            tab.sees("No subscriber has");
            frozen.pause();
            try {
                tab.sees("The member " + frozen.address() + " does not answer");
                assertThat(tab.page().locator("main")).not().containsText("No subscriber");
                tab.go("consumers").seesRow("near-app", "stock").sees(incomplete);
                tab.go("history").seesRow("127.91.0.1", "Registered").sees(incomplete);
                assertThat(tab.page().locator(".live")).hasText("Live");
            } finally {
                frozen.resume();
            }
            assertThat(tab.page().locator("main")).not().containsText(incomplete);
        }
    }
}

package io.registry.server.console;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.registry.server.testkit.TestServer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Tests that share one Chromium and one tab, because a new profile is expensive. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BrowserSuite {
    Chromium chromium;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private @Nullable Tab shared;

    @BeforeAll
    final void launch() {
        chromium = closedAfterAll(Chromium.launch());
    }

    /** Closes a resource after the last test, before those that were opened earlier. */
    final <T extends AutoCloseable> T closedAfterAll(T resource) {
        opened.push(resource);
        return resource;
    }

    final Tab openSharedTab(TestServer server, String screen) {
        shared = closedAfterAll(chromium.open(server, "en", screen));
        return shared;
    }

    /** The undo or the open dialog of an earlier test must not disturb this one. */
    @BeforeEach
    final void dismissLeftovers() {
        if (shared != null) {
            shared.page().evaluate("document.querySelector('dialog')?.close()");
            shared.page().evaluate("document.querySelector('.toast > button:last-child')?.click()");
        }
    }

    @AfterAll
    final void closeAll() {
        assertAll(opened.stream().map(resource -> resource::close));
    }
}

package io.registry.server.console;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.registry.server.testkit.TestServer;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The machine's Chromium, headless. Without one, the calling tests are skipped. For one thread. */
public record Chromium(Playwright playwright, Browser browser) implements AutoCloseable {
    public static Chromium launch() {
        Optional<Path> program =
                Optional.ofNullable(System.getenv("CHROMIUM")).map(Path::of).or(() -> onPath("chromium"));
        if (program.isEmpty()) {
            System.out.println("Browser tests skipped: no chromium on the PATH, and CHROMIUM is not set.");
        }
        assumeTrue(program.isPresent(), "no Chromium");
        PlaywrightAssertions.setDefaultAssertionTimeout((double) AdminApi.WAIT.toMillis());
        Playwright playwright = Playwright.create(new Playwright.CreateOptions()
                .setEnv(Map.of(
                        "PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD",
                        "1",
                        "PLAYWRIGHT_NODEJS_PATH",
                        onPath("node").orElseThrow().toString())));
        List<String> offline = List.of(
                "--disable-gpu",
                "--disable-quic",
                "--no-proxy-server",
                "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.*");
        return new Chromium(
                playwright,
                playwright
                        .chromium()
                        .launch(new BrowserType.LaunchOptions()
                                .setExecutablePath(program.get())
                                .setArgs(offline)));
    }

    private static Optional<Path> onPath(String name) {
        return Stream.of(Objects.requireNonNull(System.getenv("PATH")).split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Opens the console in a fresh profile. */
    public Tab open(TestServer server, String locale, String screen) {
        return open("http://" + server.address() + "/", new Browser.NewContextOptions().setLocale(locale), screen);
    }

    /** The same at a URL. Names under {@code test} lead to 127.0.0.1, but the browser takes them for other machines. */
    public Tab open(String url, Browser.NewContextOptions options, String screen) {
        options.setColorScheme(ColorScheme.LIGHT).setViewportSize(1280, 800);
        return new Tab(browser.newContext(options).newPage(), url, screen);
    }

    @Override
    public void close() {
        playwright.close();
    }
}

package io.registry.server.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.registry.server.compat.NpmPackages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;

/** The console in a browser. Closing it fails after a script error, a policy violation or a request to another host. */
public final class Tab implements AutoCloseable {
    private static final String AXE = """
            async rules => (await axe.run({runOnly: rules, resultTypes: ['violations'], preload: false})).violations
                .flatMap(rule => rule.nodes.map(node => `${rule.id} ${node.target}: ${node.failureSummary}`))""";
    private static final List<String> WCAG = List.of("wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa");

    /** Finds what sticks out sideways, and words that are split between lines. Texts in a fixed font may break anywhere. */
    private static final String MISFITS = """
            () => {
              const found = [document.documentElement, ...document.querySelectorAll('dialog, .scroll')]
                  .filter(each => each.scrollWidth > each.clientWidth).map(each => `${each.localName} is too wide`);
              const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = new Range();
              for (let node; node = texts.nextNode(); ) {
                if (getComputedStyle(node.parentElement).fontFamily.includes('monospace')) continue;
                for (const word of node.data.matchAll(/[a-z]{2,20}/gi)) {
                  range.setStart(node, word.index);
                  range.setEnd(node, word.index + word[0].length);
                  if (new Set([...range.getClientRects()].map(box => box.top)).size > 1) found.push(`${word} is split`);
                }
              }
              return found;
            }""";

    private final Page page;
    private final String root;
    private final List<String> sites = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    Tab(Page page, String root, String screen) {
        this.page = page;
        this.root = root;
        sites.add(root);
        page.onPageError(errors::add);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") && !message.text().startsWith("Failed to load resource")) {
                errors.add(message.text());
            }
        });
        page.onRequest(request -> {
            if (sites.stream().noneMatch(request.url()::startsWith)) {
                errors.add("request to " + request.url());
            }
        });
        page.navigate(root + "#/" + screen);
    }

    public Page page() {
        return page;
    }

    /** Permits requests to another site. */
    Tab allowing(String site) {
        sites.add(site);
        return this;
    }

    /** Opens another tab of the same browser profile. */
    Tab another(String screen) {
        return new Tab(page.context().newPage(), root, screen);
    }

    /** Follows a link without reloading. */
    public Tab go(String screen) {
        page.evaluate(
                "hash => new Promise(done => { onhashchange = () => done(); if (location.hash === hash) done(); location.hash = hash; })",
                "#/" + screen);
        return this;
    }

    public Tab logIn(String user, String password) {
        page.locator("[name=username]").fill(user);
        page.locator("[name=password]").fill(password);
        page.keyboard().press("Enter");
        return this;
    }

    /** Clicks the link or button with this text, outside the menu. */
    public Tab click(String text) {
        page.locator(":is(header, main, dialog) :is(a, button)")
                .filter(new Locator.FilterOptions().setHasText(Pattern.compile(text)))
                .first()
                .click();
        return this;
    }

    /** Confirms the open dialog. */
    public Tab confirm() {
        page.locator("dialog .tools button").last().click();
        return this;
    }

    public Locator row(String text) {
        return page.locator("tbody tr:has-text('" + text + "')");
    }

    public Tab sees(String text) {
        assertThat(page.locator("body")).containsText(text);
        return this;
    }

    public Tab seesRow(String row, String text) {
        assertThat(row(row).first()).containsText(text);
        return this;
    }

    /** Checks accessibility, and again in Chinese, where it expects a text. */
    void checkInBothLanguages(String name, String chinese) throws IOException {
        checkAccessibility("en-" + name);
        page.getByText("中文").dispatchEvent("click");
        try {
            sees(chinese).checkAccessibility("zh-" + name);
        } finally {
            page.getByText("English").dispatchEvent("click");
        }
        sees("中文");
    }

    /** Takes these steps in Chinese, and returns to English. */
    Tab inChinese(Runnable steps) {
        page.getByText("中文").click();
        try {
            steps.run();
        } finally {
            page.getByText("English").click();
        }
        return sees("中文");
    }

    /** Checks both themes with axe-core. With {@code -Dtests.screenshots=DIRECTORY}, also saves pictures. */
    void checkAccessibility(String name) throws IOException {
        assertThat(page.locator("[aria-busy]")).hasCount(0);
        if ("undefined".equals(page.evaluate("typeof axe"))) {
            page.evaluate(Files.readString(
                            NpmPackages.install("axe-core", "4.14.1").resolve("node_modules/axe-core/axe.min.js"))
                    + ";0");
        }
        String pictures = System.getProperty("tests.screenshots");
        for (ColorScheme theme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
            page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(theme));
            // A theme changes only colours.
            List<String> rules = theme == ColorScheme.LIGHT ? WCAG : List.of("color-contrast", "link-in-text-block");
            ((List<?>) Objects.requireNonNull(page.evaluate(AXE, rules)))
                    .forEach(violation -> errors.add(name + " " + theme + " " + violation));
            if (pictures != null) {
                page.screenshot(new Page.ScreenshotOptions().setPath(Path.of(pictures, name + "-" + theme + ".png")));
            }
        }
    }

    /** Checks that the screen fits this width, and keeps the width. */
    void checkLayout(String name, int width) {
        page.setViewportSize(width, 800);
        ((List<?>) Objects.requireNonNull(page.evaluate(MISFITS))).forEach(misfit -> errors.add(name + " " + misfit));
    }

    @Override
    public void close() {
        page.close();
        if (page.context().pages().isEmpty()) {
            page.context().close();
        }
        Assertions.assertThat(errors).isEmpty();
    }
}

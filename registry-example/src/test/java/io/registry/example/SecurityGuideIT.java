package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.junit.Registry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide to access control from the installation that the manual recommends. */
@Tag("access")
class SecurityGuideIT {

    private static final Pattern SETTING = Pattern.compile("registry\\.access\\.[\\w-]+=\\w+");

    @Test
    void noStepLetsAnAnonymousCallerDrain(@TempDir Path directory) throws Exception {
        Path settings = directory.resolve("application.properties");
        set(settings, Page.read("docs/install.md").blocks("properties").get(0).content());
        String section =
                Page.read("docs/security.md").text().split("## Turning access control on|## API tokens", -1)[1];
        List<String> steps = List.of(section.split("(?m)^(?=\\d\\. )", -1));

        try (Registry server = Registry.started(
                "--spring.config.additional-location=" + settings.toUri(),
                "--registry.access.admin-password=PASSWORD")) {
            assertThat(anonymousDrain(server, directory)).contains("\"code\":10001");
            for (String step : steps.subList(1, steps.size())) {
                if (set(settings, step)) {
                    server.restart();
                }
                for (ShellExample example : ShellExample.in(new Page("docs/security.md", step))) {
                    ManualIT.follow(example, server.serverAddr(), directory);
                }
                assertThat(anonymousDrain(server, directory)).as(step).contains("\"code\":10001");
            }
            assertThat(curl(server, "'http://127.0.0.1:8848/nacos/v1/ns/instance/list?serviceName=cart'", directory))
                    .contains("\"status\":403");
        }
    }

    /** Adds the settings of access that a text names, and returns whether it has any. The last line of a name counts. */
    private static boolean set(Path file, String text) throws IOException {
        List<String> named =
                SETTING.matcher(text).results().map(MatchResult::group).toList();
        Files.write(file, named, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return !named.isEmpty();
    }

    private static String anonymousDrain(Registry server, Path directory) throws IOException, InterruptedException {
        return curl(server, "-X PUT http://127.0.0.1:8848/nacos/v3/admin/ns/drain -d ip=127.0.0.7", directory);
    }

    private static String curl(Registry server, String arguments, Path directory)
            throws IOException, InterruptedException {
        return ManualIT.run(
                new ShellExample("test", "$ curl " + arguments, "").commandFor(server.serverAddr()), directory);
    }
}

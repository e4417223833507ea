package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Guide;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.containers.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A team's git repository, with the user, the tokens and the workflow of {@code docs/command-line.md}. */
final class TeamPipeline {

    private static final Guide GUIDE = Guide.section("command-line.md", "## Review and apply in a pipeline");
    private static final JsonNode WORKFLOW = JsonMapper.shared().valueToTree(new Yaml().load(GUIDE.block("jobs:")));

    /** Of the workflow, for both teams. */
    static final String NAMESPACE = WORKFLOW.at("/env/REGISTRY_CLI_NAMESPACE").asString();

    private final String group;
    private final String members;
    private final Path repository;
    private final Map<String, String> machine = new HashMap<>();

    /** By the workflow's expression. */
    private final Map<String, String> tokens = new HashMap<>();

    private final StringBuilder log = new StringBuilder();

    /** Sets up what the guide asks for, with the team's group in place of {@code SHOP}. */
    TeamPipeline(String group, String members, Shell administrator, Path directory) throws IOException {
        this.group = group;
        this.members = members;
        this.repository = Files.createDirectories(directory.resolve("repository"));
        installCommand(directory);

        Path password = Files.writeString(directory.resolve("password"), "the-password-of-" + user());
        administrator.ok("user create " + user() + " --password-file", password);
        administrator.ok("role assign", user(), user());
        String resource = NAMESPACE + ":SHOP:config/*";
        assertThat(GUIDE.text()).contains("`" + resource + "`");
        administrator.ok("permission grant", user(), "rw", forTeam(resource));
        for (String name : List.of("review", "merge")) {
            String command = forTeam(GUIDE.line("registry token create " + name));
            tokens.put(
                    "${{ secrets." + name.toUpperCase(Locale.ROOT) + "_TOKEN }}",
                    administrator.ok(command.substring("registry ".length())).strip());
        }

        Files.createDirectories(repository.resolve("entries").resolve(group));
        Files.writeString(repository.resolve("entries/.owned"), forTeam(GUIDE.block("!SHOP/")));
        git("init -q");
    }

    private void installCommand(Path directory) throws IOException {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        String words = TestServer.script(256).stream().collect(Collectors.joining("' '", "'", "'"));
        Path script = Files.writeString(bin.resolve("registry"), "#!/bin/sh\nexec " + words + " \"$@\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        machine.put("PATH", bin + ":" + System.getenv("PATH"));
        machine.put("HOME", directory.toString());
        machine.put("XDG_CONFIG_HOME", directory.toString());
    }

    private String user() {
        return group.toLowerCase(Locale.ROOT) + "-ci";
    }

    private String forTeam(String text) {
        return text.replace("SHOP", group).replace("shop-ci", user());
    }

    private void git(String arguments) {
        new Terminal(List.of(), repository, machine)
                .run("git -c user.name=team -c user.email=team@example.com " + arguments);
    }

    /** Commits texts, given in turn as data id and text. An empty text removes its file. */
    void commit(String subject, String... files) throws IOException {
        for (int i = 0; i < files.length; i += 2) {
            Path file = repository.resolve("entries").resolve(group).resolve(files[i]);
            if (files[i + 1].isEmpty()) {
                Files.delete(file);
            } else {
                Files.writeString(file, files[i + 1]);
            }
        }
        git("add -A");
        git("commit -q --allow-empty -m '" + subject + "'");
    }

    void revert() {
        git("revert --no-edit HEAD");
    }

    /** Runs a job of the workflow, which must end with a status, and returns its log. */
    String job(String name, int status) {
        return job(name, members, status);
    }

    /** The same against another address. */
    String job(String name, String server, int status) {
        return run(step(name).path("run").asString(), step(name), server, status);
    }

    /** Runs a line with the variables of the merge. */
    String type(String line, int status) {
        return run(line, step("merge"), members, status);
    }

    private static JsonNode step(String job) {
        return WORKFLOW.path("jobs").path(job).path("steps").findParent("run");
    }

    private String run(String line, JsonNode step, String server, int status) {
        Map<String, String> variables = new HashMap<>(machine);
        for (JsonNode level : List.of(WORKFLOW, step)) {
            level.path("env")
                    .forEachEntry((name, value) ->
                            variables.put(name, tokens.getOrDefault(value.asString(), value.asString())));
        }
        variables.put(ServerOptions.SERVER, server);
        Terminal.Result result = new Terminal(List.of(), repository, variables).attempt("exec 2>&1; " + line);
        System.out.println(group + "$ " + line + "\n" + result.output());
        log.append(result.output()).append('\n');
        assertThat(result.status()).as("%s%n%s", line, result.output()).isEqualTo(status);
        assertThat(result.output()).doesNotContain(tokens.values());
        return result.output();
    }

    /** Returns all that its commands have printed. */
    String log() {
        return log.toString();
    }
}

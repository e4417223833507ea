package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** How a newcomer finds a command, and where its options may stand. */
@Tag("node")
@ExtendWith(SharedServer.class)
class HelpTest {

    private final TestServer server;
    private final Shell shell;

    HelpTest(TestServer server) {
        this.server = server;
        this.shell = Shell.at(server.address());
    }

    @Test
    void theHelpOpensWithExamplesAndGroupsTheCommands() {
        String help = shell.ok("--help");

        assertThat(help)
                .startsWith("Examples:")
                .containsSubsequence("\nControl traffic:", "\n  drain ", "\nBack up and recover:", "\n  restore ")
                .isEqualTo(shell.ok("help"))
                .isEqualTo(shell.ok("help --help"))
                .isEqualTo(shell.ok("--server.port=1 -h"));
        assertThat(help.lines()).allMatch(line -> line.length() <= 100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"help config get", "config help get", "--help config get", "config get -h"})
    void helpExplainsACommand(String line) {
        assertThat(shell.ok(line)).startsWith("usage: registry config get ").doesNotContain("--server");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "config put a --text=b --version",
                "config put a --text=b -V",
                "--version config put a --text=b",
                "config put a --text=b -h 127.0.0.1",
                "-h config put a --text=b",
                "--server.port=1 config put a --text=b --version"
            })
    void aCommandThatDidNotRunDoesNotSucceed(String line) {
        assertThat(shell.run(line).is(2).err()).containsAnyOf("unknown option", "nothing was done");
        shell.run("config get a").is(1);
    }

    @Test
    void everyCommandHasAnExampleThatItAccepts() {
        Deque<CommandLine> commands =
                new ArrayDeque<>(Commands.parser(List.of()).getSubcommands().values());
        for (CommandLine command = commands.poll(); command != null; command = commands.poll()) {
            commands.addAll(command.getSubcommands().values());
            String name = command.getCommandSpec().qualifiedName();
            String[] examples = command.getCommandSpec().usageMessage().footer();
            if (command.getSubcommands().isEmpty()) {
                assertThat(examples).as(name).isNotEmpty();
                assertThat(shell.ok(name.replaceFirst("registry", "help"))).contains("\nExamples:\n  " + examples[0]);
            }
            for (String example : examples) {
                List<String> words = Pattern.compile("\"[^\"]*\"|\\S+")
                        .matcher(example)
                        .results()
                        .skip(1)
                        .map(MatchResult::group)
                        .toList();
                List<CommandLine> named = Commands.parser(words)
                        .parseArgs(words.toArray(String[]::new))
                        .asCommandLineList();
                assertThat(named.get(named.size() - 1).<Object>getCommand())
                        .as(example)
                        .hasSameClassAs(command.getCommand());
                assertThat(example).startsWith("registry ").hasSizeLessThan(99);
            }
        }
    }

    @Test
    void theGeneralHelpAndTheCompletionHaveTheOptionsOfTheConnection() {
        assertThat(shell.ok("help")).contains("--server=ADDRESS", "--context=NAME", "REGISTRY_CLI_TOKEN");
        assertThat(shell.ok("completion")).contains("'--ca-file' '--context'", "logout");
    }

    @ParameterizedTest
    @CsvSource({
        "stauts, status",
        "-n dev servces, services",
        "help bakup, backup",
        "instance --help, instances",
        "config aply folder, apply"
    })
    void aMisspelledCommandGetsASuggestion(String line, String meant) {
        assertThat(Commands.isMeant(line.split(" ", -1))).isTrue();
        assertThat(shell.run(line).is(2).err()).contains("Did you mean \"" + meant + "\"?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-n services", "-n", "--token hush", "--password hush status"})
    void aValueIsNeitherTakenForTheCommandNorShown(String line) {
        assertThat(shell.run(line).is(2).err()).contains("no such command").doesNotContain("hush");
    }

    @Test
    void optionsMayStandBeforeTheCommand() {
        shell.ok("-g status --server " + server.address() + " config put help --text=found");

        Shell elsewhere = Shell.at(server.address());
        assertThat(elsewhere.ok("-n " + shell.namespace() + " config --group=status get help"))
                .isEqualTo("found");
        assertThat(shell.ok("--json config list")).isEqualTo(shell.ok("config list --json"));
        assertThat(shell.run("-n dev members").is(2).err()).contains("-n: unknown option");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--debug", "--registry.data-dir backup", "--debug --registry.data-dir backup", "-Dserver.port=1"
            })
    void settingsAreLeftToTheServer(String line) {
        assertThat(Commands.isMeant(line.split(" ", -1))).isFalse();
    }
}

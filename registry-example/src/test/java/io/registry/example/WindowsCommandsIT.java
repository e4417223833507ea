package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands on a Windows whose code page is GBK. */
@Tag("windows")
@Tag("long")
class WindowsCommandsIT extends OnWindows {

    private static final String LOGIN = "set /p REGISTRY_CLI_PASSWORD=<" + UNPACKED + "\\data\\admin-password";

    @BeforeAll
    static void startServer() throws IOException {
        serve(REGISTRY);
    }

    @Test
    void theScriptPassesOnTheOutputAndTheExitCode() throws IOException {
        assertThat(registry("--version")).isEqualTo("registry-server " + VERSION);
        try (Child command = windows.start(REGISTRY + "services --unknown")) {
            assertThat(command.awaitEnd()).as(command.output()).isEqualTo(2);
        }
    }

    /** Each of these agents would end the JVM, as one does whose port the server has. */
    @Test
    void aCommandIgnoresTheAgentsOfTheServerAndKeepsOtherOptions() throws IOException {
        String output = windows.run(
                "set JAVA_TOOL_OPTIONS=-Dcom.sun.management.jmxremote.port=8848 -Dfirst=\"a & b!\"",
                "set JDK_JAVA_OPTIONS=\"-javaagent:C:\\no such\\agent.jar\" \"-Dsecond=c d\"",
                "set \"_JAVA_OPTIONS=-Dthird=e|f -agentpath:C:\\none.dll\"",
                "set JAVA_OPTS=-agentlib:none -XshowSettings:properties \"-Dfourth=g h\"",
                REGISTRY + "--version");

        assertThat(output)
                .contains("first = a & b!", "second = c d", "third = e|f", "fourth = g h")
                .contains("registry-server " + VERSION);
    }

    @Test
    void aCommandGetsAVariableWithoutAgentsAsItIs() throws IOException {
        String output = windows.run(
                "set JAVA_TOOL_OPTIONS=-Downer=\"O'Brien & sons\"",
                "set JAVA_OPTS=-XshowSettings:properties",
                REGISTRY + "--version");

        assertThat(output).contains("owner = O'Brien & sons");
    }

    @Test
    void aCommandKeepsAnApostropheBesideAnOptionOfTheServer() throws IOException {
        String output = windows.run(
                "set JAVA_TOOL_OPTIONS=-Xlog:gc:file=gc.log -Downer=\"O'Brien & sons\"",
                "set JDK_JAVA_OPTIONS='-javaagent:C:\\no such\\agent.jar' -Dfirst='a b'",
                "set JAVA_OPTS=-agentlib:none -XshowSettings:properties -Dsecond=\"c'd e\"",
                REGISTRY + "--version");

        assertThat(output)
                .contains("owner = O'Brien & sons", "first = a b", "second = c'd e")
                .contains("registry-server " + VERSION);
    }

    @Test
    void aConsoleTakesAndShowsChineseText() throws IOException {
        registry("config put G/typed --text \"超时时间: 3\"");

        assertThat(textOf("G", "typed")).isEqualTo("超时时间: 3");
        try (Child console = windows.startInConsole(LOGIN, REGISTRY + "config get G/typed")) {
            assertThat(console.awaitEnd()).as(console.output()).isZero();
            assertThat(console.output()).contains("超时时间");
        }
    }

    @Test
    void aLoginIsRemembered() throws IOException {
        String home = "set XDG_CONFIG_HOME=%USERPROFILE%";
        windows.run(home, LOGIN, REGISTRY + "login");

        assertThat(windows.run(home, REGISTRY + "user list")).contains("nacos");
        windows.run(home, REGISTRY + "logout");
    }

    @Test
    void filesAndPipesKeepTheirBytes() throws IOException {
        Files.writeString(windows.file("原 文.txt"), "超时\r\nnot in GBK: 😀\nend");

        registry("config put G/exact \"原 文.txt\"");
        registry("config get G/exact > copy.txt");

        assertThat(windows.file("copy.txt")).hasSameBinaryContentAs(windows.file("原 文.txt"));
        assertThat(registry("config get G/exact")).contains("超时", "😀");
    }

    @Test
    void anEntryIsEditedInTheProgramOfTheVariable() throws IOException {
        publish("G", "edited.yaml", "timeout: 3");
        windows.writeBatch("my editor.cmd", "echo timeout: %1 >\"%~2\"");

        windows.run(
                LOGIN,
                "set JAVA_OPTS=\"-Djava.io.tmpdir=%USERPROFILE%\"",
                "set EDITOR=\"%USERPROFILE%\\my editor.cmd\" 9",
                REGISTRY + "config edit G/edited.yaml");

        assertThat(textOf("G", "edited.yaml")).startsWith("timeout: 9");
    }

    @Test
    void aFreshPullWithNamesThatWindowsRefusesChangesNothing() throws IOException {
        List<String> names = List.of("com.example.Stock::.condition-router", "con", "aux.txt", "dot.", "dot");
        names.forEach(name -> publish("dubbo", name, "name: " + name));

        registry("config pull --group=dubbo rules");

        assertThat(windows.file("rules/com.example.Stock%3A%3A.condition-router"))
                .isNotEmptyFile();
        assertThat(registry("config apply --group=dubbo --prune --yes rules"))
                .contains("0 created, 0 updated, 0 deleted, 5 unchanged");
    }

    @Test
    void aPruneSparesAnEntryWhoseNameDiffersOnlyInCase() throws IOException {
        publish("twins", "Orders", "upper");
        publish("twins", "orders", "lower");
        try (Child pull = windows.start(LOGIN, REGISTRY + "config pull --group=twins twins")) {
            assertThat(pull.awaitEnd()).as(pull.output()).isEqualTo(2);
        }

        assertThat(registry("config apply --group=twins --prune --yes twins")).contains("0 updated, 0 deleted");

        assertThat(List.of(textOf("twins", "Orders"), textOf("twins", "orders")))
                .containsExactly("upper", "lower");
    }

    @Test
    void aBackupGoesToTheDirectoryOfTheCaller() throws IOException {
        registry("backup \"备 份.backup\"");

        assertThat(windows.file("备 份.backup")).isNotEmptyFile();
        assertThat(registry("verify-backup \"备 份.backup\"")).contains("whole");
    }

    private static String registry(String arguments) throws IOException {
        return windows.run(LOGIN, REGISTRY + arguments);
    }
}

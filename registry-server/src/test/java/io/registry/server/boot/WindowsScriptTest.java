package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WindowsScriptTest {

    private static final Path SCRIPTS = Path.of("src/main/scripts");

    /** The shell's script skips its options if the condition holds, so that is the opposite of cmd's. */
    private static final Pattern OF_SHELL =
            Pattern.compile("(?:-(ge|lt) (\\d+) ] \\|\\| )?options=\"(?:\\$options )?(-[^\"]+)\"");

    private static final Pattern OF_CMD =
            Pattern.compile("(?:(lss|geq) (\\d+) )?set \"OPTIONS=(?:%OPTIONS% )?(-[^\"]+)\"");

    @Test
    void bothScriptsGiveEachVersionOfJavaTheSameOptions() throws IOException {
        List<String> ofShell = options("registry", OF_SHELL, "ge");
        List<String> ofCmd = options("registry.cmd", OF_CMD, "lss");

        assertThat(ofShell).contains("-XX:+ExitOnOutOfMemoryError", "from 25: -XX:+UseCompactObjectHeaders");
        // The last ones are for commands, to which the shell's script adds them elsewhere.
        assertThat(ofCmd).endsWith("-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=5", "-Xlog:all=warning:stderr");
        assertThat(ofCmd.subList(0, ofCmd.size() - 2)).isEqualTo(ofShell);
    }

    @Test
    void bothScriptsSendWhatTheJvmOfACommandPrintsToStandardError() throws IOException {
        String before = "-Xlog:all=warning:stderr";
        String after = "-Xlog:all=off:stdout -XX:+DisplayVMOutputToStderr";

        assertThat(Files.readString(SCRIPTS.resolve("registry")))
                .contains(before, after, "$JAVA_OPTS $to_stderr", "--show-version");
        assertThat(Files.readString(SCRIPTS.resolve("registry.cmd")))
                .contains(before, after, "%JAVA_OPTS% %TO_STDERR%", "--show-version");
    }

    @ParameterizedTest
    @ValueSource(strings = {"OpenJDK 64-Bit Server VM", "Java HotSpot(TM) 64-Bit Server VM", "OpenJDK Server VM"})
    void theScriptLooksForTheServerVmWhereEachVendorNamesIt(String banner) throws IOException {
        char word = (char) ('a' + List.of(banner.split(" ", -1)).indexOf("Server"));

        assertThat(Files.readString(SCRIPTS.resolve("registry.cmd")))
                .contains("\"tokens=1-4\" %%a", "if \"%%" + word + "\"==\"Server\" set ");
    }

    private static List<String> options(String script, Pattern assignment, String below) throws IOException {
        Matcher found = assignment.matcher(Files.readString(SCRIPTS.resolve(script)));
        return found.results()
                .map(each -> each.group(1) == null
                        ? each.group(3)
                        : (each.group(1).equals(below) ? "below " : "from ") + each.group(2) + ": " + each.group(3))
                .toList();
    }
}

package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A Chinese Windows 10 with a JDK, imitated by Wine. Its user has a space and Chinese letters in the name. It has a
 * network of its own with only loopback, so programs can take their default ports, and the test's JVM cannot reach them.
 */
final class Wine implements AutoCloseable {

    private static final String USER = "张 三";
    private static final Charset CODE_PAGE = Charset.forName("GBK");
    private static final Path PROGRAMS = Path.of("/usr/lib/wine");
    private static final Path TOOLS = Repository.root().resolve("target/tools/windows");
    private static final Path JDK = TOOLS.resolve("conda/Library/lib/jvm");

    /** Holds the network until its input is closed, which also happens if the test's JVM is killed. */
    private static final String BOOT = """
            trap 'wineserver -k; wineserver -w' EXIT
            trap exit HUP INT TERM
            ip link set lo up && wineserver -p && wine64 wineboot -i && wine64 winecfg -v win10 && echo booted && cat
            """;

    private final Path prefix;
    private final Child system;
    private final List<Child> shells = new ArrayList<>();

    private Wine(Path prefix) {
        this.prefix = prefix;
        this.system = start(prefix, List.of("unshare", "--net"), List.of("sh", "-c", BOOT));
    }

    /** Installs the system in an empty directory. Skips the test where that is not possible. */
    static Wine boot(Path directory) throws IOException {
        assumeTrue(
                Files.exists(PROGRAMS.resolve("wine64")) && Files.exists(JDK),
                "needs Wine and the JDK that \".ci/run windows\" installs");
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root, to make a network namespace");
        assumeTrue(System.getProperty("native.encoding").equals("UTF-8"), "needs a locale with UTF-8");
        Wine wine = new Wine(directory);
        wine.system.awaitOutput("booted");
        Files.createSymbolicLink(directory.resolve("drive_c/Program Files (x86)/jdk"), JDK);
        return wine;
    }

    /** Returns a file in the user's home, which is {@code %USERPROFILE%} and the directory in which all commands start. */
    Path file(String name) {
        return prefix.resolve("drive_c/users").resolve(USER).resolve(name);
    }

    /** Writes a batch file, as Notepad saves it in the system's code page. */
    void writeBatch(String name, String... lines) throws IOException {
        Files.createDirectories(file(name).getParent());
        Files.writeString(file(name), "@echo off\r\n" + String.join("\r\n", lines) + "\r\n", CODE_PAGE);
    }

    /** Starts lines of cmd, whose output goes to a pipe. */
    Child start(String... lines) throws IOException {
        return startShell(cmd(lines));
    }

    /** Starts lines of cmd in a console. The output is what that shows, with a terminal's control sequences. */
    Child startInConsole(String... lines) throws IOException {
        return startShell(
                List.of("script", "-qec", "stty cols 200 rows 50; " + String.join(" ", cmd(lines)), "/dev/null"));
    }

    /** Runs lines of cmd, of which the last must succeed, and returns their output. */
    String run(String... lines) throws IOException {
        return succeed(start(lines));
    }

    /** The same for a program of Linux, in the network and the home of this system. */
    String runOnLinux(List<String> command) {
        return succeed(startOnLinux(command));
    }

    /** Ends all JVMs of this system, without their shutdown hooks, and waits for the lines that started them. */
    void killJava() throws IOException {
        try (Child kill = start("taskkill /f /im java.exe")) {
            assertThat(kill.awaitEnd())
                    .as("killed, or none runs: %s", kill.output())
                    .isIn(0, 128);
        }
        shells.forEach(Child::awaitEnd);
    }

    @Override
    public void close() throws IOException {
        system.endInput();
        system.awaitEnd();
    }

    private static String succeed(Child child) {
        try (child) {
            assertThat(child.awaitEnd()).as(child.output()).isZero();
            return child.output();
        }
    }

    private List<String> cmd(String... lines) throws IOException {
        String name = "typed-" + shells.size() + ".cmd";
        // Unlike that of Windows, the "for /f" of Wine needs a temporary directory without a space in its path.
        writeBatch(name, "set TMP=C:\\windows\\temp", String.join("\r\n", lines));
        return List.of("wine64", "cmd", "/c", name);
    }

    private Child startShell(List<String> command) {
        Child shell = startOnLinux(command);
        shells.add(shell);
        return shell;
    }

    private Child startOnLinux(List<String> command) {
        return start(file(""), List.of("nsenter", "--net", "--target=" + system.pid()), command);
    }

    private Child start(Path directory, List<String> network, List<String> command) {
        List<String> words = new ArrayList<>(network);
        words.addAll(List.of(
                // Debian's Wine reserves no addresses, so a process cannot start if its random heap covers 0x7ffe0000.
                "setarch",
                "--addr-no-randomize",
                "env",
                "-i",
                "PATH=/usr/bin:/usr/sbin:" + PROGRAMS,
                "HOME=" + prefix,
                "USER=" + USER,
                "LOCPATH=" + TOOLS.resolve("locale"),
                "LC_ALL=zh_CN.UTF-8",
                "WINEPREFIX=" + prefix,
                "WINEPATH=C:\\Program Files (x86)\\jdk\\bin",
                "WINEDEBUG=-all",
                // Wine would offer to download .NET and a browser, and write menus for the desktop.
                "WINEDLLOVERRIDES=mscoree,mshtml=;winemenubuilder.exe=d"));
        words.addAll(command);
        return Child.start(directory, words);
    }
}

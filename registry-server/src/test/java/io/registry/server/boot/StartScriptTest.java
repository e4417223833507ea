package io.registry.server.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.registry.server.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code bin/registry} decides, with a stand-in for the JVM. {@link ReleaseArchiveIT} runs the real one. */
@Tag("delivery")
@Tag("slow")
class StartScriptTest {

    /** In place of a server, it prints its directory, its arguments and its settings, and runs until its input ends. */
    private static final String JAVA = """
            picked=$JAVA_TOOL_OPTIONS$JDK_JAVA_OPTIONS$_JAVA_OPTIONS
            [ -z "$picked" ] || echo "Picked up $picked" >&2
            case "$*" in
                -version) echo >>"${0%/bin/java}/asked"
                    printf 'openjdk version "%s"\\n%s\\n' "${JVM_VERSION-17.0.15}" "$JVM_NAME" >&2 ;;
                *jarmode=tools*) : >registry-server.jar ;;
                *ArchiveClassesAtExit*)
                    { env; echo "priority $(nice)"; } >>"${0%/bin/java}/training"
                    [ -z "$TRAINING_FAILS" ] || { echo "$TRAINING_FAILS"; exit 1; }
                    [ -z "$TRAINING_HANGS" ] || { echo $$ >"$TRAINING_HANGS"; exec /bin/sleep 300; }
                    : >../making/classes.aot ;;
                *DumpLoadedClassList*)
                    echo "priority $(nice)" >>"${0%/bin/java}/commands"
                    [ -z "$TRAINING_FAILS" ] || { echo "$TRAINING_FAILS"; exit 1; } ;;
                *Xshare:dump*) : >../making/classes.aot ;;
                *AOTMode=create*) echo "$*" >>"${0%/bin/java}/created"; : >../making/classes.aot ;;
                *) pwd -P; echo "$*"; env | grep ^REGISTRY_; exec cat ;;
            esac
            """;

    private static final String FROM_ARCHIVE = "-XX:SharedArchiveFile=";

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final String REHEARSAL = "--registry.rehearsal=true";

    private final Map<String, String> variables = new HashMap<>();
    private final List<Process> started = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path installed;
    private Path bin;
    private Path caller;
    private Path script;

    private record Run(int status, List<String> out, List<String> err) {

        Path directory() {
            return Path.of(out.get(0));
        }

        String arguments() {
            return out.get(1);
        }

        List<String> settings() {
            return out.subList(2, out.size());
        }
    }

    @BeforeEach
    void install() throws IOException {
        directory = directory.toRealPath();
        installed = directory.resolve("with blank");
        bin = Files.createDirectories(installed.resolve("bin"));
        caller = Files.createDirectory(directory.resolve("caller"));
        script = Files.copy(Path.of("src/main/scripts/registry"), bin.resolve("registry"));
        variables.put("JAVA_HOME", directory.resolve("jdk").toString());
        variables.put("HOME", caller.toString());
        Files.writeString(installed.resolve("registry-server.jar"), "a jar");
        provide("java", JAVA);
    }

    /** Also shows, for each test, that nothing of the script outlives its server. */
    @AfterEach
    void endServers() {
        started.forEach(Process::destroyForcibly);
        awaitEndOfScript();
    }

    private void awaitEndOfScript() {
        Await.until(
                "no process of the script is left",
                WAIT_MAX,
                () -> ProcessHandle.allProcesses()
                        .noneMatch(each -> each.info().commandLine().orElse("").contains(script.toString())));
    }

    @Test
    void twoFirstStartsServeAtOnceAndOneMakesTheArchiveAtTheLowestPriority() throws Exception {
        shortenSeconds();
        serve("first");
        serve("second");

        Await.until(
                "the archive is made",
                WAIT_MAX,
                () -> Stream.of(bin.toFile().listFiles()).anyMatch(each -> new File(each, "classes.aot").exists()));
        assertThat(directory.resolve("first.out")).content().doesNotContain(FROM_ARCHIVE);
        String lowest = new String(
                        new ProcessBuilder("nice", "-n", "19", "nice")
                                .start()
                                .getInputStream()
                                .readAllBytes(),
                        UTF_8)
                .strip();
        assertThat(Files.readAllLines(directory.resolve("jdk/training")))
                .filteredOn(line -> line.startsWith("priority"))
                .containsExactly("priority " + lowest);
        assertThat(run().arguments()).contains(FROM_ARCHIVE);
    }

    @Test
    void aServerThatEndsTakesTheTrainingAndItsFilesAlong() throws Exception {
        shortenSeconds();
        Path pid = directory.resolve("pid");
        variables.put("TRAINING_HANGS", pid.toString());
        Process server = serve("server");
        Await.until("the training runs", WAIT_MAX, () -> pid.toFile().length() > 0);
        ProcessHandle training =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();

        server.destroyForcibly();

        Await.until("only the script is left", WAIT_MAX, () -> bin.toFile().list().length == 1);
        assertThat(training.isAlive()).isFalse();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aServerThatHasEndedIsNotTakenForIdleBeforeItsParentReapsIt() throws Exception {
        shortenSeconds();
        Path out = directory.resolve("server.out");
        ProcessBuilder parent =
                new ProcessBuilder("sh", "-c", "sh \"$0\" </dev/null & exec /bin/sleep 300", script.toString());
        parent.environment().putAll(variables);
        started.add(parent.redirectOutput(out.toFile()).start());
        Await.until("the server has run", WAIT_MAX, () -> out.toFile().length() > 0);

        awaitEndOfScript();

        assertThat(bin.toFile().list()).containsExactly("registry");
    }

    @Test
    void aBusyServerIsLeftAloneAndAJarThatIsReplacedMeanwhileIsNotArchived() throws Exception {
        Path load = Files.createFile(directory.resolve("load"));
        Path samples = directory.resolve("samples");
        shortenSeconds();
        // The server's CPU time, which grows by a second with each look as long as the load lasts.
        provide("awk", "[ ! -e '%s' ] || echo >>'%2$s'; wc -l <'%2$s'".formatted(load, samples));
        serve("server");

        Await.until(
                "the script has looked often", WAIT_MAX, () -> samples.toFile().length() > 15);
        assertThat(bin.toFile().list()).containsExactly("registry");
        Files.writeString(installed.resolve("registry-server.jar"), "the next version");
        Files.delete(load);

        Path log = bin.resolve("class-archive.log");
        Await.until(
                "only the log is added",
                WAIT_MAX,
                () -> Files.exists(log) && bin.toFile().list().length == 2);
        assertThat(log).content().contains("was replaced");
    }

    @Test
    void aRehearsalMakesBothClassArchivesBeforeItRuns() throws Exception {
        Run first = run(REHEARSAL);
        Run second = run(REHEARSAL);

        assertThat(first.err()).singleElement().asString().contains("making a class archive in " + bin);
        assertThat(first.arguments()).contains(FROM_ARCHIVE + cache(bin));
        assertThat(second.err()).isEmpty();
        assertThat(second.arguments()).isEqualTo(first.arguments());
        assertThat(run("status").arguments()).contains(FROM_ARCHIVE + bin + "/commands-");
        assertThat(bin.toFile().list()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void anAgentReachesOnlyTheServerAndKeepsItsClassArchive(String variable) throws Exception {
        variables.put(variable, "-javaagent:first.jar");
        Run first = run(REHEARSAL);
        variables.put(variable, "-javaagent:second.jar");
        Run second = run(REHEARSAL);

        assertThat(second.err()).containsExactly("Picked up -javaagent:second.jar");
        assertThat(second.arguments()).contains(FROM_ARCHIVE).isEqualTo(first.arguments());
        assertThat(Files.readAllLines(directory.resolve("jdk/training")))
                .filteredOn(line -> line.contains("-javaagent"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "JAVA_OPTS"})
    void aCommandKeepsAllOptionsButThoseThatWatchTheServer(String variable) {
        List<String> watching = List.of(
                "-javaagent:exporter.jar=9404:rules.yaml",
                "-agentlib:jdwp=transport=dt_socket,server=y,address=5005",
                "-agentpath:/opt/profiler.so",
                "-Xrunjdwp:transport=dt_socket,server=y,address=5005",
                "-Dcom.sun.management.jmxremote.port=9010",
                "-XX:StartFlightRecording=filename=server.jfr",
                "-Xlog:gc:gc.log",
                "-Xloggc:gc.log",
                "-XX:+PrintGCDetails",
                "-verbose:gc");
        String others =
                " -Djavax.net.ssl.trustStore=\"/my files/ca\" -Dx=$(false)\\d&| -Xbootclasspath/a:/my-javaagent:/b";
        String all = String.join(" ", watching) + others;
        variables.put(variable, all);

        Run command = run("status");
        Run server = run(REHEARSAL);

        assertThat(command.arguments() + command.err())
                .contains("-Dignored" + String.join(" -Dignored", watching) + others);
        assertThat(server.arguments() + server.err()).contains(all);
    }

    @Test
    void anUnpackedJarIsNotCopied() throws Exception {
        Files.createFile(Files.createDirectory(installed.resolve("lib")).resolve("registry-distro-1.jar"));

        assertThat(run(REHEARSAL).arguments())
                .contains(FROM_ARCHIVE)
                .endsWith(bin + "/../registry-server.jar " + REHEARSAL);
        assertThat(cache(bin).resolve("app")).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "17.0.15, OpenJDK 64-Bit Server VM, true, true, false",
        "21.0.4, OpenJDK 64-Bit Server VM, true, false, false",
        "25.0.1, OpenJDK 64-Bit Server VM, true, false, true",
        "25.0.1, OpenJDK Server VM, true, false, false",
        "17.0.15, OpenJDK Client VM, false, false, false"
    })
    void aJvmGetsOnlyOptionsThatItHas(
            String version, String name, boolean inlining, boolean refinement, boolean compact) throws Exception {
        variables.put("JVM_VERSION", version);
        variables.put("JVM_NAME", name);

        String arguments = run(REHEARSAL).arguments();

        assertThat(arguments.contains("-XX:FreqInlineSize=")).isEqualTo(inlining);
        assertThat(arguments.contains("-XX:G1ConcRefinementGreenZone=")).isEqualTo(refinement);
        assertThat(arguments.contains("-XX:+UseCompactObjectHeaders")).isEqualTo(compact);
    }

    @Test
    void neitherArchiveOfJava25GetsMachineCode() throws Exception {
        variables.put("JVM_VERSION", "25.0.3");

        run(REHEARSAL);

        assertThat(Files.readAllLines(directory.resolve("jdk/created")))
                .hasSize(2)
                .allMatch(options -> options.contains("-XX:-AOTAdapterCaching -XX:-AOTStubCaching"));
    }

    @Test
    void theHeapOfNacosCountsOnlyBesideAVariableOfItsServerAndOursWins() throws Exception {
        variables.putAll(Map.of("JVM_XMS", "1g", "JVM_XMX", "2g", "JVM_XMN", "512m"));
        variables.put("NACOS_CONSOLE_PORT", "tcp://10.0.0.9:8080");
        assertThat(run(REHEARSAL).arguments()).doesNotContain("-Xm");
        assertThat(directory.resolve("jdk/training")).content().doesNotContain("NACOS_");

        variables.put("NACOS_AUTH_ENABLE", "true");
        assertThat(run(REHEARSAL).arguments()).contains("-Xms1g -Xmx2g -Xmn512m ");

        variables.put("JVM_XMX", "2 GB");
        assertThat(run(REHEARSAL).err())
                .containsExactly("registry: JVM_XMX: 2 GB (expected: a size such as 512m or 2g)");

        variables.put("JAVA_OPTS", "-Xmx300m");
        assertThat(run(REHEARSAL).arguments()).containsOnlyOnce("-Xm");
    }

    @Test
    void aFailedTrainingIsReportedAndTheServerStartsWithout() throws Exception {
        variables.put("TRAINING_FAILS", "no space left");

        Run run = run(REHEARSAL);

        Path log = bin.resolve("class-archive.log");
        assertThat(run.err()).hasSize(2).endsWith("registry: making the class archive failed, see " + log);
        assertThat(log).hasContent("no space left");
        assertThat(run.arguments()).doesNotContain(FROM_ARCHIVE);
    }

    @Test
    void aTrainingThatWasBrokenOffIsRepeatedOnceItIsOld() throws Exception {
        run(REHEARSAL);
        Files.delete(cache(bin).resolve("classes.aot"));
        Path work = Files.createDirectory(cache(bin).resolve("making"));

        Run soon = run(REHEARSAL);
        FileTime anHourAgo = FileTime.from(Instant.now().minus(Duration.ofHours(1)));
        Files.setLastModifiedTime(cache(bin), anHourAgo);
        Run later = run(REHEARSAL);

        assertThat(soon.err()).singleElement().asString().contains("is unfinished");
        assertThat(soon.arguments()).doesNotContain(FROM_ARCHIVE);
        assertThat(later.arguments()).contains(FROM_ARCHIVE);
        assertThat(work).doesNotExist();
    }

    @Test
    void theTrainingDoesNotGetTheServersSettings() throws Exception {
        variables.put("REGISTRY_CLUSTER_MEMBERS", "127.0.0.1:1,127.0.0.1:2");

        Run run = run(REHEARSAL);

        assertThat(Files.readAllLines(directory.resolve("jdk/training")))
                .filteredOn(line -> line.startsWith("REGISTRY_"))
                .isEmpty();
        assertThat(run.settings()).containsExactly("REGISTRY_CLUSTER_MEMBERS=127.0.0.1:1,127.0.0.1:2");
    }

    @Test
    void classArchivesCanBeKeptElsewhere() throws Exception {
        variables.put("REGISTRY_CLASS_CACHE", "classes");

        Run run = run(REHEARSAL);

        assertThat(run.arguments()).contains(FROM_ARCHIVE + cache(caller.resolve("classes")));
        assertThat(run.settings()).isEmpty();
        assertThat(bin.toFile().list()).containsExactly("registry");
    }

    @Test
    void aPlaceThatCannotBeWrittenIsReportedAndTheServerStartsWithout() throws Exception {
        // Below a file, which stops root too.
        Path place = installed.resolve("registry-server.jar/classes");
        variables.put("REGISTRY_CLASS_CACHE", place.toString());

        Run run = run(REHEARSAL);

        assertThat(run.err()).singleElement().asString().contains("cannot write to " + place);
        assertThat(run.arguments()).doesNotContain(FROM_ARCHIVE);
    }

    @Test
    void onlyTheReleaseArchiveRunsInItsHome() throws Exception {
        assertThat(run(REHEARSAL).directory()).isEqualTo(caller);

        Files.createDirectory(installed.resolve("config"));
        assertThat(run("--server.port=0").directory()).isEqualTo(installed);

        variables.put("REGISTRY_HOME", directory.toString());
        Run elsewhere = run(REHEARSAL);
        assertThat(elsewhere.directory()).isEqualTo(directory);
        assertThat(elsewhere.settings()).isEmpty();
    }

    @Test
    void aScriptBesideItsJarHasNoHomeWhateverIsAboveIt() throws Exception {
        Files.move(installed.resolve("registry-server.jar"), bin.resolve("registry-server.jar"));
        Files.createDirectory(installed.resolve("config"));

        assertThat(run(REHEARSAL).directory()).isEqualTo(caller);
    }

    @Test
    void linksToTheScriptLeadToTheInstallation() throws Exception {
        Files.createDirectory(installed.resolve("config"));
        Path relative = Files.createSymbolicLink(directory.resolve("link"), directory.relativize(script));
        script = Files.createSymbolicLink(caller.resolve("registry"), relative);

        Run run = run(REHEARSAL);

        assertThat(run.directory()).isEqualTo(installed);
        assertThat(run.arguments()).contains(FROM_ARCHIVE + cache(bin));
    }

    @Test
    void aLinkToBinLeadsToTheInstallation() throws Exception {
        Files.createDirectory(installed.resolve("config"));
        script = Files.createSymbolicLink(directory.resolve("bin"), bin).resolve("registry");

        assertThat(run(REHEARSAL).directory()).isEqualTo(installed);
    }

    @Test
    void aRelativeJavaHomeStartsInTheCallersDirectory() throws Exception {
        Files.createDirectory(installed.resolve("config"));
        variables.put("JAVA_HOME", "jdk");
        Files.move(directory.resolve("jdk"), caller.resolve("jdk"));

        assertThat(run(REHEARSAL).arguments()).contains(FROM_ARCHIVE);
    }

    @Test
    void aHomeThatDoesNotExistFailsTheStart() throws Exception {
        Files.createDirectory(installed.resolve("config"));
        variables.put("REGISTRY_HOME", "nowhere");

        Run run = run(REHEARSAL);

        assertThat(run.status()).isOne();
        assertThat(run.err()).singleElement().asString().contains("REGISTRY_HOME: nowhere (expected: ");
        assertThat(run.out()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--help", "-?", "--version", "status", "backup", "help", "-n dev services", "--json status"})
    void aCommandStaysInTheCallersDirectory(String command) throws Exception {
        Files.createDirectory(installed.resolve("config"));

        Run run = run(command.split(" ", -1));

        assertThat(run.directory()).isEqualTo(caller);
        assertThat(run.arguments()).endsWith(" " + command);
        assertThat(run.err()).isEmpty();
    }

    @Test
    void ofTwoFirstCommandsOneMakesTheArchiveWhichFitsOnlyThatJarAndJvm() throws Exception {
        Path release = Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=17.0.15");
        List<Process> first = List.of(start("first", "status"), start("second", "status"));
        for (Process each : first) {
            each.getOutputStream().close();
            each.waitFor();
        }
        awaitEndOfScript();
        Files.delete(directory.resolve("jdk/asked"));

        assertThat(run("status").arguments()).contains(FROM_ARCHIVE + bin + "/commands-");
        assertThat(directory.resolve("jdk/asked")).doesNotExist();
        assertThat(Files.readAllLines(directory.resolve("jdk/commands"))).hasSize(1);
        assertThat(List.of("first.err", "second.err"))
                .allSatisfy(name -> assertThat(directory.resolve(name)).isEmptyFile());

        Files.writeString(release, "JAVA_VERSION=17.0.16");
        assertThat(run("status").arguments()).doesNotContain(FROM_ARCHIVE);
        awaitEndOfScript();
        Files.writeString(installed.resolve("registry-server.jar"), "b jar");
        assertThat(run("status").arguments()).doesNotContain(FROM_ARCHIVE);
    }

    @Test
    void aCommandKeepsAPrivateArchiveIfTheInstallationIsNotItsOwn() throws Exception {
        giveAway(bin);
        try {
            run("status");
            awaitEndOfScript();

            Path caches = caller.resolve(".cache/registry");
            assertThat(run("status").arguments()).contains(FROM_ARCHIVE + caches + "/commands-");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(caches)))
                    .isEqualTo("rwx------");
            assertThat(bin.toFile().list()).containsExactly("registry");
            if (isRoot()) {
                giveAway(caches.toFile().listFiles()[0].toPath());
                assertThat(run("status").arguments()).doesNotContain(FROM_ARCHIVE);
            }
        } finally {
            bin.toFile().setWritable(true);
        }
    }

    @Test
    void aFailedTrainingOfCommandsPrintsNothingAndIsNotRepeatedAtOnce() throws Exception {
        variables.put("TRAINING_FAILS", "no space left");

        for (int i = 0; i < 2; i++) {
            Run run = run("status");
            awaitEndOfScript();
            assertThat(run.arguments()).doesNotContain(FROM_ARCHIVE);
            assertThat(directory.resolve("run.err")).isEmptyFile();
        }

        assertThat(Files.readAllLines(directory.resolve("jdk/commands"))).hasSize(1);
        assertThat(bin.resolve("class-archive.log")).hasContent("no space left");
    }

    @Test
    void theTrainingOfCommandsSucceeds() {
        assertThatCode(() -> CommandTraining.run(directory)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({"status, true", "backup -, false", "--json verify-backup file, false", "restore file, false"})
    void onlyACommandForABackupGetsTheOptimizingCompiler(String command, boolean brief) {
        assertThat(run(command.split(" ", -1)).arguments().contains("-XX:TieredStopAtLevel=1"))
                .isEqualTo(brief);
    }

    @Test
    void openJ9GetsNeitherOptionsForTheLogNorAnArchive() {
        variables.put("JVM_NAME", "Eclipse OpenJ9 VM 17.0.15.0");

        assertThat(run("status").arguments()).doesNotContain("-Xlog");
        awaitEndOfScript();
        assertThat(bin.toFile().list()).containsExactly("registry");
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    private static void giveAway(Path path) throws IOException {
        if (isRoot()) {
            Files.setAttribute(path, "unix:uid", 65_534);
        } else {
            path.toFile().setWritable(false);
        }
    }

    private void provide(String program, String text) throws IOException {
        Path file = Files.createDirectories(directory.resolve("jdk/bin")).resolve(program);
        Files.writeString(file, "#!/bin/sh\n" + text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private void shortenSeconds() throws IOException {
        provide("sleep", "exec /bin/sleep 0.05");
        variables.put("PATH", directory.resolve("jdk/bin") + ":" + System.getenv("PATH"));
    }

    private Process serve(String name) throws IOException {
        Process server = start(name);
        Await.until(
                name + " serves",
                WAIT_MAX,
                () -> directory.resolve(name + ".out").toFile().length() > 0);
        return server;
    }

    private Run run(String... arguments) {
        try {
            Process process = start("run", arguments);
            process.getOutputStream().close();
            return new Run(
                    process.onExit().join().exitValue(),
                    Files.readAllLines(directory.resolve("run.out")),
                    Files.readAllLines(directory.resolve("run.err")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process start(String name, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", script.toString()));
        command.addAll(List.of(arguments));
        Path out = directory.resolve(name + ".out");
        Path err = directory.resolve(name + ".err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(caller.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().keySet().removeIf(key -> key.matches("REGISTRY_.*|XDG_.*|.*JAVA.*_OPTIONS"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        started.add(process);
        return process;
    }

    private static Path cache(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> file.getFileName().toString().startsWith("cache-"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}

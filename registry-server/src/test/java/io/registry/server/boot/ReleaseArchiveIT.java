package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The release archive, unpacked outside the checkout. */
@Tag("delivery")
class ReleaseArchiveIT {

    private static final String NAME = "registry-" + VersionTest.VERSION;
    private static final Path ARCHIVE = Path.of("target", NAME + ".tar.gz").toAbsolutePath();

    /** The build has made a class archive there, for the same jar; another would take as long as several starts. */
    private static final Path BUILT_CLASSES = Path.of("target", "bin").toAbsolutePath();

    /** The path of a relative link, without its anchor. */
    private static final Pattern RELATIVE_LINK = Pattern.compile("\\]\\(([^):#]+)[)#]");

    @TempDir
    private static Path directory;

    @BeforeAll
    static void unpack() throws Exception {
        run("tar", "-xzf", ARCHIVE.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {".tar.gz", ".zip"})
    void archiveMatchesItsChecksum(String suffix) throws Exception {
        Path archive = ARCHIVE.resolveSibling(NAME + suffix);
        byte[] sum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(archive));

        assertThat(Files.readString(Path.of(archive + ".sha256")))
                .isEqualTo(HexFormat.of().formatHex(sum) + "  " + NAME + suffix + "\n");
    }

    @Test
    void theZipHasTheScriptForWindowsInPlaceOfTheUnitOfSystemd() throws Exception {
        String script = NAME + "/bin/registry.cmd";
        List<String> expected = run("tar", "-tzf", ARCHIVE.toString())
                .lines()
                .filter(entry -> !entry.endsWith("/"))
                .map(entry -> entry.endsWith("/systemd/registry.service") ? script : entry)
                .toList();

        try (ZipFile zip = new ZipFile(ARCHIVE.resolveSibling(NAME + ".zip").toFile())) {
            assertThat(zip.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
                    .containsExactlyInAnyOrderElementsOf(expected);
            // With other line ends, cmd can miss a label. It reads the file in the code page of the console.
            assertThat(zip.getInputStream(zip.getEntry(script)))
                    .asString(StandardCharsets.UTF_8)
                    .startsWith("@echo off\r\n")
                    .doesNotContainPattern("[^\r]\n|\\P{ASCII}");
        }
    }

    @Test
    void archiveHasOneDirectoryWithAllParts() throws Exception {
        assertThat(run("tar", "-tzf", ARCHIVE.toString()).lines())
                .filteredOn(entry -> !entry.endsWith("/") && !entry.startsWith(NAME + "/docs/"))
                .containsExactlyInAnyOrderElementsOf(Stream.of(
                                "bin/registry",
                                "registry-server.jar",
                                "config/application.properties",
                                "systemd/registry.service",
                                "monitoring/alerts.yml",
                                "monitoring/dashboard.json",
                                "README.md",
                                "README.zh.md",
                                "CHANGELOG.md",
                                "LICENSE",
                                "THIRD-PARTY-NOTICES.txt")
                        .map(file -> NAME + "/" + file)
                        .toList());
    }

    /** Only the lines with a link that leaves the archive may differ. */
    @Test
    void archiveHasTheWholeManual() throws IOException {
        Path docs = Path.of("..", "docs");
        try (Stream<Path> files = Files.walk(docs)) {
            assertThat(files.filter(Files::isRegularFile))
                    .contains(docs.resolve("reference/settings.md"))
                    .allSatisfy(file -> {
                        Path shipped = unpacked("docs/" + docs.relativize(file));
                        if (file.toString().endsWith(".md")) {
                            assertThat(Files.readAllLines(shipped))
                                    .hasSameSizeAs(Files.readAllLines(file))
                                    .containsSubsequence(Files.readAllLines(file).stream()
                                            .filter(line ->
                                                    deadLinks(shipped, line).isEmpty())
                                            .toList());
                        } else {
                            assertThat(shipped).hasSameBinaryContentAs(file);
                        }
                    });
        }
    }

    @Test
    void theManualHasNoDeadLink() throws IOException {
        assertNoDeadLink(unpacked(""));
        // The reader can still find the file, by its path or its address.
        assertThat(unpacked("docs/kubernetes.md"))
                .content(StandardCharsets.UTF_8)
                .contains("docker/chart/values.yaml");
    }

    /** The build runs the script with these arguments if it is given the repository's address. */
    @Test
    void linksThatLeaveTheArchiveCanBePointedAtTheTaggedSource(@TempDir Path copy) throws Exception {
        run("tar", "-xzf", ARCHIVE.toString(), "-C", copy.toString(), "--strip-components=1", "--exclude=*.jar");
        run("cp", "-R", Path.of("..", "docs").toAbsolutePath().toString(), copy.toString());

        run(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--class-path=" + System.getProperty("java.class.path"),
                Path.of("src/release/java/io/registry/release/LinkToSource.java")
                        .toAbsolutePath()
                        .toString(),
                copy.toString(),
                Path.of("..").toAbsolutePath().toString(),
                "https://source.invalid/registry",
                "v9");

        assertThat(copy.resolve("docs/zh/install.md"))
                .content(StandardCharsets.UTF_8)
                .contains("](https://source.invalid/registry/blob/v9/docker/compose.yaml)", "](../install.md)");
        assertThat(copy.resolve("docs/kubernetes.md"))
                .content(StandardCharsets.UTF_8)
                .contains("](https://source.invalid/registry/tree/v9/docker/chart)");
        assertNoDeadLink(copy);
    }

    private static void assertNoDeadLink(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            assertThat(files.filter(file -> file.toString().endsWith(".md")))
                    .contains(root.resolve("README.md"), root.resolve("docs/guarantees.md"))
                    .allSatisfy(page ->
                            assertThat(deadLinks(page, Files.readString(page))).isEmpty());
        }
    }

    /** Returns the relative links in a text that lead from the page to no file. */
    private static List<String> deadLinks(Path page, String text) {
        return RELATIVE_LINK
                .matcher(text)
                .results()
                .map(link -> link.group(1))
                .filter(link -> !Files.exists(page.resolveSibling(link)))
                .toList();
    }

    @Test
    void theNoticesNameEveryLibraryAndQuoteTheirFiles() throws IOException {
        String notices = Files.readString(unpacked("THIRD-PARTY-NOTICES.txt"));

        try (ZipFile jar = new ZipFile(unpacked("registry-server.jar").toFile())) {
            List<String> libraries = jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.matches("BOOT-INF/lib/(?!registry-).+"))
                    .map(name -> name.substring("BOOT-INF/lib/".length()))
                    .toList();
            assertThat(libraries).isNotEmpty().isSubsetOf(notices.lines().toList());
        }
        assertThat(notices).contains("lit-html (console): LICENSE", "uplot (console): LICENSE", "Apache Tomcat");
        assertThat(notices).contains("ace-builds (console): LICENSE", "diff (console): LICENSE");
    }

    @Test
    void theNoticesHaveATextForLibrariesThatCarryNone() throws IOException {
        String notices = Files.readString(unpacked("THIRD-PARTY-NOTICES.txt"));

        String libraries = notices.substring(notices.indexOf("\n\n"), notices.indexOf("\n====="));
        assertThat(libraries.strip().split("\n\n", -1)).allMatch(library -> library.contains("\n    See "));
        assertThat(notices).contains("Harold Cooper", "The Prometheus Authors", "github.com/qos-ch/logback");
    }

    /** After an upgrade of Ratis, any further class here may need what {@code FinishJar} removes. */
    @Test
    void onlyTheTransportsOfRatisReferToWhatItsLibraryHasLost() throws IOException {
        Map<String, String> classes = new HashMap<>();
        try (ZipFile jar = new ZipFile(unpacked("registry-server.jar").toFile())) {
            for (ZipEntry library : jar.stream()
                    .filter(each -> each.getName().contains("/lib/ratis-"))
                    .toList()) {
                ZipInputStream in = new ZipInputStream(jar.getInputStream(library));
                for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                    if (entry.getName().endsWith(".class")) {
                        classes.put(entry.getName(), new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
                    }
                }
            }
        }
        Pattern bundled = Pattern.compile("org/apache/ratis/thirdparty/io/[a-z0-9/]+/[A-Z]\\w*");

        assertThat(classes.keySet())
                .filteredOn(name -> bundled.matcher(classes.get(name))
                        .results()
                        .anyMatch(used -> !classes.containsKey(used.group() + ".class")))
                .map(name -> name.replaceAll(".*/|[$.].*", ""))
                .filteredOn(name -> !name.endsWith("Grpc"))
                .containsOnly("NettyUtils", "TlsConf");
    }

    /** Otherwise root's umask could keep the server's user out of it. */
    @Test
    void everyDirectoryHasItsMode() throws Exception {
        assertThat(run("tar", "-tvzf", ARCHIVE.toString()).lines())
                .filteredOn(entry -> entry.startsWith("drwxr-xr-x"))
                .map(entry -> entry.substring(entry.indexOf(NAME) + NAME.length()))
                .containsExactlyInAnyOrder(
                        "/",
                        "/bin/",
                        "/config/",
                        "/docs/",
                        "/docs/internals/",
                        "/docs/reference/",
                        "/docs/zh/",
                        "/monitoring/",
                        "/systemd/");
    }

    /** The script tells jars apart by their last 2 MB. */
    @Test
    void theDirectoryOfTheJarIsShortEnoughForTheScript() throws IOException {
        try (ZipFile jar = new ZipFile(unpacked("registry-server.jar").toFile())) {
            assertThat(jar.stream()
                            .mapToInt(entry -> 100 + entry.getName().length())
                            .sum())
                    .isLessThan(2_000_000);
        }
    }

    @Test
    void versionOptionPrintsThePomVersion() throws Exception {
        assertThat(run(unpacked("bin/registry").toString(), "--version").lines())
                .contains("registry-server " + VersionTest.VERSION);
    }

    @Test
    void serverStartsFromAnyDirectoryEvenWithABrokenClassArchive() throws Exception {
        Files.writeString(
                unpacked("config/application.properties"), "logging.file.name=home.log\n", StandardOpenOption.APPEND);

        Path classes;
        try (TestServer server = serve(BUILT_CLASSES)) {
            classes = classArchiveOf(server);
            assertThat(classes).startsWith(BUILT_CLASSES);
            assertThat(unpacked("home.log")).isRegularFile();
            assertThat(server.log()).doesNotContain("[error]", "[warning]", "not used: REGISTRY_CLASS_CACHE");
            assertThat(threadsOf(server)).contains("registry-loop").noneMatch(name -> name.startsWith("registry-dns"));
            assertCommandLoadsNoClassFromALibrary(server);
        }

        Path caches = directory.resolve("caches");
        Path broken = caches.resolve(classes.getName(classes.getNameCount() - 2));
        Files.createDirectories(broken);
        Files.createSymbolicLink(broken.resolve("app"), classes.resolveSibling("app"));
        Files.write(broken.resolve("classes.aot"), new byte[100]);
        int dnsPort = Ports.free();
        try (TestServer server = serve(caches, "--registry.dns.port=" + dnsPort)) {
            assertThat(classArchiveOf(server)).isEqualTo(broken.resolve("classes.aot"));
            assertDigResolves(server, dnsPort);
        }
    }

    /** For one class that its archive lacks, the JVM opens all jars that stand before it. */
    private static void assertCommandLoadsNoClassFromALibrary(TestServer server)
            throws IOException, InterruptedException {
        run(
                "env",
                "REGISTRY_CLASS_CACHE=" + BUILT_CLASSES,
                "REGISTRY_CLI_SERVER=" + server.address(),
                "REGISTRY_CLI_PASSWORD=" + Administrator.PASSWORD,
                "JAVA_OPTS=-Xlog:class+load:file=loaded.log",
                unpacked("bin/registry").toString(),
                "config",
                "put",
                "g/a.yaml",
                "--text=a: 1");

        assertThat(Files.readAllLines(directory.resolve("loaded.log")))
                .anyMatch(line -> line.contains(" picocli."))
                .filteredOn(line -> line.contains("/lib/"))
                // The cache of Java 25 takes no class that was compiled for Java 5.
                .filteredOn(line -> Runtime.version().feature() < 25 || !line.contains("/lib/picocli-"))
                .isEmpty();
    }

    private static void assertDigResolves(TestServer server, int dnsPort) throws IOException, InterruptedException {
        Program dig = Program.assume("dig");
        String instance = "/v1/ns/instance?serviceName=orders&ip=127.0.0.7&port=8080&ephemeral=false";
        assertThat(run("curl", "-sS", "-X", "POST", server.url(instance).toString()))
                .isEqualTo("ok");
        String options = "-r @127.0.0.1 -p " + dnsPort + " +short +timeout=30 orders.registry.internal ";

        assertThat(dig.output((options + "A").split(" "))).isEqualTo("127.0.0.7");
        assertThat(dig.output((options + "SRV +tcp").split(" ")))
                .isEqualTo("0 1 8080 7f000007.addr.registry.internal.");
    }

    private static List<String> threadsOf(TestServer server) throws IOException, InterruptedException {
        // A thread may end between the listing and the reading.
        return run("sh", "-c", "cat /proc/" + server.pid() + "/task/*/comm 2>/dev/null; true")
                .lines()
                .toList();
    }

    private static TestServer serve(Path caches, String... options) {
        return TestServer.forkBy(
                List.of(
                        "env",
                        "REGISTRY_CLASS_CACHE=" + caches,
                        unpacked("bin/registry").toString()),
                options);
    }

    private static Path classArchiveOf(TestServer server) throws IOException {
        String command = Files.readString(Path.of("/proc/" + server.pid() + "/cmdline"));
        return Stream.of(command.split("\0", -1))
                .filter(argument -> argument.endsWith("/classes.aot"))
                .map(argument -> Path.of(argument.substring(argument.indexOf('=') + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no class archive: " + server.log()));
    }

    private static Path unpacked(String file) {
        return directory.resolve(NAME).resolve(file);
    }

    private static String run(String... command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}

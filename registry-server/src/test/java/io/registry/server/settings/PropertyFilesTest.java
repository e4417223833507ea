package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;

/** The files of settings, as editors and shells save them. */
class PropertyFilesTest {

    private static final String MARK = "\ufeff";

    @Configuration(proxyBeanMethods = false)
    static class Nothing {}

    static Stream<Arguments> files() {
        String properties = "server.port=9000\nregistry.cluster.name=shop\n";
        String yaml = "server:\n  port: 9000\nregistry:\n  cluster:\n    name: shop\n";
        Charset windows = StandardCharsets.UTF_16LE;
        return Stream.of(
                Arguments.of("properties", properties.getBytes(StandardCharsets.UTF_8)),
                Arguments.of("properties", (MARK + properties).getBytes(StandardCharsets.UTF_8)),
                Arguments.of("properties", (MARK + properties.stripTrailing()).getBytes(StandardCharsets.UTF_8)),
                Arguments.of("properties", (MARK + properties.replace("\n", "\r\n")).getBytes(windows)),
                Arguments.of("properties", properties.getBytes(windows)),
                Arguments.of("properties", properties.getBytes(StandardCharsets.UTF_16)),
                Arguments.of("yml", (MARK + yaml).getBytes(StandardCharsets.UTF_8)),
                Arguments.of("yaml", (MARK + yaml.replace("\n", "\r\n")).getBytes(windows)));
    }

    @ParameterizedTest
    @MethodSource("files")
    void theFirstSettingCountsHoweverTheFileIsSaved(String kind, byte[] content, @TempDir Path directory)
            throws IOException {
        Files.write(directory.resolve("application." + kind), content);

        RegistryProperties properties = read(directory.toUri());

        assertThat(properties.port()).isEqualTo(9000);
        assertThat(properties.cluster().name()).isEqualTo("shop");
    }

    @Test
    void aFileWithoutAMarkIsUtf8(@TempDir Path directory) throws IOException {
        write(directory, "word=b\u00fccher\n#---\nregistry.access.admin-password=${word}-\\u00e4\n", "UTF-8");

        Settings settings = settings(directory.toUri());

        assertThat(RegistryProperties.read(settings).access().adminPassword()).isEqualTo("b\u00fccher-\u00e4");
        assertThat(settings.warnings()).isEmpty();
    }

    @Test
    void commentsMayBeInGbk(@TempDir Path directory) throws IOException {
        write(directory, "# \u6ce8\u91ca\r\nregistry.cluster.name=b\\u00fccher\r\n", "GBK");

        assertThat(read(directory.toUri()).cluster().name()).isEqualTo("b\u00fccher");
    }

    /** The Raft log belongs to the name, and members that are not upgraded yet compare it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UTF-8      | b\u00fccher              | b\u00c3\u00bccher
            UTF-8      | ${word}-\\u00e4          | \u00c3\u00bc-\u00e4
            ISO-8859-1 | b\u00fccher              | b\u00fccher
            GBK        | \u6570\u636e             | \u00ca\u00fd\u00be\u00dd
            """)
    void aNameThatWasReadAsLatin1IsRefusedWithWhatToWrite(
            String charset, String value, String earlier, @TempDir Path directory) throws IOException {
        write(directory, "registry.cluster.name=" + value + "\nword=\u00fc", charset);

        write(directory, "registry.cluster.name=" + advice(directory.toUri()), "UTF-8");

        assertThat(read(directory.toUri()).cluster().name()).isEqualTo(earlier);
    }

    @ParameterizedTest
    @CsvSource({"properties, UTF-8, '\ufeff'", "properties, UTF-16LE, '\ufeff'", "yml, UTF-8, ''"})
    void aNameBeyondAsciiStaysWhereItWasAlwaysReadRightly(
            String kind, String charset, String mark, @TempDir Path directory) throws IOException {
        Files.writeString(
                directory.resolve("application." + kind),
                mark + "registry.cluster.name: \u8ba2\u5355",
                Charset.forName(charset));

        assertThat(read(directory.toUri()).cluster().name()).isEqualTo("\u8ba2\u5355");
    }

    @ParameterizedTest
    @CsvSource({
        "registry.cluster.secret, UTF-8, another encoding",
        "registry.cluster.second-secret, UTF-8, another encoding",
        "registry.cluster.secret, GBK, neither UTF-8 nor UTF-16",
        "registry.access.admin-password, GBK, neither UTF-8 nor UTF-16",
        "word, GBK, neither UTF-8 nor UTF-16"
    })
    void aSecretThatWasReadAsLatin1IsRefusedWithHowToWriteIt(
            String name, String charset, String cause, @TempDir Path directory) throws IOException {
        write(directory, name + "=hush-hush\u6570\u636e", charset);

        assertThatThrownBy(() -> read(directory.toUri()))
                .hasMessageContainingAll(cause, "line 1", "\\u00XX for each of its bytes")
                .hasMessageNotContaining("hush");
    }

    /** One such byte made 1.7.0 read the whole file as ISO-8859-1, unless it had a mark. */
    @ParameterizedTest
    @ValueSource(strings = {"#\u00ff\nword=hush\u00c3\u00bc", "\u00ef\u00bb\u00bf#\nword=hush\u00ff"})
    void aFileInTwoEncodingsIsRefused(String bytes, @TempDir Path directory) throws IOException {
        write(directory, bytes, "ISO-8859-1");

        assertThatThrownBy(() -> read(directory.toUri()))
                .hasMessageContaining("line 2: neither UTF-8 nor UTF-16")
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            properties | UTF-8  | '\u00a0\u00a0registry.access.mode=hush' | registry.access.mode: has the character U+00A0
            properties | UTF-16 | '\u00a0 \u00a0 registry.data-dir=hush'  | a name: has the character U+00A0
            properties | UTF-8  | '\u200bserver.port=hush'                | server.port: has the character U+200B
            properties | UTF-8  | registry.cluster.secret\uff1dhush       | registry.cluster.secret...: has the character U+FF1D
            properties | UTF-8  | hush\u5bc6\u7801                        | a name: has the character U+5BC6
            properties | GBK    | '\u3000registry.access.mode=hush'       | ...: has the character U+FFFD
            yaml       | UTF-8  | '\u00a0\u00a0mode: hush'                | a name: has the character U+00A0
            """)
    void aHiddenNameFailsTheStart(String kind, String charset, String line, String message, @TempDir Path directory)
            throws IOException {
        Files.writeString(directory.resolve("application." + kind), line, Charset.forName(charset));

        assertThatThrownBy(() -> read(directory.toUri()))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith(message)
                .hasMessageContaining("application." + kind)
                .hasMessageNotContaining("hush");
    }

    @Test
    void anIndentedCommentOrOneWithAnotherSignSetsNothing(@TempDir Path directory) throws IOException {
        Files.writeString(
                directory.resolve("application.properties"),
                "\u00a0\u00a0# server.port=1\n\uff03server.port=2\n\u3000\n//\u7aef\u53e3\n;\u7aef\u53e3\n");

        assertThat(read(directory.toUri()).port()).isEqualTo(8848);
    }

    /** As PowerShell redirects output. */
    @Test
    void aPasswordFileInUtf16IsDecoded(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("phrase"), MARK + "correct horse\r\n", StandardCharsets.UTF_16LE);
        Files.writeString(directory.resolve("registry.access.admin-password"), "${phrase} battery");

        assertThat(read("configtree:" + directory + "/").access().adminPassword())
                .isEqualTo("correct horse battery");
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry.cluster.secret", "phrase"})
    void aSharedSecretInUtf16IsRefused(String file, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("registry.cluster.secret"), "${phrase}");
        Files.writeString(directory.resolve(file), MARK + "hush-hush\r\n", StandardCharsets.UTF_16LE);

        assertThatThrownBy(() -> read("configtree:" + directory + "/"))
                .hasMessageStartingWith("registry.cluster.secret: 1.7.0 read it in another encoding")
                .hasMessageContaining("what its bytes are in " + Charset.defaultCharset())
                .hasMessageNotContaining("hush");
    }

    @Test
    void aNameInUtf16IsRefusedWithWhatToWrite(@TempDir Path tree, @TempDir Path directory) throws IOException {
        byte[] content = (MARK + "shop\r\n").getBytes(StandardCharsets.UTF_16LE);
        Files.write(tree.resolve("registry.cluster.name"), content);

        write(directory, "registry.cluster.name=" + advice("configtree:" + tree + "/"), "UTF-8");

        assertThat(read(directory.toUri()).cluster().name())
                .isEqualTo(new String(content, Charset.defaultCharset()).trim());
    }

    /** The node reads the settings after Spring's have been filtered. */
    @Test
    void anEscapedNameStaysBesideAnIgnoredProperty(@TempDir Path directory) throws IOException {
        write(directory, "management.security=false\nregistry.cluster.name=\\ufffds\\u0000hop", "UTF-8");
        ConfigurableEnvironment environment = environment(directory.toUri());

        assertThat(SpringSettings.filter(environment, false)).anyMatch(line -> line.contains("management.security"));

        assertThat(RegistryProperties.read(Settings.of(environment)).cluster().name())
                .isEqualTo("\ufffds\0hop");
    }

    @Test
    void aPlaceholderInUtf16IsRefusedWithHowToKeepItsText(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("registry.access.admin-password");
        Files.writeString(file, MARK + "hush${ab:cd}word\r\n", StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> read("configtree:" + directory + "/"))
                .hasMessageContainingAll("a placeholder in UTF-16", "\\${")
                .hasMessageNotContaining("hush");

        Files.writeString(file, "hush\\${ab:cd}word\r\n");

        assertThat(read("configtree:" + directory + "/").access().adminPassword())
                .isEqualTo("hush${ab:cd}word");
    }

    @Test
    void aFileOfATreeInAnotherEncodingIsRefusedOnlyIfItIsASetting(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("keys.p12"), new byte[] {48, -126, 0, -1});
        assertThat(read("configtree:" + directory + "/").port()).isEqualTo(8848);

        Files.writeString(directory.resolve("registry.mirror.password"), "hush\u6570\u636e", Charset.forName("GBK"));

        assertThatThrownBy(() -> read("configtree:" + directory + "/"))
                .hasMessageStartingWith("registry.mirror.password: has bytes that could not be decoded")
                .hasMessageNotContaining("hush");
    }

    @Test
    void thePasswordsLengthCountsCharacters(@TempDir Path directory) throws IOException {
        write(directory, "registry.access.admin-password=\u6570\u636e\u5bc6\u7801", "UTF-8");

        assertThatThrownBy(() -> read(directory.toUri())).hasMessageContaining("at least 8 characters");
    }

    /** Without such a directory, the value is read as it is meant. */
    @ParameterizedTest
    @EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "no name ends with a space there")
    @CsvSource(delimiter = '|', textBlock = """
            \u6570\u636e    | \u6570\u636e | \u00e6\u0095\u00b0\u00e6\u008d\u00ae
            '\u00fc '       | \u00fc       | \u00c3\u00bc
            '\u00fc '       | \u00fc       | '\u00c3\u00bc '
            \\u00e4/\u00fc  | \u00e4/\u00fc | \u00e4/\u00c3\u00bc
            'data '         | data         | 'data '
            data\\u00a0     | data         | 'data\u00a0'
            """)
    void aDirectoryUnderAnEarlierSpellingIsRefusedWithWhatToWrite(
            String value, String meant, String earlier, @TempDir Path directory) throws IOException {
        write(directory, "base=" + slashed(directory) + "/" + value + "\nregistry.data-dir=${base}", "UTF-8");
        assertThat(read(directory.toUri()).dataDir()).isEqualTo(directory.resolve(meant));
        Files.createDirectories(directory.resolve(meant));
        Path used = Files.createDirectories(directory.resolve(earlier));

        write(directory, "registry.data-dir=" + advice(directory.toUri()), "UTF-8");

        assertThat(read(directory.toUri()).dataDir()).isEqualTo(used);
    }

    @Test
    @EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8")
    void aDirectoryInGbkIsRefusedWithWhatToWrite(@TempDir Path directory) throws IOException {
        write(directory, "registry.data-dir=\u6570\u636e", "GBK");

        write(directory, "registry.data-dir=" + advice(directory.toUri()), "UTF-8");

        assertThat(read(directory.toUri()).dataDir()).isEqualTo(Path.of("\u00ca\u00fd\u00be\u00dd"));
    }

    /** One file for each setting, as engines of containers hand secrets over. */
    @Test
    void aMarkIsNoPartOfASecretNorIsTheEndOfItsLine(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("registry.access.admin-password"), MARK + "correct horse\r\n");

        assertThat(read("configtree:" + directory + "/").access().adminPassword())
                .isEqualTo("correct horse");
    }

    /** On Java 17 the locale decides how 1.7.0 read the mark. */
    @Test
    @EnabledIfSystemProperty(named = "file.encoding", matches = "UTF-8")
    void aSharedSecretMayHaveAMark(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("registry.cluster.secret"), MARK + "correct horse battery\r\n");

        assertThat(read("configtree:" + directory + "/").cluster().secret()).isEqualTo("correct horse battery");
    }

    private static void write(Path directory, String properties, String charset) throws IOException {
        Files.writeString(directory.resolve("application.properties"), properties, Charset.forName(charset));
    }

    /** Returns what the refusal of these settings says to write. */
    private static String advice(Object location) {
        Throwable refusal = catchThrowable(() -> read(location));
        assertThat(refusal).isInstanceOf(StartupException.class).hasMessageContaining("in properties as ");
        return String.valueOf(refusal.getMessage()).replaceFirst(".* in properties as ([^;]*);.*", "$1");
    }

    /** In a file of properties, a backslash is an escape. */
    private static String slashed(Path path) {
        return path.toString().replace(File.separatorChar, '/');
    }

    private static RegistryProperties read(Object location) {
        return RegistryProperties.read(settings(location));
    }

    private static Settings settings(Object location) {
        return Settings.of(environment(location));
    }

    private static ConfigurableEnvironment environment(Object location) {
        SpringApplication application = new SpringApplication(Nothing.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setLogStartupInfo(false);
        try (ConfigurableApplicationContext context =
                application.run("--spring.config.location=" + location, "--spring.main.banner-mode=off")) {
            return context.getEnvironment();
        }
    }
}

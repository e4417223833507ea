package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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

    @ParameterizedTest
    @CsvSource({
        "properties, UTF-8, ''",
        "properties, UTF-8, '\ufeff'",
        "properties, UTF-16LE, '\ufeff'",
        "yml, UTF-8, ''"
    })
    void aClustersNameMayGoBeyondAscii(String kind, String charset, String mark, @TempDir Path directory)
            throws IOException {
        Files.writeString(
                directory.resolve("application." + kind),
                mark + "registry.cluster.name: \u8ba2\u5355",
                Charset.forName(charset));

        assertThat(read(directory.toUri()).cluster().name()).isEqualTo("\u8ba2\u5355");
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry.cluster.secret", "registry.access.admin-password", "registry.data-dir", "word"})
    void aValueInGbkIsRefused(String name, @TempDir Path directory) throws IOException {
        write(directory, name + "=hush-hush\u6570\u636e", "GBK");

        assertThatThrownBy(() -> read(directory.toUri()))
                .hasMessageContaining("line 1: neither UTF-8 nor UTF-16")
                .hasMessageNotContaining("hush");
    }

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
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aClustersSecretIsTheSameInEachEncoding(String charset, @TempDir Path directory) throws IOException {
        String text = MARK + "${word:b\u00fccher}-horse-battery\r\n";
        Files.writeString(directory.resolve("registry.cluster.secret"), text, Charset.forName(charset));

        assertThat(read("configtree:" + directory + "/").cluster().secret()).isEqualTo("b\u00fccher-horse-battery");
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

    /** One file for each setting, as engines of containers hand secrets over. */
    @Test
    void aMarkIsNoPartOfASecretNorIsTheEndOfItsLine(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("registry.access.admin-password"), MARK + "correct horse\r\n");

        assertThat(read("configtree:" + directory + "/").access().adminPassword())
                .isEqualTo("correct horse");
    }

    private static void write(Path directory, String properties, String charset) throws IOException {
        Files.writeString(directory.resolve("application.properties"), properties, Charset.forName(charset));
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

package io.registry.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.client.server.ServerAddress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of properties as people save them, read with {@code Properties.load}. */
class SavedPropertiesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\ufeffnamespace=prod",
                "\ufeff# namespace=dev\r\nnamespace=prod",
                "\ufeff#\u6ce8\u91ca\r\nnamespace=prod ",
                "\ufeff\r\n# \u6ce8\u91ca\r\nnamespace=prod",
                "//namespace\u6ce8\u91ca\n;namespace\u6ce8\u91ca\nnamespace=prod",
                "username.\u8bf4\u660e=x\nnamespace.\u8bf4\u660e=y\nnamespace=prod",
                "\u63cf\u8ff0=orders\nshop.\u673a\u623f=east\nnamespace=prod",
                "\u8ba2\u5355.password=x\n\u955c\u50cf=registry.example.com:5000/a?b=c\nnamespace=prod"
            })
    void theNamespaceIsReadFromBytesAndFromCharacters(String lines) throws IOException {
        String text = lines + "\nserverAddr=a";
        Properties decoded = new Properties();
        decoded.load(new StringReader(text));

        assertThat(options(load(text, UTF_8)).namespace()).isEqualTo("prod");
        assertThat(options(decoded).namespace()).isEqualTo("prod");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '\u00a0\u00a0password=hush'   | UTF-8    | U+00C2
            '\u00a0 \u00a0 password=hush' | UTF-8    | U+00C2
            '\u00a0 password: hush'       | UTF-8    | U+00C2
            '\u3000 password hush'        | UTF-8    | U+00E3
            '\u3000 password\uff1dhush'   | GBK      | U+00A1
            pass\u200bword=hush           | UTF-8    | U+00E2
            password\uff1dhush            | UTF-8    | U+00EF
            '\u3000password=hush'         | GBK      | U+00A1
            password=hush                 | UTF-16   | UTF-16
            password=hush                 | UTF-16LE | U+0000
            """)
    void aHiddenNameIsRefusedWithoutItsValue(String line, String charset, String cause) throws IOException {
        Properties properties = load(line, Charset.forName(charset));
        properties.setProperty("serverAddr", "a");

        assertThatThrownBy(() -> options(properties))
                .isInstanceOf(RegistryException.class)
                .hasMessageStartingWith("the name of a property: ")
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hush");
    }

    @Test
    void aCommentOrBlankLineWithAFullWidthSpaceIsNoName() throws IOException {
        Properties decoded = new Properties();
        decoded.load(new StringReader("serverAddr=a\n\u3000\n\u3000# one\n\u00a0 # two\n\uff03 three\nnamespace=prod"));

        assertThat(options(decoded).namespace()).isEqualTo("prod");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a\uff1a1\uff0cb\uff1a2",
                "\"a:1,b:2\"",
                "a:1, b:2 # production",
                "a:1,\u00a0b:2\u200b",
                "a:1\u3001b:\uff12"
            })
    void serversAreReadAsTyped(String list) throws IOException {
        Properties decoded = new Properties();
        decoded.load(new StringReader("serverAddr=" + list));

        assertThat(options(decoded).servers())
                .containsExactly(new ServerAddress("http", "a", 1), new ServerAddress("http", "b", 2));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            serverAddr=${SERVERS}                   | serverAddr: ${SERVERS}
            serverAddr=10.0.0.1.8848                | serverAddr: 10.0.0.1.8848
            serverAddr=a\\u200bb                    | serverAddr: a<U+200B>b
            serverAddr=a\uff1a1                     | serverAddr: a\u00ef\u00bc<U+009A>1
            endpoint=http://a                       | endpoint: http://a
            endpoint=a:70000                        | endpoint: 70000
            endpoint="e"                            | endpoint: "e"
            endpoint=e~endpointPort=9 # proxy       | endpointPort: 9 # proxy
            endpoint=e~clusterName=list\u00a0       | endpointClusterName: list\u00c2
            endpoint=e~endpointContextPath=c # ours | endpointContextPath: c # ours
            contextPath="/nacos"                    | contextPath: "/nacos"
            """)
    void textThatCanBeNoAddressIsRefused(String lines, String message) {
        String line = lines.replace('~', '\n');

        assertThatThrownBy(() -> options(load(line, UTF_8))).hasMessageStartingWith(message + " (expected: ");
    }

    @Test
    void aNamespaceWithAMisreadSpaceIsRefused() {
        assertThatThrownBy(() -> options(load("serverAddr=a\nnamespace=prod\u00a0", UTF_8)))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("namespace");
    }

    @ParameterizedTest
    @ValueSource(strings = {"endpoint=e \nendpointPort=9 ", "endpoint=e\\uff1a9"})
    void thePartsOfAnEndpointAreStripped(String lines) throws IOException {
        String text = lines + "\nendpointContextPath=/c/ \nendpointClusterName=list\\u00a0\n";

        assertThat(options(load(text, UTF_8)).endpoint()).isEqualTo("http://e:9/c/list");
    }

    @Test
    void anEndpointBesideServersIsNotChecked() throws IOException {
        assertThat(options(load("serverAddr=a\nendpoint=${ENDPOINT}", UTF_8)).endpoint())
                .isEmpty();
    }

    @Test
    void aPasswordIsTakenAsItIs() throws IOException {
        assertThat(options(load("serverAddr=a\nusername=u \npassword=\"p\" #1 ", UTF_8)))
                .extracting(ClientOptions::username, ClientOptions::password)
                .containsExactly("u", "\"p\" #1 ");
    }

    @Test
    void aPathWithACommentIsRefusedUnlessItExistsWithIt(@TempDir Path directory) throws IOException {
        Path commented = directory.resolve("cache #2");
        Properties properties = load("serverAddr=a", UTF_8);
        properties.setProperty("registry.cache-directory", commented.toString());
        assertThatThrownBy(() -> options(properties))
                .hasMessageContainingAll("registry.cache-directory", "expected: " + directory.resolve("cache") + ",");

        Files.createDirectory(commented);

        assertThat(options(properties).cacheDirectory()).isEqualTo(commented);
    }

    @Test
    void anEmptyEndpointPortStaysThatOfHttp() throws IOException {
        assertThat(options(load("endpoint=e\nendpointPort=", UTF_8)).endpoint())
                .isEqualTo("http://e:/nacos/serverlist");
    }

    private static Properties load(String text, Charset charset) throws IOException {
        Properties properties = new Properties();
        properties.load(new ByteArrayInputStream(text.getBytes(charset)));
        return properties;
    }

    private static ClientOptions options(Properties properties) {
        return ClientProperties.read(properties, new Properties()).options();
    }
}

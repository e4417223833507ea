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
                "namespace=prod\u00a0",
                "namespace=\u3000prod\u200b",
                "\uff03namespace=dev\nnamespace=prod",
                "\u00a0namespace=dev\nnamespace=prod"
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
            '\u00a0\u00a0\u00a0\u00a0password=hush' | UTF-8    | U+00A0
            '\u00a0 \u00a0 password=hush'           | UTF-8    | U+00A0
            pass\u200bword=hush                     | UTF-8    | U+200B
            password\uff1dhush                      | UTF-8    | U+FF1D
            '\u3000password=hush'                   | GBK      | U+00A1
            password=hush                           | UTF-16   | UTF-16
            password=hush                           | UTF-16LE | UTF-16
            """)
    void aHiddenNameIsRefusedWithoutItsValue(String line, String charset, String cause) throws IOException {
        Properties properties = load(line, Charset.forName(charset));
        properties.setProperty("serverAddr", "a");

        assertThatThrownBy(() -> options(properties))
                .isInstanceOf(RegistryException.class)
                .hasMessageStartingWith("password: ")
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hush");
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
        assertThat(options(load("serverAddr=" + list, UTF_8)).servers())
                .containsExactly(new ServerAddress("http", "a", 1), new ServerAddress("http", "b", 2));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            serverAddr=${SERVERS}      | serverAddr: ${SERVERS}
            serverAddr=10.0.0.1.8848   | serverAddr: 10.0.0.1.8848
            serverAddr=a\u200bb        | serverAddr: a<U+200B>b
            endpoint=http://a          | endpoint: http://a
            endpoint=a:70000           | endpoint: 70000
            """)
    void textThatCanBeNoAddressIsRefused(String line, String message) {
        assertThatThrownBy(() -> options(load(line, UTF_8))).hasMessageStartingWith(message + " (expected: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"endpoint=e \nendpointPort=9 ", "endpoint=e\uff1a9", "endpoint=\"e\"\nendpointPort=9 # proxy"})
    void thePartsOfAnEndpointAreStripped(String lines) throws IOException {
        String text = lines + "\nendpointContextPath=/c/ \nendpointClusterName=list\u00a0\n";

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
    void aPathLosesItsCommentUnlessItExistsWithIt(@TempDir Path directory) throws IOException {
        Path commented = directory.resolve("cache #2");
        Properties properties = load("serverAddr=a", UTF_8);
        properties.setProperty("registry.cache-directory", commented.toString());
        assertThat(options(properties).cacheDirectory()).isEqualTo(directory.resolve("cache"));

        Files.createDirectory(commented);

        assertThat(options(properties).cacheDirectory()).isEqualTo(commented);
        properties.setProperty(
                "registry.cache-directory", commented.resolve("new").toString());
        assertThat(options(properties).cacheDirectory()).isEqualTo(commented.resolve("new"));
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

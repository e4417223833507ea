package io.registry.server.core.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.testkit.LogCapture;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The file in which operators list the members. */
class MemberFileTest {

    @TempDir
    Path directory;

    private Path file;
    private MemberFile lookup;

    @BeforeEach
    void make() {
        file = directory.resolve("cluster.conf");
        lookup = new MemberFile(file, 8848);
    }

    @Test
    void oneAddressALine() throws IOException {
        Files.writeString(
                file, "# our three\n10.0.0.1:8848\n\n  10.0.0.2  # the second\r\n[fd00::3]:9000\nn4.example.org\n");

        assertThat(lookedAtTwice())
                .containsExactly("10.0.0.1:8848", "10.0.0.2:8848", "[fd00::3]:9000", "n4.example.org:8848");
        assertThat(lookup.errors()).isZero();
    }

    /** As editors, shells, Windows and Kubernetes leave it, and as Nacos has it. */
    static Stream<Arguments> asPeopleSaveIt() {
        String text = "# 三个节点\n10.0.0.1:8848\n10.0.0.2\n";
        return Stream.of(
                Arguments.of("a byte-order mark", ("\ufeff" + text).getBytes(StandardCharsets.UTF_8)),
                Arguments.of("no last line end", text.stripTrailing().getBytes(StandardCharsets.UTF_8)),
                Arguments.of("UTF-16 with a mark", text.getBytes(StandardCharsets.UTF_16)),
                Arguments.of("UTF-16 of Windows", ("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE)),
                Arguments.of("UTF-16 without a mark", text.getBytes(StandardCharsets.UTF_16LE)),
                Arguments.of("and the other one", text.getBytes(StandardCharsets.UTF_16BE)),
                Arguments.of("comments in GBK", text.getBytes(Charset.forName("GBK"))),
                Arguments.of(
                        "comments in Latin-1",
                        "# Knoten f\u00fcr\u0085 alle\n10.0.0.1\n10.0.0.2 # \u00fc"
                                .getBytes(StandardCharsets.ISO_8859_1)),
                Arguments.of("lines of Windows", text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8)),
                Arguments.of("lines of old", text.replace("\n", "\r").getBytes(StandardCharsets.UTF_8)),
                Arguments.of(
                        "blanks of a page",
                        "\u00a010.0.0.1\u200b\u00a0\n10.0.0.2:8848\u3000\n".getBytes(StandardCharsets.UTF_8)),
                Arguments.of(
                        "ports of Nacos",
                        "10.0.0.1:8848?raft_port=7848\n10.0.0.2?raft_port=7848&x=y\n".getBytes(StandardCharsets.UTF_8)),
                Arguments.of(
                        "full-width punctuation",
                        "\uff03 two\n10.0.0.1\uff1a8848\uff0c10\u30020\u30020\u30022\n"
                                .getBytes(StandardCharsets.UTF_8)),
                Arguments.of("one line of Nacos", "10.0.0.1:8848, 10.0.0.2:8848,\n".getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("asPeopleSaveIt")
    void aListIsReadAsPeopleSaveIt(String how, byte[] content) throws IOException {
        Files.write(file, content);

        assertThat(lookedAtTwice()).as(how).containsExactly("10.0.0.1:8848", "10.0.0.2:8848");
        assertThat(lookup.errors()).isZero();
    }

    @Test
    void aDuplicateAddressCountsOnceAndIsReportedOnce() throws IOException {
        Files.writeString(file, "10.0.0.1\n10.0.0.2\n10.0.0.1:8848\n");

        try (LogCapture log = LogCapture.of(MemberFile.class)) {
            assertThat(lookedAtTwice()).containsExactly("10.0.0.1:8848", "10.0.0.2:8848");
            assertThat(lookedAtTwice()).hasSize(2);

            assertThat(log.warnings())
                    .containsExactly(
                            "ignoring duplicate addresses in the member file:" + " [10.0.0.1:8848] file=" + file);
        }
        assertThat(lookup.errors()).isZero();
    }

    @Test
    void changeAppliesAfterTwoEqualReads() throws IOException {
        Files.writeString(file, "a:1\nb:2\n");
        assertThat(lookedAtTwice()).containsExactly("a:1", "b:2");

        Files.writeString(file, "a:1\nc");
        assertThat(lookup.addresses()).as("amid the writing").containsExactly("a:1", "b:2");
        Files.writeString(file, "a:1\nc:3");
        assertThat(lookup.addresses()).containsExactly("a:1", "b:2");

        assertThat(lookup.addresses()).containsExactly("a:1", "c:3");
    }

    @Test
    void initialReadCountsAsTheFirstOfTwo() throws IOException {
        Files.writeString(file, "a:1\nb:2\n");

        assertThat(lookup.read()).containsExactly("a:1", "b:2");

        assertThat(lookup.addresses()).containsExactly("a:1", "b:2");
    }

    static Stream<Arguments> unusable() {
        return Stream.of(
                Arguments.of("a:1\nb:2\nc:\n", ":3: c: (expected: host or host:port)"),
                Arguments.of("a:1\nb:2\nc:", ":3: c: (expected: host or host:port)"),
                Arguments.of("a:1\nb c\n", ":2: b c (expected: host or host:port)"),
                Arguments.of("a:1\nb\u200b:2\n", ":2: b<U+200B>:2 (expected: host or host:port)"),
                Arguments.of("a:1\n10.0.0.2.8848\n", ":2: 10.0.0.2.8848 (expected: host or host:port)"),
                Arguments.of("a:1\n${NODE}\n", ":2: ${NODE} (expected: host or host:port)"),
                Arguments.of("a:1\n\"b\"\n", ":2: \"b\" (expected: host or host:port)"),
                Arguments.of("a:1\nb:70000\n", ":2: b:70000 (expected: host or host:port)"),
                Arguments.of("a:1\nhttp://b:2\n", ":2: http://b:2 (expected: host or host:port)"),
                Arguments.of("\n", ": 0 addresses (expected: 1..64)"),
                Arguments.of("# a:1\n", ": 0 addresses (expected: 1..64)"),
                Arguments.of("", ": 0 addresses (expected: 1..64)"));
    }

    @ParameterizedTest
    @MethodSource("unusable")
    void invalidFileIsRejectedAndThePreviousListStays(String text, String why) throws IOException {
        Files.writeString(file, "x:1\ny:2\n");
        assertThat(lookedAtTwice()).containsExactly("x:1", "y:2");

        Files.writeString(file, text);

        assertThat(lookedAtTwice()).containsExactly("x:1", "y:2");
        assertThat(lookedAtTwice()).containsExactly("x:1", "y:2");
        assertThat(lookup.errors()).as("counted once, until it changes").isEqualTo(1);
        assertThatThrownBy(lookup::read).hasMessage(file + why);

        Files.writeString(file, "z:3\n");
        assertThat(lookedAtTwice()).containsExactly("z:3");
    }

    @Test
    void aFileThatIsGoneChangesNothing() throws IOException {
        assertThat(lookup.addresses()).isEmpty();
        Files.writeString(file, "x:1\n");
        assertThat(lookedAtTwice()).containsExactly("x:1");

        Files.delete(file);

        assertThat(lookup.addresses()).containsExactly("x:1");
        assertThat(lookup.errors()).isEqualTo(2);
    }

    private List<String> lookedAtTwice() {
        var unused = lookup.addresses();
        return lookup.addresses();
    }
}

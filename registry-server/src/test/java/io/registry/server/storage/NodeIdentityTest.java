package io.registry.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.distro.model.NodeId;
import io.registry.server.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("storage")
class NodeIdentityTest {

    @TempDir
    private Path parent;

    @Test
    void theIdStaysAndTheIncarnationRises() throws IOException {
        Path directory = parent.resolve("data");
        NodeId first;
        try (NodeIdentity node = NodeIdentity.take(directory, false, 0)) {
            first = node.id();
            assertThat(node.incarnation()).isEqualTo(1);
        }

        try (NodeIdentity again = NodeIdentity.take(directory, false, 0)) {
            assertThat(again.id()).isEqualTo(first);
            assertThat(again.incarnation()).isEqualTo(2);
        }
    }

    @Test
    void theIncarnationRisesWhenEitherTheDiskOrTheClockGoesBack() throws IOException {
        Path file = Files.writeString(parent.resolve("node.properties"), "id=upgraded\nincarnation=7\n");
        assertStart(1_800_000_000, 8, 8);
        String saved = Files.readString(file);
        assertStart(1_800_000_010, 1_800_000_010, 9);
        assertStart(1_700_000_000, 1_800_000_011, 10);

        Files.writeString(file, saved);

        assertStart(1_800_000_030, 1_800_000_030, 9);
    }

    private void assertStart(long wallSeconds, long incarnation, long starts) throws IOException {
        try (NodeIdentity node = NodeIdentity.take(parent, false, wallSeconds * 1000)) {
            assertThat(node.incarnation()).isEqualTo(incarnation);
            assertThat(node.starts()).isEqualTo(starts);
        }
    }

    @Test
    void aDirectoryInUseIsRefused() throws IOException {
        Path directory = parent.resolve("data");
        try (NodeIdentity node = NodeIdentity.take(directory, false, 0)) {
            assertThat(node.incarnation()).isEqualTo(1);

            assertThatThrownBy(() -> NodeIdentity.take(directory, false, 0))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(directory + " is in use by another process");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "file/data"})
    void pathBlockedByAFileIsRejectedWithTheReason(String name) throws IOException {
        Files.writeString(parent.resolve("file"), "");
        Path directory = parent.resolve(name);

        assertThatThrownBy(() -> NodeIdentity.take(directory, false, 0))
                .isInstanceOf(IOException.class)
                .hasMessage(
                        "registry.data-dir: " + directory + " cannot be used: " + parent.resolve("file")
                                + ": not a directory (expected: a directory that the user of this process may write; set registry.data-dir)");
    }

    /** Read as another id, it would be another node, to which none of the records belong. */
    @Test
    void aMarkBeforeTheIdMakesNoOtherNode() throws IOException {
        Path directory = parent.resolve("data");
        NodeIdentity.take(directory, false, 0).close();
        Path file = directory.resolve("node.properties");
        String marked = "\ufeff" + Files.readString(file);
        Files.writeString(file, marked);

        assertThatThrownBy(() -> NodeIdentity.take(directory, false, 0))
                .hasMessageContainingAll(file.toString(), "without a byte-order mark");
        assertThat(Files.readString(file)).isEqualTo(marked);
    }

    @Test
    void aRenamedDirectoryIsTheSame() throws IOException {
        Path directory = parent.resolve("data");
        NodeIdentity.take(directory, false, 0).close();
        Path renamed = Files.move(directory, parent.resolve("renamed"));

        try (NodeIdentity node = NodeIdentity.take(renamed, false, 0)) {
            assertThat(node.incarnation()).isEqualTo(2);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a copy is detected by its inode")
    void aCopyIsRefusedUntilAnOperatorConfirmsThatItWasMoved() throws IOException {
        Path directory = parent.resolve("data");
        NodeId id;
        try (NodeIdentity node = NodeIdentity.take(directory, false, 0)) {
            id = node.id();
        }
        Path copy = Files.createDirectory(parent.resolve("copy"));
        for (String file : new String[] {"lock", "node.properties"}) {
            Files.copy(directory.resolve(file), copy.resolve(file));
        }

        assertThatThrownBy(() -> NodeIdentity.take(copy, false, 0))
                .isInstanceOf(IOException.class)
                .hasMessage("registry.data-dir: " + copy + " is a copy (expected: the directory itself; where the"
                        + " original is used no more, start once with --registry.data-dir-moved=true)");
        try (NodeIdentity moved = NodeIdentity.take(copy, true, 0)) {
            assertThat(moved.id()).isEqualTo(id);
        }
        try (NodeIdentity known = NodeIdentity.take(copy, false, 0)) {
            assertThat(known.id()).isEqualTo(id);
        }
    }

    @Test
    void aCloneIsRefusedWhateverTheSettingsUntilItGetsAnIdOfItsOwn() throws IOException {
        try (NodeIdentity clone = NodeIdentity.take(parent, false, 0)) {
            clone.markAsClone("[::1]:8848");
            clone.reach(7);
        }
        String marked = Files.readString(parent.resolve("node.properties"));

        for (boolean moved : new boolean[] {false, true}) {
            assertThatThrownBy(() -> NodeIdentity.take(parent, moved, 0))
                    .hasMessageContaining(parent + " is a clone of the data directory of [::1]:8848");
        }
        assertThat(parent.resolve("node.properties")).hasContent(marked);

        // As force-new-cluster does.
        NodeId own = NodeIdentity.newId();
        try (NodeIdentity survivor = NodeIdentity.inspect(parent)) {
            survivor.replaceId(own);
        }
        try (NodeIdentity forced = NodeIdentity.take(parent, false, 0)) {
            assertThat(forced.id()).isEqualTo(own);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "data, data, data/lock, with chown -R)",
        "data, data/new, data/new, set registry.data-dir)",
        "data/raft, data, data/raft, with chown -R)"
    })
    @Tag("slow")
    void aReadOnlyDirectoryIsRefusedWithTheReason(String readOnly, String configured, String denied, String advice)
            throws IOException {
        Path locked = Files.createDirectories(parent.resolve(readOnly));
        assumeTrue(locked.toFile().setReadOnly(), "needs read-only directories");
        Path directory = parent.resolve(configured);

        assertThat(Files.isWritable(locked) ? Refusal.withoutRootsOverride(directory) : Refusal.of(directory))
                .contains("registry.data-dir: " + directory + " cannot be used: " + parent.resolve(denied)
                        + ": permission denied")
                .endsWith(advice);
    }

    /** Why a directory cannot be taken. */
    static final class Refusal {

        static String of(Path directory) {
            try (NodeIdentity taken = NodeIdentity.take(directory, false, 0)) {
                return "taken as " + taken.id();
            } catch (IOException e) {
                return String.valueOf(e.getMessage());
            }
        }

        /** Permissions bind root only in a process that has given up the capability to override them. */
        static String withoutRootsOverride(Path directory) {
            return Program.assume("setpriv")
                    .output(
                            "--bounding-set=-dac_override",
                            "--inh-caps=-dac_override",
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            Refusal.class.getName(),
                            directory.toString());
        }

        public static void main(String[] arguments) {
            System.out.println(of(Path.of(arguments[0])));
        }
    }
}

package io.registry.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** File permissions of an existing data directory. */
class PrivateFilesTest {

    @TempDir
    private Path parent;

    private Path data;

    @BeforeEach
    void makeDataOfAnOlderNode() throws IOException {
        assumeTrue(
                parent.getFileSystem().supportedFileAttributeViews().contains("unix"), "needs Unix file permissions");
        data = parent.resolve("data");
        Path log = Files.createDirectories(data.resolve("raft/group/current"));
        open(Files.writeString(log.resolve("log_0-9"), "keys"), "rw-r--r--");
        open(log, "rwxr-xr-x");
        open(data.resolve("raft"), "rwxr-xr-x");
        open(data, "rwxr-xr-x");
    }

    @Test
    void aDirectoryOfThisNodeAloneIsClosedWithAllThatIsInIt() throws IOException {
        Files.writeString(data.resolve("cluster.conf"), "10.0.0.1:8848\n");
        open(Files.writeString(data.resolve("ldap-last-contact"), "1\n"), "rw-r--r--");
        Files.writeString(data.resolve("oidc-last-contact"), "1\n");

        NodeIdentity.take(data, false, 0).close();

        assertThat(rights(data)).isEqualTo("rwx------");
        assertThat(rights(data.resolve("ldap-last-contact"))).isEqualTo("rw-------");
        assertThat(rights(data.resolve("lock"))).isEqualTo("rw-------");
        assertThat(rights(data.resolve("node.properties"))).isEqualTo("rw-------");
        assertThat(rights(data.resolve("raft"))).isEqualTo("rwx------");
        assertThat(rights(data.resolve("raft/group/current"))).isEqualTo("rwx------");
        assertThat(rights(data.resolve("raft/group/current/log_0-9"))).isEqualTo("rw-------");
    }

    @Test
    void aSharedDirectoryStaysOpenAndTheNodesFilesArePrivate() throws IOException {
        Path other = open(Files.writeString(data.resolve("page.html"), "for all"), "rw-r--r--");

        NodeIdentity.take(data, false, 0).close();

        assertThat(rights(data)).isEqualTo("rwxr-xr-x");
        assertThat(rights(other)).isEqualTo("rw-r--r--");
        assertThat(rights(data.resolve("raft"))).isEqualTo("rwx------");
    }

    /** Kubernetes gives volumes to a group, by which the next container gets at them under any user. */
    @Test
    void aDirectoryThatIsGivenToAGroupStaysTheGroups() throws IOException {
        Files.setAttribute(data, "unix:mode", 02775);

        NodeIdentity.take(data, false, 0).close();

        assertThat((int) Files.getAttribute(data, "unix:mode") & 07777).isEqualTo(02770);
    }

    @Test
    void aFileThatOthersHaveOpenIsReplacedByOneThatTheyMayNotRead() throws IOException {
        Path file = open(Files.writeString(parent.resolve("backup"), "old"), "rw-rw-rw-");

        try (FileChannel channel = PrivateFiles.create(file)) {
            assertThat(channel.size()).isZero();
        }

        assertThat(rights(file)).isEqualTo("rw-------");
    }

    private static Path open(Path file, String rights) throws IOException {
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(rights));
    }

    private static String rights(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}

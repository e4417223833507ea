package io.registry.server.cli;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.cli.shell.Workers;
import io.registry.server.remote.Call;
import io.registry.server.remote.Endpoint;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.storage.AtomicFile;
import io.registry.server.storage.BackupCounts;
import io.registry.server.storage.BackupFile;
import io.registry.server.storage.PrivateFiles;
import io.registry.server.storage.UnusableBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Creates, restores and verifies backups. Each exits with 1 on failure. */
abstract class BackupCommands implements Subcommand {

    private static final String OPS = "v3/admin/core/ops/";
    private static final Duration ANSWER_MAX = Duration.ofMinutes(30);
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);
    private static final int CHUNK = 1 << 16;

    @Parameters(paramLabel = "FILE", description = "The backup.")
    Path file = Path.of("");

    @Override
    public boolean printsReport() {
        return true;
    }

    @Override
    public int failureCode() {
        return 1;
    }

    @Command(description = "Saves the persistent state of a running cluster in a new file.")
    static final class Backup extends BackupCommands {

        @Option(names = "--allow-stale", description = "Also from a member that has no majority.")
        private boolean allowStale;

        @Mixin
        private ServerOptions options = new ServerOptions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            // A usage error has its own exit code, so it comes first.
            options.addresses(terminal);
            if (Files.exists(file)) {
                throw nameTaken();
            }
            if (!Files.isDirectory(directory())) {
                throw new CommandFailure(file + ": no such directory (expected: a new file in an existing directory)");
            }
            Call call = Call.get(OPS + "backup").withTimeout(ANSWER_MAX);
            Endpoint.Download download =
                    options.logIn(terminal).download(allowStale ? call.with("allowStale", true) : call);
            Path temporary = Files.createTempFile(directory(), file.getFileName() + ".", ".tmp");
            try (InputStream in = download.body()) {
                save(terminal, in, download.length(), temporary);
                keep(terminal, temporary);
                return 0;
            } finally {
                Files.deleteIfExists(temporary);
            }
        }

        /** A download that fits its checksum is whole, even if it has records that only a newer version knows. */
        private void keep(Terminal terminal, Path download) throws IOException {
            try {
                BackupFile backup = BackupFile.check(download, file.toString());
                rename(download);
                show(terminal, backup);
            } catch (UnusableBackupException unread) {
                String checksum = BackupFile.checksum(download).orElseThrow(() -> unread);
                rename(download);
                terminal.print("warning: this version cannot read the backup, so run verify-backup with the server's: "
                        + unread.getMessage());
                showChecksum(terminal, checksum);
            }
        }

        /** Another run may have taken the name during the login or the download. */
        private void rename(Path download) throws IOException {
            try {
                Files.move(download, file);
            } catch (FileAlreadyExistsException e) {
                throw nameTaken();
            }
            AtomicFile.syncDirectory(directory());
        }

        private CommandFailure nameTaken() {
            return new CommandFailure(file + ": already exists (expected: the name of a new file)");
        }

        private Path directory() {
            return file.toAbsolutePath().resolveSibling("");
        }

        private static void save(Terminal terminal, InputStream in, long length, Path file) throws IOException {
            try (FileChannel saved = PrivateFiles.create(file)) {
                OutputStream to = Channels.newOutputStream(saved);
                byte[] chunk = new byte[CHUNK];
                long done = 0;
                long shown = 0;
                for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                    to.write(chunk, 0, count);
                    done += count;
                    // About ten progress lines for a large file, one for a small file.
                    if (done == length || done - shown >= Math.max(length / 10, CHUNK)) {
                        shown = done;
                        terminal.print("backup: " + done + " of " + length + " bytes");
                    }
                }
                saved.force(true);
            }
        }
    }

    @Command(description = "Checks a backup, without a server.")
    static final class Verify extends BackupCommands {
        @Override
        public int run(Terminal terminal) throws IOException {
            show(terminal, check(file));
            return 0;
        }
    }

    @Command(description = "Restores a backup into an empty cluster.")
    static final class Restore extends BackupCommands {

        @Mixin
        private ServerOptions options = new ServerOptions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            options.addresses(terminal);
            BackupFile backup = check(file);
            RemoteServer server = options.logIn(terminal);
            show(terminal, backup);
            try {
                upload(terminal, server);
            } catch (RemoteException e) {
                if (!e.isDenial()) {
                    throw e;
                }
                throw new CommandFailure(
                        CommandFailure.describe(e) + " Use the password of the cluster that you restore into. If an"
                                + " earlier restore got to its last change, the password in the backup applies.");
            }
            long changes = backup.counts().changes();
            terminal.print("restore: " + changes + " of " + changes + " changes");
            terminal.print("the users and passwords of the backup apply from now on");
            terminal.print("warning: " + backup.revivalWarning());
            terminal.print("restored: " + file);
            return 0;
        }

        private void upload(Terminal terminal, RemoteServer server) throws IOException, InterruptedException {
            Call call = Call.of("POST", OPS + "restore").withFile(file).withTimeout(ANSWER_MAX);
            try (Workers workers = new Workers()) {
                var answer = workers.begin(() -> {
                    if (!server.envelope(call).path("data").isContainer()) {
                        throw new CommandFailure(CommandFailure.NO_REGISTRY);
                    }
                    return true;
                });
                String shown = "";
                for (Workers.pause(PROGRESS_INTERVAL); !answer.isDone(); Workers.pause(PROGRESS_INTERVAL)) {
                    String now = progress(server);
                    if (!now.equals(shown)) {
                        terminal.print("restore: " + now);
                    }
                    shown = now;
                }
                Workers.await(answer);
            }
        }

        private static String progress(RemoteServer server) throws InterruptedException {
            try {
                JsonNode progress = server.call(Call.get(OPS + "restore"));
                long total = progress.path("total").asLong(0);
                return total == 0 ? "in progress" : progress.path("done").asLong(0) + " of " + total + " changes";
            } catch (RemoteException e) {
                // The restore request reports the error.
                return "in progress";
            }
        }
    }

    private static BackupFile check(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new CommandFailure(file + ": is a directory (expected: a backup file)");
        }
        return BackupFile.check(file, file.toString());
    }

    private static void show(Terminal terminal, BackupFile backup) {
        BackupCounts counts = backup.counts();
        terminal.print("backup of cluster " + backup.source().cluster() + " by node "
                + backup.source().node() + " at "
                + Instant.ofEpochMilli(backup.source().madeMillis()) + ": "
                + counts.services() + " services, " + counts.instances() + " instances, " + counts.overrides()
                + " overrides, " + counts.namespaces() + " namespaces, " + counts.switches() + " switches, "
                + counts.users() + " users, " + counts.configuration() + " configuration entries"
                + (counts.versions() == 0 ? "" : ", " + counts.versions() + " versions")
                + (counts.tokens() == 0 ? "" : ", " + counts.tokens() + " API tokens")
                + (counts.grayReleases() == 0 ? "" : ", " + counts.grayReleases() + " gray releases"));
        showChecksum(terminal, backup.checksum());
    }

    private static void showChecksum(Terminal terminal, String checksum) {
        terminal.print("sha-256 " + checksum + ", whole");
    }
}

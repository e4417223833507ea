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
import java.util.List;
import java.util.function.Consumer;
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

    @Parameters(paramLabel = "FILE", description = "The backup, or - for a pipe.")
    Path file = Path.of("");

    boolean isStandardStream() {
        return file.toString().equals("-");
    }

    @Override
    public boolean printsReport() {
        return true;
    }

    @Override
    public int failureCode() {
        return 1;
    }

    @Command(
            description =
                    "Saves the persistent state of a running cluster in a new file, or writes it to standard output.",
            footer = "registry backup registry.backup")
    static final class Backup extends BackupCommands {

        @Option(names = "--allow-stale", description = "Also from a member that has no majority.")
        private boolean allowStale;

        @Mixin
        private ServerOptions options = new ServerOptions();

        @Override
        public boolean printsReport() {
            return !isStandardStream();
        }

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            // A usage error has its own exit code, so it comes first.
            options.addresses(terminal);
            checkTarget(terminal);
            Consumer<String> report = isStandardStream() ? terminal::note : terminal::print;
            RemoteServer server = options.logIn(terminal);
            Call call = Call.get(OPS + "backup").withTimeout(ANSWER_MAX);
            Endpoint.Download download = server.download(allowStale ? call.with("allowStale", true) : call);
            Path temporary = isStandardStream()
                    ? temporaryFile()
                    : Files.createTempFile(directory(), file.getFileName() + ".", ".tmp");
            try (InputStream in = download.body()) {
                save(report, in, download.length(), temporary);
                List<String> summary = verify(temporary);
                deliver(terminal, temporary);
                summary.forEach(report);
                return 0;
            } finally {
                Files.deleteIfExists(temporary);
            }
        }

        private void checkTarget(Terminal terminal) throws CommandFailure {
            if (isStandardStream()) {
                if (terminal.attached().contains(Terminal.Channel.OUT)) {
                    throw new CommandFailure("-: standard output is a terminal (expected: a pipe or a file)");
                }
            } else if (Files.exists(file)) {
                throw nameTaken();
            } else if (!Files.isDirectory(directory())) {
                throw new CommandFailure(file + ": no such directory (expected: a new file in an existing directory)");
            }
        }

        /** A download that fits its checksum is whole, even if it has records that only a newer version knows. */
        private List<String> verify(Path download) throws IOException {
            try {
                return summary(BackupFile.check(download, file.toString()));
            } catch (UnusableBackupException unread) {
                String checksum = BackupFile.checksum(download).orElseThrow(() -> unread);
                return List.of(
                        "warning: this version cannot read the backup, so run verify-backup with the server's: "
                                + unread.getMessage(),
                        whole(checksum));
            }
        }

        private void deliver(Terminal terminal, Path download) throws IOException {
            if (!isStandardStream()) {
                rename(download);
                return;
            }
            Files.copy(download, terminal.out());
            if (terminal.out().checkError()) {
                throw new CommandFailure("cannot write to standard output");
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
            return new CommandFailure(file + ": already exists (expected: the name of a new file"
                    + (Files.isRegularFile(file) ? ")" : ", or - for standard output)"));
        }

        private Path directory() {
            return file.toAbsolutePath().resolveSibling("");
        }

        private static void save(Consumer<String> report, InputStream in, long length, Path file) throws IOException {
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
                        report.accept("backup: " + done + " of " + length + " bytes");
                    }
                }
                saved.force(true);
            }
        }
    }

    @Command(description = "Checks a backup, without a server.", footer = "registry verify-backup registry.backup")
    static final class Verify extends BackupCommands {
        @Override
        public int run(Terminal terminal) throws IOException {
            summary(read(terminal)).forEach(terminal::print);
            return 0;
        }
    }

    @Command(
            description = "Restores a backup into a new cluster, or after a confirmation into its own.",
            footer = "registry restore --server 10.0.0.1:8848 registry.backup")
    static final class Restore extends BackupCommands {

        private static final String UNCONFIRMED = io.registry.server.storage.Restore.UNCONFIRMED;

        @Option(names = "--yes", description = "Restores into a cluster that is in use without asking.")
        private boolean confirmed;

        @Mixin
        private ServerOptions options = new ServerOptions();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            options.addresses(terminal);
            BackupFile backup = read(terminal);
            RemoteServer server = options.logIn(terminal);
            summary(backup).forEach(terminal::print);
            if (backup.counts().isEmpty()) {
                terminal.print(
                        "warning: the backup is empty but for the administrator. A new cluster writes such a backup,"
                                + " so the data may be in an earlier one");
            }
            try {
                restore(
                        terminal,
                        server,
                        Call.of("POST", OPS + "restore").withFile(backup.path()).withTimeout(ANSWER_MAX));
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

        /** The first attempt is never confirmed, so that the server says what the restore would do. */
        private void restore(Terminal terminal, RemoteServer server, Call call)
                throws IOException, InterruptedException {
            try {
                upload(terminal, server, call);
            } catch (RemoteException e) {
                if (e.status() != 409 || !e.reason().contains(UNCONFIRMED)) {
                    throw e;
                }
                String question = e.reason().substring(e.reason().indexOf(UNCONFIRMED) + UNCONFIRMED.length());
                int effects = question.indexOf(": ") + 1;
                terminal.print(question.substring(0, effects));
                for (String effect : question.substring(effects).strip().split("; ", -1)) {
                    terminal.print("  " + effect);
                }
                confirm(terminal, server);
                upload(terminal, server, call.with("confirmed", true));
            }
        }

        private void confirm(Terminal terminal, RemoteServer server) throws IOException {
            if (confirmed) {
                return;
            }
            if (!terminal.attached().contains(Terminal.Channel.IN)) {
                throw new CommandFailure(
                        "no terminal to ask at (expected: --yes); nothing was changed at " + server.address());
            }
            if (!terminal.confirm("Restore into the cluster at " + server.address() + "?")) {
                throw new CommandFailure("not confirmed; nothing was changed");
            }
        }

        private static void upload(Terminal terminal, RemoteServer server, Call call)
                throws IOException, InterruptedException {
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

    /** Verifies the backup. A pipe can be read only once, so it is copied into a file first. */
    BackupFile read(Terminal terminal) throws IOException {
        if (isStandardStream()) {
            if (terminal.attached().contains(Terminal.Channel.IN)) {
                throw new CommandFailure("-: standard input is a terminal (expected: a pipe or a file)");
            }
            return copyOf(terminal.in());
        }
        if (Files.isDirectory(file)) {
            throw new CommandFailure(file + ": is a directory (expected: a backup file)");
        }
        if (Files.isRegularFile(file)) {
            return BackupFile.check(file, file.toString());
        }
        try (InputStream pipe = Files.newInputStream(file)) {
            return copyOf(pipe);
        }
    }

    BackupFile copyOf(InputStream pipe) throws IOException {
        Path copy = temporaryFile();
        try (OutputStream out = Files.newOutputStream(copy)) {
            BackupFile.copy(pipe, out);
        }
        return BackupFile.check(copy, file.toString());
    }

    /** Only its owner can read it, and it also goes if the command is interrupted. */
    private static Path temporaryFile() throws IOException {
        Path temporary = Files.createTempFile("registry-backup.", ".tmp");
        temporary.toFile().deleteOnExit();
        return temporary;
    }

    private static List<String> summary(BackupFile backup) {
        BackupCounts counts = backup.counts();
        String content = "backup of cluster " + backup.source().cluster() + " by node "
                + backup.source().node() + " at "
                + Instant.ofEpochMilli(backup.source().madeMillis()) + ": "
                + counts.services() + " services, " + counts.instances() + " instances, " + counts.overrides()
                + " overrides, " + counts.namespaces() + " namespaces, " + counts.switches() + " switches, "
                + counts.users() + " users, " + counts.configuration() + " configuration entries"
                + (counts.versions() == 0 ? "" : ", " + counts.versions() + " versions")
                + (counts.tokens() == 0 ? "" : ", " + counts.tokens() + " API tokens")
                + (counts.grayReleases() == 0 ? "" : ", " + counts.grayReleases() + " gray releases");
        return List.of(content, whole(backup.checksum()));
    }

    private static String whole(String checksum) {
        return "sha-256 " + checksum + ", whole";
    }
}

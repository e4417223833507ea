package io.registry.server.cli;

import io.registry.server.storage.AtomicFile;
import io.registry.server.storage.BackupCounts;
import io.registry.server.storage.BackupFile;
import io.registry.server.storage.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Creates, restores and verifies backups. Exits with 0 on success, 1 on failure and 2 on a usage error. */
public final class BackupCommand {

    static final String USAGE = """
            usage: java -jar registry-server.jar backup [--server=HOST:PORT] [--user=NAME] [--allow-stale] FILE
                   java -jar registry-server.jar restore [--server=HOST:PORT] [--user=NAME] FILE
                   java -jar registry-server.jar verify-backup FILE
            The password of the user, nacos unless named, is in the environment variable REGISTRY_ACCESS_ADMIN_PASSWORD,
            or asked for.""";

    private static final List<String> COMMANDS = List.of("backup", "restore", "verify-backup");
    private static final String OPS = "/nacos/v3/admin/core/ops/";
    private static final Pattern PROGRESS = Pattern.compile("\"done\":(\\d+),\"total\":(\\d+)");
    private static final Duration ANSWER_MAX = Duration.ofMinutes(30);
    private static final int CHUNK = 1 << 16;

    /** How much of an error response is printed. */
    private static final int REFUSAL_BYTES_MAX = 4_096;

    private final PrintStream out;

    private BackupCommand(PrintStream out) {
        this.out = out;
    }

    /** Returns whether the arguments begin with one of these commands. */
    public static boolean isMeant(String[] args) {
        return args.length > 0 && COMMANDS.contains(args[0]);
    }

    /** Runs the command, prints to standard output, and returns the exit status. */
    public static int run(String[] args) {
        return new BackupCommand(System.out).status(args);
    }

    private int status(String[] args) {
        List<String> rest = new ArrayList<>(Arrays.asList(args).subList(1, args.length));
        boolean calls = !args[0].equals("verify-backup");
        String server = calls ? AdminClient.option(rest, AdminClient.SERVER, "127.0.0.1:8848") : "";
        String user = calls ? AdminClient.option(rest, AdminClient.USER, "nacos") : "";
        boolean stale = args[0].equals("backup") && rest.remove("--allow-stale");
        if (rest.size() != 1 || rest.get(0).startsWith("-")) {
            out.println(USAGE);
            return 2;
        }
        try {
            Path file = Path.of(rest.get(0));
            URI base = AdminClient.at(server, OPS);
            switch (args[0]) {
                case "backup" -> backup(new AdminClient(base, AdminClient.authorization(user)), file, stale);
                case "restore" -> restore(new AdminClient(base, AdminClient.authorization(user)), file);
                default -> show(BackupFile.check(file, file.toString()));
            }
            return 0;
        } catch (CommandFailure e) {
            out.println(args[0] + " failed: " + e.getMessage());
        } catch (NoSuchFileException e) {
            out.println(args[0] + " failed: " + e.getFile() + ": no such file");
        } catch (IOException e) {
            out.println(args[0] + " failed: " + (e.getMessage() == null ? e.toString() : e.getMessage()));
        } catch (IllegalArgumentException e) {
            out.println(args[0] + ": " + e.getMessage() + "\n" + USAGE);
            return 2;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            out.println(args[0] + " failed: interrupted");
        }
        return 1;
    }

    private void backup(AdminClient client, Path file, boolean allowStale) throws IOException, InterruptedException {
        if (Files.exists(file)) {
            throw new CommandFailure(file + ": already exists (expected: the name of a new file)");
        }
        HttpRequest request = client.request(allowStale ? "backup?allowStale=true" : "backup")
                .timeout(ANSWER_MAX)
                .build();
        HttpResponse<InputStream> response = AdminClient.send(request, HttpResponse.BodyHandlers.ofInputStream());
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (InputStream in = response.body()) {
            if (response.statusCode() != 200) {
                throw AdminClient.refused(
                        response.statusCode(), new String(in.readNBytes(REFUSAL_BYTES_MAX), StandardCharsets.UTF_8));
            }
            save(in, response.headers().firstValueAsLong("Content-Length").orElse(0), temporary);
            BackupFile backup = BackupFile.check(temporary, file.toString());
            AtomicFile.replace(temporary, file);
            show(backup);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void save(InputStream in, long length, Path file) throws IOException {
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
                    out.println("backup: " + done + " of " + length + " bytes");
                }
            }
            saved.force(true);
        }
    }

    private void restore(AdminClient client, Path file) throws IOException, InterruptedException {
        BackupFile backup = BackupFile.check(file, file.toString());
        show(backup);
        HttpRequest request = client.request("restore")
                .timeout(ANSWER_MAX)
                .header("Content-Type", "application/octet-stream")
                .POST(HttpRequest.BodyPublishers.ofFile(file))
                .build();
        HttpClient http = AdminClient.http();
        CompletableFuture<HttpResponse<String>> answer = http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        String shown = "";
        while (true) {
            try {
                HttpResponse<String> response = answer.get(500, TimeUnit.MILLISECONDS);
                if (response.statusCode() != 200) {
                    throw AdminClient.refused(response.statusCode(), response.body());
                }
                out.println("restore: " + backup.counts().changes() + " of "
                        + backup.counts().changes() + " changes");
                out.println("restored: " + file);
                return;
            } catch (TimeoutException e) {
                String now = progress(http, client);
                if (!now.equals(shown)) {
                    out.println("restore: " + now);
                }
                shown = now;
            } catch (ExecutionException e) {
                throw AdminClient.unreachable(request, e.getCause() == null ? e : e.getCause());
            }
        }
    }

    private static String progress(HttpClient http, AdminClient client) throws InterruptedException {
        HttpRequest request =
                client.request("restore").timeout(AdminClient.CONNECT_MAX).build();
        try {
            Matcher progress = PROGRESS.matcher(
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body());
            return progress.find() && !progress.group(2).equals("0")
                    ? progress.group(1) + " of " + progress.group(2) + " changes"
                    : "in progress";
        } catch (IOException e) {
            // The restore request reports the error.
            return "in progress";
        }
    }

    private void show(BackupFile backup) {
        BackupCounts counts = backup.counts();
        out.println("backup of cluster " + backup.source().cluster() + " by node "
                + backup.source().node() + " at "
                + Instant.ofEpochMilli(backup.source().madeMillis()) + ": "
                + counts.services() + " services, " + counts.instances() + " instances, " + counts.overrides()
                + " overrides, " + counts.namespaces() + " namespaces, " + counts.switches() + " switches, "
                + counts.users() + " users, " + counts.configuration() + " configuration entries");
        out.println("sha-256 " + backup.checksum() + ", whole");
    }
}

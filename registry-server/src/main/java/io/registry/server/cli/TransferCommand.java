package io.registry.server.cli;

import io.registry.server.cli.transfer.Options;
import io.registry.server.cli.transfer.Options.Part;
import io.registry.server.cli.transfer.Transfer;
import io.registry.server.codec.UntrustedText;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.remote.RemoteServer.Product;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies from another registry into a running server, or its entries back. Exits with 0 if the target has every item, 1
 * if it lacks any, and 2 if the command could not finish.
 */
public final class TransferCommand {

    static final String USAGE = """
            usage: java -jar registry-server.jar import --from=HOST:PORT|URL [--only=entries,services,users] [--history] [OPTION]...
                   java -jar registry-server.jar export --to=HOST:PORT|URL [OPTION]...
            import copies from a running Nacos, or another registry, into this server. export copies entries back.
              --server=HOST:PORT|URL --user=NAME   this server; its password is in REGISTRY_ACCESS_ADMIN_PASSWORD
              --remote-user=NAME                   the user of the other side; its password is in REGISTRY_REMOTE_PASSWORD
              --namespaces=ID,...                  only these
              --dry-run                            prints the plan, and writes nothing
              --overwrite [--keep-newer]           replaces what differs [but no entry that the target changed later]
              --recreate                           also copies what was deleted at the target since an earlier run
              --known-as=HOST:PORT,...             the addresses that the other side had in earlier runs
              --follow [--interval=SECONDS]        then copies changes of entries, until it is stopped
            Exits with 1 if the target lacks anything, and with 2 if the command could not finish.""";

    public static final String REMOTE_PASSWORD = "REGISTRY_REMOTE_PASSWORD";
    private static final List<String> OPTIONS =
            List.of("--server", "--user", "--remote-user", "--namespaces", "--interval", "--known-as");
    private static final List<String> FLAGS =
            List.of("--dry-run", "--overwrite", "--keep-newer", "--recreate", "--follow");
    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

    /** Fits the longest text of Nacos, 10 MB, in JSON. Longer lists are read in pages. */
    private static final int RESPONSE_BYTES_MAX = 32 << 20;

    private static final int INTERVAL_MAX_SECONDS = 3_600;
    private static final int LINE_MAX = 2_000;

    /** Names come from the other side, and must not steer a terminal or forge a line. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private static final Pattern DUMP = Pattern.compile("(?i)\\.sql(?:\\.(?:gz|bz2|xz|zip))?$");

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    private final PrintStream out;
    private final Map<String, String> environment;

    private TransferCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        this.environment = environment;
    }

    /** Returns whether the arguments begin with one of these commands. */
    public static boolean isMeant(String[] args) {
        return args.length > 0 && List.of("import", "export").contains(args[0]);
    }

    /** Runs the command, prints to standard output, and returns the exit status. */
    public static int run(String[] args) {
        return run(args, System.out, System.getenv());
    }

    static int run(String[] args, PrintStream out, Map<String, String> environment) {
        return new TransferCommand(out, environment).status(args);
    }

    private int status(String[] args) {
        try {
            return transfer(args) ? 0 : 1;
        } catch (IOException e) {
            print(args[0] + " failed: " + CommandFailure.describe(e));
        } catch (UsageError e) {
            out.println(args[0] + ": " + e.getMessage() + "\n" + USAGE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            print(args[0] + " failed: interrupted");
        }
        return 2;
    }

    private boolean transfer(String[] args) throws UsageError, IOException, InterruptedException {
        boolean imports = args[0].equals("import");
        String remoteOption = imports ? "--from" : "--to";
        Arguments arguments = imports
                ? new Arguments(args, with(OPTIONS, remoteOption, "--only"), with(FLAGS, "--history"))
                : new Arguments(args, with(OPTIONS, remoteOption), FLAGS);
        arguments.requireNoOperand();
        if (!arguments.has(remoteOption)) {
            throw new UsageError(remoteOption + ": missing (expected: the HTTP port of the other registry)");
        }
        String named = arguments.option(remoteOption, "");
        if (imports && DUMP.matcher(named).find()) {
            throw new UsageError("--from: a file (expected: a running registry; for a SQL dump see"
                    + " docs/reference/import.md#from-a-database-dump)");
        }
        Options options = options(arguments, imports);
        Duration interval = interval(arguments);
        AdminClient admin = AdminClient.of(arguments);
        URI remoteUrl = ServerUrl.parse(remoteOption, named, "--remote-user", REMOTE_PASSWORD);
        if (remoteUrl.equals(admin.base())) {
            throw new UsageError(remoteOption + ": the same as --server (expected: another registry)");
        }
        RemoteServer own = own(admin);
        RemoteServer remote = remote(remoteUrl, arguments);
        RemoteServer source = imports ? remote : own;
        RemoteServer target = imports ? own : remote;
        print("source: " + source);
        print("target: " + target);
        try (Transfer transfer = new Transfer(source, target, options, this::print)) {
            boolean complete = transfer.run();
            if (arguments.has("--follow")) {
                print("following changes of entries every " + interval.toSeconds() + " s, until Ctrl-C");
                print(
                        options.overwrite()
                                ? "an entry that is deleted at the source is deleted at the target; an edit at the target stays until the source changes that entry"
                                : "an entry that is deleted at the source, or edited at the target, stays as it is at the target");
                transfer.follow(
                        interval, line -> print(TIME.format(LocalTime.now(ZoneId.systemDefault())) + " " + line));
            }
            return complete;
        }
    }

    private static List<String> with(List<String> names, String... more) {
        return Stream.concat(Stream.of(more), names.stream()).toList();
    }

    private static Options options(Arguments arguments, boolean imports) throws UsageError {
        Set<Part> parts = imports ? parts(arguments) : Set.of(Part.ENTRIES);
        requireFor(arguments, "--keep-newer", arguments.has("--overwrite"), "--overwrite");
        requireFor(arguments, "--interval", arguments.has("--follow"), "--follow");
        requireFor(arguments, "--follow", !arguments.has("--dry-run"), "a real run, not --dry-run");
        if (arguments.has("--recreate") && arguments.has("--follow")) {
            throw new UsageError("--recreate: would undo every deletion (expected: a single run, not --follow)");
        }
        for (String option : List.of("--follow", "--history", "--keep-newer")) {
            requireFor(arguments, option, parts.contains(Part.ENTRIES), "entries in --only");
        }
        requireFor(arguments, "--namespaces", !parts.equals(Set.of(Part.USERS)), "entries or services in --only");
        return new Options(
                imports,
                parts,
                words(
                        arguments,
                        "--namespaces",
                        "[\\w-]+",
                        "ids with commas between them, and public for the default namespace"),
                arguments.has("--history"),
                arguments.has("--dry-run"),
                arguments.has("--overwrite"),
                arguments.has("--keep-newer"),
                arguments.has("--recreate"),
                arguments.has("--follow"),
                words(arguments, "--known-as", "[\\w.:%\\[\\]-]+", "HOST:PORT, or several with commas between them"));
    }

    private static Set<String> words(Arguments arguments, String option, String form, String expected)
            throws UsageError {
        Set<String> words = new TreeSet<>();
        if (arguments.has(option)) {
            for (String word : arguments.option(option, "").split(",", -1)) {
                if (!word.strip().matches(form)) {
                    throw new UsageError(option + ": '" + word + "' (expected: " + expected + ")");
                }
                words.add(word.strip());
            }
        }
        return words;
    }

    private static void requireFor(Arguments arguments, String option, boolean holds, String what) throws UsageError {
        if (arguments.has(option) && !holds) {
            throw new UsageError(option + ": has no effect (expected: only with " + what + ")");
        }
    }

    private static Set<Part> parts(Arguments arguments) throws UsageError {
        Set<Part> parts = EnumSet.noneOf(Part.class);
        for (String name : arguments.option("--only", "entries,services,users").split(",", -1)) {
            try {
                parts.add(Part.valueOf(name.strip().toUpperCase(Locale.ROOT)));
            } catch (IllegalArgumentException e) {
                throw new UsageError("--only: '" + name + "' (expected: entries, services or users)");
            }
        }
        return parts;
    }

    private static Duration interval(Arguments arguments) throws UsageError {
        String text = arguments.option("--interval", "5");
        if (!text.matches("[1-9]\\d{0,3}") || Integer.parseInt(text) > INTERVAL_MAX_SECONDS) {
            throw new UsageError("--interval: " + text + " (expected: seconds from 1 to " + INTERVAL_MAX_SECONDS + ")");
        }
        return Duration.ofSeconds(Integer.parseInt(text));
    }

    /** Looks before it logs in, so that swapped addresses send no password to the wrong side. */
    private RemoteServer own(AdminClient admin) throws IOException, InterruptedException {
        RemoteServer server = connect("--server", admin.base());
        if (server.product() != Product.REGISTRY) {
            throw new CommandFailure("--server: " + server + " (expected: this registry; export --to writes to Nacos)");
        }
        return logIn(server, admin.user(), AdminClient.PASSWORD);
    }

    /** Nacos may need no login, and then may have no user. */
    private RemoteServer remote(URI url, Arguments arguments) throws IOException, InterruptedException {
        RemoteServer server = connect(arguments.has("--from") ? "--from" : "--to", url);
        boolean logsIn = arguments.has("--remote-user")
                || !environment.getOrDefault(REMOTE_PASSWORD, "").isEmpty()
                || server.needsLogin();
        try {
            return logsIn ? logIn(server, arguments.option("--remote-user", "nacos"), REMOTE_PASSWORD) : server;
        } catch (CommandFailure | RemoteException e) {
            if (server.needsLogin()) {
                throw e;
            }
            print("note: the login at " + server.address() + " failed, but it needs none; going on without one");
            return server;
        }
    }

    private static RemoteServer connect(String option, URI url) throws CommandFailure, InterruptedException {
        try {
            return RemoteServer.at(new RemoteServer.Endpoint(AdminClient.http(), url, ANSWER_MAX, RESPONSE_BYTES_MAX));
        } catch (RemoteException e) {
            throw new CommandFailure(
                    e.getMessage() + " (expected: the HTTP port of a running server in " + option + ")");
        }
    }

    private RemoteServer logIn(RemoteServer server, String user, String variable)
            throws IOException, InterruptedException {
        String password = AdminClient.readPassword(environment, variable, user + " at " + server.address());
        try {
            return server.loggedIn(user, password);
        } catch (RemoteException e) {
            String trimmed = AdminClient.trimmed(password);
            if (e.isDenial() && !trimmed.equals(password)) {
                return server.loggedIn(user, trimmed);
            }
            throw new CommandFailure(e.getMessage() + " (expected: the password of " + user + " in " + variable + ")");
        }
    }

    private void print(String line) {
        String start = UntrustedText.truncate(line, LINE_MAX);
        out.println(UNPRINTABLE.matcher(start).replaceAll("?"));
    }
}

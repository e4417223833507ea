package io.registry.server.cli;

import io.registry.api.error.RegistryException;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Printable;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.ProxyVariables;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The table of commands. Only the class of the one that is named is loaded, since each run starts a JVM. */
public final class Commands {

    private static final int HELP_WIDTH = 100;
    private static final int NAME_WIDTH = 21;

    /** The options of many commands that take a value. Before the command, any other needs the form --name=value. */
    private static final Set<String> SHARED_OPTIONS =
            Set.of("-n", "--namespace", "-g", "--group", "--server", "--user", "--token", "--ca-file", "--context");

    /** {@code type} names a {@link Subcommand} below this package, and is null for a group of commands. */
    private record Row(String name, @Nullable String type, String summary, List<Row> members) {
        Class<?> load() {
            return Objects.requireNonNull(
                    Class.forName(Commands.class.getModule(), Commands.class.getPackageName() + "." + type), type);
        }
    }

    /** The commands under one heading of the help. */
    private record Task(String heading, List<Row> rows) {}

    private Commands() {}

    private static Row root() {
        return group(
                "registry",
                "",
                tasks().stream().flatMap(task -> task.rows().stream()).toArray(Row[]::new));
    }

    private static Task task(String heading, Row... rows) {
        return new Task(heading, List.of(rows));
    }

    private static List<Task> tasks() {
        return List.of(
                task(
                        "Look at services",
                        row("services", "naming.ServicesCommand"),
                        row("instances", "naming.InstancesCommand"),
                        row("clients", "ClientsCommand"),
                        row("explain", "naming.ExplainCommand")),
                task(
                        "Control traffic",
                        row("disable", "naming.InstanceCommand$Disable"),
                        row("enable", "naming.InstanceCommand$Enable"),
                        row("drain", "naming.DrainCommand$Drain"),
                        row("undrain", "naming.DrainCommand$Undrain"),
                        group(
                                "zone",
                                "Defines zones by their networks.",
                                row("list", "naming.ZoneCommand$ListAll"),
                                row("put", "naming.ZoneCommand$Put"),
                                row("delete", "naming.ZoneCommand$Delete")),
                        group(
                                "traffic",
                                "Sets the rules that keep calls in their zone and warm up new instances.",
                                row("list", "naming.TrafficCommands$ListAll"),
                                row("show", "naming.TrafficCommands$Show"),
                                row("set", "naming.TrafficCommands$SetRule"),
                                row("unset", "naming.TrafficCommands$UnsetRule"),
                                row("set-default", "naming.TrafficCommands$SetDefault"),
                                row("unset-default", "naming.TrafficCommands$UnsetDefault")),
                        group(
                                "check",
                                "Sets the health checks that take sick ephemeral instances out of traffic.",
                                row("list", "naming.CheckCommands$ListAll"),
                                row("set", "naming.CheckCommands$SetCheck"),
                                row("unset", "naming.CheckCommands$UnsetCheck"),
                                row("set-default", "naming.CheckCommands$SetDefault"),
                                row("unset-default", "naming.CheckCommands$UnsetDefault"))),
                task(
                        "Manage configuration and access",
                        group(
                                "config",
                                "Reads and writes configuration entries, one by one or as a folder.",
                                row("list", "config.ListCommand"),
                                row("grep", "config.GrepCommand"),
                                row("compare", "config.CompareCommand"),
                                row("get", "config.EntryCommand$Get"),
                                row("put", "config.EntryCommand$Put"),
                                row("edit", "config.EditCommand"),
                                row("delete", "config.EntryCommand$Delete"),
                                row("lost", "config.LostCommand"),
                                row("listeners", "config.GrayCommand$ListListeners"),
                                row("history", "config.HistoryCommand"),
                                row("rollback", "config.RollbackCommand"),
                                row("undo", "config.UndoCommand"),
                                row("rewind", "config.RewindCommand"),
                                group(
                                        "gray",
                                        "Releases a new version of an entry to some clients first.",
                                        row("list", "config.GrayCommand$ListAll"),
                                        row("get", "config.GrayCommand$Text"),
                                        row("start", "config.GrayCommand$Start"),
                                        row("widen", "config.GrayCommand$Widen"),
                                        row("listeners", "config.GrayCommand$ListListeners"),
                                        row("promote", "config.GrayCommand$Promote"),
                                        row("stop", "config.GrayCommand$Stop")),
                                row("pull", "config.PullCommand"),
                                row("diff", "config.FolderCommand$Diff"),
                                row("apply", "config.FolderCommand$Apply")),
                        group(
                                "namespace",
                                "Creates, lists and deletes namespaces.",
                                row("create", "access.NamespaceCommand$Create"),
                                row("list", "access.NamespaceCommand$ListAll"),
                                row("delete", "access.NamespaceCommand$Delete")),
                        row("whoami", "access.WhoamiCommand"),
                        group(
                                "user",
                                "Creates, lists and deletes users, and changes passwords.",
                                row("create", "access.UserCommand$Create"),
                                row("list", "access.UserCommand$ListAll"),
                                row("password", "access.UserCommand$Password"),
                                row("delete", "access.UserCommand$Delete")),
                        group(
                                "role",
                                "Gives roles to users, and takes them away.",
                                row("assign", "access.RoleCommand$Assign"),
                                row("list", "access.RoleCommand$ListAll"),
                                row("unassign", "access.RoleCommand$Unassign")),
                        group(
                                "permission",
                                "Grants, lists and revokes the permissions of roles.",
                                row("grant", "access.PermissionCommand$Grant"),
                                row("list", "access.PermissionCommand$ListAll"),
                                row("revoke", "access.PermissionCommand$Revoke")),
                        group(
                                "token",
                                "Creates, lists and revokes API tokens.",
                                row("create", "TokenCommand$Create"),
                                row("list", "TokenCommand$ListAll"),
                                row("revoke", "TokenCommand$Revoke"))),
                task(
                        "Run a cluster",
                        row("members", "MembersCommand"),
                        row("status", "StatusCommand"),
                        group(
                                "upgrade",
                                "Ends an upgrade, which can close the way back.",
                                row("finalize", "FinalizeCommand"))),
                task(
                        "Back up and recover",
                        row("backup", "BackupCommands$Backup"),
                        row("verify-backup", "BackupCommands$Verify"),
                        row("restore", "BackupCommands$Restore"),
                        row("force-new-cluster", "ForceNewClusterCommand")),
                task(
                        "Move from Nacos, or back",
                        row("import", "TransferCommand$Import"),
                        row("export", "TransferCommand$Export")),
                task(
                        "Set up your shell",
                        group(
                                "context",
                                "Gives names to servers, and chooses the one to use.",
                                row("set", "ContextCommand$Define"),
                                row("use", "ContextCommand$Use"),
                                row("list", "ContextCommand$ListAll"),
                                row("delete", "ContextCommand$Delete")),
                        row("login", "LoginCommand$In"),
                        row("logout", "LoginCommand$Out"),
                        row("completion", "Commands$Completion")));
    }

    private static Row group(String name, String summary, Row... members) {
        return new Row(name, null, summary, List.of(members));
    }

    private static Row row(String name, String type) {
        return new Row(name, type, "", List.of());
    }

    @Command(
            description = {
                "Prints the completion script for bash and zsh.",
                "Load it with: source <(registry completion)"
            },
            footer = "registry completion")
    static final class Completion implements Subcommand {
        @Override
        public int run(Terminal terminal) {
            terminal.out().print(AutoComplete.bash("registry", parser(List.of())));
            return 0;
        }
    }

    /** Returns whether the arguments ask for anything but a server. */
    public static boolean isMeant(String[] args) {
        return namesCommand(args) || AboutCommand.isMeant(args);
    }

    /** Also for a misspelled command. A malformed setting is left to the server, which says what is wrong with it. */
    private static boolean namesCommand(String[] args) {
        for (String word : args) {
            // Only settings have a dot in their name.
            if (word.split("=", 2)[0].contains(".")) {
                return false;
            }
            if (!word.startsWith("-") || SHARED_OPTIONS.contains(word)) {
                return true;
            }
        }
        return false;
    }

    /** Moves options behind the words that name the command, and reads "help COMMAND" as "COMMAND --help". */
    private static List<String> commandFirst(String[] args) {
        List<String> words = new ArrayList<>();
        List<String> options = new ArrayList<>();
        Row row = root();
        boolean help = false;
        int next = 0;
        while (row.type() == null && next < args.length) {
            String word = args[next++];
            if (word.equals("help") || AboutCommand.HELP_FLAGS.contains(word)) {
                help = true;
            } else if (word.startsWith("-")) {
                options.add(word);
                if (SHARED_OPTIONS.contains(word) && next < args.length) {
                    options.add(args[next++]);
                }
            } else {
                words.add(word);
                row = find(row.members(), word);
                if (row == null) {
                    // Without the rest, since picocli overlooks an unknown command beside --help.
                    return words;
                }
            }
        }
        if (help) {
            words.add("--help");
            return words;
        }
        words.addAll(options);
        words.addAll(List.of(args).subList(next, args.length));
        return words;
    }

    private static @Nullable Row find(List<Row> rows, String name) {
        for (Row row : rows) {
            if (row.name().equals(name)) {
                return row;
            }
        }
        return null;
    }

    /** Runs a command, and ends the process. */
    public static void runAndExit(String[] args) {
        System.setProperty("picocli.converters.excludes", "java.sql.*,java.time.*");
        // It would search all jars for Groovy.
        System.setProperty("picocli.disable.closures", "true");
        ProxyVariables.allowLogins();
        int code = run(args, Terminal.ofProcess());
        // The JVM would wait 300 ms for the selector thread of the HTTP client, which Java 17 cannot close.
        Thread.currentThread().getThreadGroup().interrupt();
        System.exit(code);
    }

    /** Returns the exit code. */
    public static int run(String[] args, Terminal terminal) {
        if (!namesCommand(args)) {
            terminal.out().println(AboutCommand.answer(args));
            return answered(args, word -> word.startsWith("-"), 0, terminal);
        }
        List<String> words = commandFirst(args);
        ParseResult parsed;
        try {
            parsed = parser(words).parseArgs(words.toArray(String[]::new));
        } catch (ParameterException e) {
            return refuse(e.getCommandLine(), UsageErrors.describe(e, words), terminal);
        }
        while (parsed.hasSubcommand() && !parsed.isUsageHelpRequested()) {
            parsed = parsed.subcommand();
        }
        CommandLine line = parsed.commandSpec().commandLine();
        if (parsed.isUsageHelpRequested()) {
            terminal.out().println(help(line));
            int names = parsed.commandSpec().qualifiedName().split(" ", -1).length - 1;
            return answered(
                    args, word -> word.equals("help") || AboutCommand.HELP_FLAGS.contains(word), names, terminal);
        }
        return parsed.commandSpec().userObject() instanceof Subcommand command
                ? execute(command, parsed, terminal)
                : refuse(line, UsageErrors.noCommand(parsed.commandSpec()), terminal);
    }

    /**
     * Returns the exit code after the help or the version. With further arguments, as in {@code config apply -h HOST},
     * the caller may have meant the command to run.
     */
    private static int answered(String[] args, Predicate<String> asks, int names, Terminal terminal) {
        if (Arrays.stream(args).filter(asks.negate()).count() <= names) {
            return 0;
        }
        terminal.note("nothing was done, since an option asks for the help or the version");
        return Subcommand.ERROR;
    }

    /** Returns null for a command that calls no server. */
    private static @Nullable ServerOptions connection(CommandSpec spec) {
        for (CommandSpec mixin : spec.mixins().values()) {
            ServerOptions found = mixin.userObject() instanceof ServerOptions options ? options : connection(mixin);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Leaves the options of the connection to the general help. Only after parsing. */
    private static CommandLine.Help withoutConnection(CommandLine line) {
        CommandSpec spec = line.getCommandSpec();
        if (connection(spec) != null) {
            connectionHelp()
                    .commandSpec()
                    .options()
                    .forEach(option -> spec.remove(spec.findOption(option.longestName())));
        }
        return line.getHelp();
    }

    static CommandLine.Help connectionHelp() {
        CommandSpec spec = CommandSpec.forAnnotatedObject(new ServerOptions());
        spec.usageMessage().sortOptions(false).width(HELP_WIDTH);
        return new CommandLine.Help(spec, noColours());
    }

    private static int execute(Subcommand command, ParseResult parsed, Terminal terminal) {
        CommandLine line = parsed.commandSpec().commandLine();
        String reason;
        try {
            UsageErrors.check(parsed);
            ServerOptions connection = connection(parsed.commandSpec());
            int code = command.run(connection == null ? terminal : connection.inContext(terminal));
            if (command.printsReport() || !terminal.out().checkError()) {
                return code;
            }
            reason = "cannot write to standard output";
        } catch (UsageError e) {
            return refuse(line, String.valueOf(e.getMessage()), terminal);
        } catch (IOException e) {
            reason = CommandFailure.describe(e);
        } catch (RegistryException e) {
            reason = String.valueOf(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reason = "interrupted";
        } catch (RuntimeException | OutOfMemoryError e) {
            // The JVM's own exit code, 1, would tell a pipeline that the command has an answer.
            reason = e
                    + Arrays.stream(e.getStackTrace())
                            .limit(1)
                            .map(frame -> " at " + frame)
                            .collect(Collectors.joining());
        }
        errors(line, terminal).println(Printable.line(name(line) + " failed: " + reason));
        return command.failureCode();
    }

    private static int refuse(CommandLine line, String reason, Terminal terminal) {
        PrintStream errors = errors(line, terminal);
        errors.println(Printable.line(name(line) + ": " + reason));
        errors.print(
                line.getParent() == null
                        ? AboutCommand.USAGE
                        : withoutConnection(line).fullSynopsis());
        return Subcommand.ERROR;
    }

    private static PrintStream errors(CommandLine line, Terminal terminal) {
        return line.getCommandSpec().userObject() instanceof Subcommand command && command.printsReport()
                ? terminal.out()
                : terminal.err();
    }

    private static String name(CommandLine line) {
        return line.getCommandSpec().qualifiedName().replaceFirst("^registry ", "");
    }

    private static String help(CommandLine line) {
        if (line.getParent() == null) {
            return AboutCommand.help();
        }
        CommandSpec spec = line.getCommandSpec();
        // The footer has the examples, which picocli would wrap and format.
        String[] examples = spec.usageMessage().footer();
        spec.usageMessage().footer(new String[0]);
        withoutConnection(line);
        return line.getUsageMessage().stripTrailing()
                + (examples.length == 0 ? "" : "\n\nExamples:\n  " + String.join("\n  ", examples))
                + (connection(spec) == null
                        ? ""
                        : "\n\n\"registry help\" shows the options that choose the server and the login.");
    }

    /** Returns a line for each command, below the heading of its task. */
    static String list() {
        StringBuilder list = new StringBuilder();
        for (Task task : tasks()) {
            TextTable table = TextTable.forColumns(
                    noColours(),
                    new Column(NAME_WIDTH, 2, Overflow.SPAN),
                    new Column(HELP_WIDTH - NAME_WIDTH, 0, Overflow.WRAP));
            for (Row row : task.rows()) {
                String summary = row.type() == null
                        ? row.summary()
                        : row.load().getAnnotation(Command.class).description()[0];
                table.addRowValues(row.name(), summary);
            }
            list.append('\n').append(task.heading()).append(":\n").append(table);
        }
        return list.toString();
    }

    private static CommandLine.Help.ColorScheme noColours() {
        return CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF);
    }

    static CommandLine parser(List<String> words) {
        return parser(root(), words)
                // Picocli would refuse --text=--wait like --text --wait. UsageErrors tells them apart.
                .setAllowOptionsAsOptionParameters(true)
                .setExpandAtFiles(false)
                .setInterpolateVariables(false)
                .setPosixClusteredShortOptionsAllowed(false)
                .setColorScheme(noColours());
    }

    private static CommandLine parser(Row row, List<String> words) {
        CommandSpec spec = row.type() == null ? CommandSpec.create() : CommandSpec.forAnnotatedObject(row.load());
        if (row.type() == null) {
            spec.usageMessage().description(row.summary());
        }
        spec.name(row.name())
                .addOption(OptionSpec.builder("-h", "-?", "--help")
                        .usageHelp(true)
                        .description("Prints this help.")
                        .build());
        spec.usageMessage()
                .synopsisHeading("usage: ")
                .sortOptions(false)
                .sortSynopsis(false)
                .width(HELP_WIDTH);
        CommandLine line = new CommandLine(spec);
        Row named = words.isEmpty() ? null : find(row.members(), words.get(0));
        for (Row member : named == null ? row.members() : List.of(named)) {
            line.addSubcommand(
                    member.name(), parser(member, named == null ? List.of() : words.subList(1, words.size())));
        }
        return line;
    }
}

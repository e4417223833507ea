package io.registry.server.cli;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Credentials;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(
        description = {
            "Prints the problems of a running cluster, worst first, and the state of an upgrade.",
            "Also prints the time of the latest scheduled backup, and when the certificate expires.",
            "Exits with 1 if one is worse than a notice, and with 2 if the server could not be asked."
        },
        footer = "registry status --context prod")
final class StatusCommand implements Subcommand {

    private static final Call PROBLEMS = Call.get("v3/admin/core/state/problems");
    private static final String BACKUP = "/figures/latestBackupMillis";
    private static final String EXPIRY = "/figures/certificateExpiresAtMillis";

    /** {@code server} has the login that was accepted. */
    private record Answer(RemoteServer server, JsonNode envelope) {
        static Answer of(RemoteServer server) throws RemoteException, InterruptedException {
            return new Answer(server, server.envelope(PROBLEMS));
        }
    }

    @Mixin
    private ServerOptions options = new ServerOptions();

    @Override
    public boolean printsReport() {
        return true;
    }

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        RemoteServer server = options.connect(terminal);
        boolean hasPassword =
                !terminal.variable(ServerOptions.passwordVariable(terminal)).isEmpty();
        Answer answer = ask(server, hasPassword);
        JsonNode problems = answer.envelope().path("data");
        if (!problems.isArray()) {
            throw new CommandFailure(CommandFailure.NO_REGISTRY);
        }
        int status = show(terminal, server.address(), problems);
        try {
            JsonNode summary = answer.server().call(MembersCommand.SUMMARY);
            Collection<JsonNode> members = summary.path("members").values();
            showBackup(terminal, members);
            showCertificate(terminal, members);
            summary.path("notificationTargets").forEach(target -> showTarget(terminal, target));
            showUpgrade(terminal, members);
        } catch (RemoteException e) {
            // A member that is not ready tells its problems and nothing else.
            terminal.note(
                    "the versions, backups and certificates of the members are unknown: " + CommandFailure.ofCall(e));
        }
        return status;
    }

    /** Each backup has the data of the whole cluster, so the newest counts. */
    private static void showBackup(Terminal terminal, Collection<JsonNode> members) {
        members.stream()
                .filter(member -> member.at(BACKUP).isNumber())
                .max(Comparator.comparingLong(member -> member.at(BACKUP).asLong()))
                .ifPresent(newest -> {
                    String time = Table.time(newest.at(BACKUP).asLong());
                    String where = members.size() > 1 ? ", on " + address(newest) : "";
                    terminal.print("Latest scheduled backup: " + (time.isEmpty() ? "none yet" : time + where));
                });
    }

    /** Names the members that tell no expiry, since theirs may come sooner. */
    private static void showCertificate(Terminal terminal, Collection<JsonNode> members) {
        List<String> unknown = members.stream()
                .filter(member -> !member.at(EXPIRY).isNumber())
                .map(StatusCommand::address)
                .toList();
        members.stream()
                .filter(member -> member.at(EXPIRY).isNumber())
                .min(Comparator.comparingLong(member -> member.at(EXPIRY).asLong()))
                .ifPresent(first -> terminal.print("Certificate expiry: "
                        + Table.time(first.at(EXPIRY).asLong())
                        + (members.size() > 1 ? ", first on " + address(first) : "")
                        + (unknown.isEmpty() ? "" : "; unknown for " + String.join(", ", unknown))));
    }

    private static void showTarget(Terminal terminal, JsonNode target) {
        String last = Table.time(target.path("lastMessageMillis").asLong(0));
        terminal.print("Notifications to " + target.path("name").asString("") + " ("
                + target.path("format").asString("") + "): "
                + (last.isEmpty() ? "no message is on record" : "last message at " + last));
    }

    /** Prints nothing unless an upgrade is under way. */
    private static void showUpgrade(Terminal terminal, Collection<JsonNode> members) {
        if (Upgrade.isUnderWay(members)) {
            terminal.print(
                    Upgrade.awaitsFinalizing(members)
                            ? "The upgrade is not finalized: the way back is open until 'registry upgrade finalize'."
                            : "The members run different versions.");
            members.forEach(member -> terminal.print("  " + address(member) + ": " + Upgrade.version(member)));
        }
    }

    private static String address(JsonNode member) {
        return member.path("address").asString("");
    }

    /** A denied call would itself be a problem, so a password that is set goes first. An open server needs no valid one. */
    private static Answer ask(RemoteServer server, boolean hasPassword) throws RemoteException, InterruptedException {
        try {
            return Answer.of(server);
        } catch (RemoteException ofLogin) {
            if (!hasPassword || ofLogin.isUnanswered()) {
                throw ofLogin;
            }
            try {
                return Answer.of(server.as(Credentials.NONE));
            } catch (RemoteException e) {
                throw e.isDenial() ? ofLogin : e;
            }
        }
    }

    private static int show(Terminal terminal, String server, JsonNode problems) {
        if (problems.isEmpty()) {
            terminal.print(server + ": nothing is wrong");
            return 0;
        }
        int status = 0;
        for (JsonNode problem : problems) {
            String severity = problem.path("severity").asString("");
            if (!severity.equals("notice")) {
                status = 1;
            }
            String since = Table.time(problem.path("sinceMillis").asLong(0));
            List<String> members = new ArrayList<>();
            problem.path("members").forEach(member -> members.add(member.asString("")));
            terminal.print(severity.toUpperCase(Locale.ROOT) + " since " + since + ", reported by "
                    + String.join(", ", members));
            terminal.print("  " + problem.path("text").asString(""));
            terminal.print("  " + problem.path("advice").asString(""));
        }
        return status;
    }
}

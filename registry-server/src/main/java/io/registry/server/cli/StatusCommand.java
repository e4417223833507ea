package io.registry.server.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Prints the problems of a running cluster, worst first. Exits with 0 if there are at most notices, 1 if there is a
 * worse problem, and 2 if the request failed.
 */
public final class StatusCommand {

    static final String USAGE = """
            usage: java -jar registry-server.jar status [--server=HOST:PORT|URL] [--user=NAME]
            Prints the problems of a running cluster. Exits with 1 if there are any, and with 2 if the server could not be
            asked.""";

    private static final String PROBLEMS = "v3/admin/core/state/problems";
    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    private final PrintStream out;
    private final Map<String, String> environment;

    private StatusCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        this.environment = environment;
    }

    /** Returns whether the arguments begin with this command. */
    public static boolean isMeant(String[] args) {
        return args.length > 0 && args[0].equals("status");
    }

    /** Runs the command, prints to standard output, and returns the exit status. */
    public static int run(String[] args) {
        return run(args, System.out, System.getenv());
    }

    static int run(String[] args, PrintStream out, Map<String, String> environment) {
        return new StatusCommand(out, environment).status(args);
    }

    private int status(String[] args) {
        try {
            Arguments arguments = new Arguments(args, AdminClient.OPTIONS, List.of());
            arguments.requireNoOperand();
            AdminClient client = AdminClient.of(arguments);
            return show(client.base().getAuthority(), problems(client));
        } catch (IOException e) {
            out.println("status failed: " + CommandFailure.describe(e));
        } catch (UsageError e) {
            out.println("status: " + e.getMessage() + "\n" + USAGE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            out.println("status failed: interrupted");
        }
        return 2;
    }

    /** A denied call would itself be a problem, so a password that is set goes first. An open server needs no valid one. */
    private JsonNode problems(AdminClient anonymous) throws IOException, InterruptedException {
        String password = environment.getOrDefault(AdminClient.PASSWORD, "");
        Refusal ofLogin = null;
        if (!password.isEmpty()) {
            try {
                return anonymous.loggedIn(password, StatusCommand::ask);
            } catch (Refusal e) {
                ofLogin = e;
            }
        }
        try {
            return ask(anonymous);
        } catch (Refusal e) {
            if (!e.isDenial()) {
                throw e;
            }
            if (ofLogin != null) {
                throw ofLogin;
            }
            return anonymous.loggedIn(anonymous.readPassword(), StatusCommand::ask);
        }
    }

    private static JsonNode ask(AdminClient client) throws IOException, InterruptedException {
        HttpRequest request = client.request(PROBLEMS).timeout(ANSWER_MAX).build();
        return AdminClient.data(client.send(request, HttpResponse.BodyHandlers.ofByteArray()));
    }

    private int show(String server, JsonNode problems) {
        if (problems.isEmpty()) {
            out.println(server + ": nothing is wrong");
            return 0;
        }
        int status = 0;
        for (JsonNode problem : problems) {
            String severity = problem.path("severity").asString("");
            if (!severity.equals("notice")) {
                status = 1;
            }
            String since = TIME.format(
                    Instant.ofEpochMilli(problem.path("sinceMillis").asLong(0)).atZone(ZoneId.systemDefault()));
            List<String> members = new ArrayList<>();
            problem.path("members").forEach(member -> members.add(member.asString("")));
            out.println(severity.toUpperCase(Locale.ROOT) + " since " + since + ", reported by "
                    + String.join(", ", members));
            out.println("  " + problem.path("text").asString(""));
            out.println("  " + problem.path("advice").asString(""));
        }
        return status;
    }
}

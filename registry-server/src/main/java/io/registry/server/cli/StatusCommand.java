package io.registry.server.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Prints the problems of a running cluster, worst first. Exits with 0 if there are at most notices, 1 if there is a
 * worse problem, and 2 if the request failed.
 */
public final class StatusCommand {

    static final String USAGE = """
            usage: java -jar registry-server.jar status [--server=HOST:PORT] [--user=NAME]
            Prints the problems of a running cluster. Exits with 1 if there are any, and with 2 if the server could not be
            asked.""";

    private static final String STATE = "/nacos/v3/admin/core/state/";
    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
    private static final Set<Integer> LOGIN_WANTED = Set.of(401, 403);

    private final PrintStream out;

    private StatusCommand(PrintStream out) {
        this.out = out;
    }

    /** Returns whether the arguments begin with this command. */
    public static boolean isMeant(String[] args) {
        return args.length > 0 && args[0].equals("status");
    }

    /** Runs the command, prints to standard output, and returns the exit status. */
    public static int run(String[] args) {
        return new StatusCommand(System.out).status(args);
    }

    private int status(String[] args) {
        List<String> rest = new ArrayList<>(Arrays.asList(args).subList(1, args.length));
        String server = AdminClient.option(rest, AdminClient.SERVER, "127.0.0.1:8848");
        String user = AdminClient.option(rest, AdminClient.USER, "nacos");
        if (!rest.isEmpty()) {
            out.println(USAGE);
            return 2;
        }
        try {
            return show(server, problems(AdminClient.at(server, STATE), user));
        } catch (IOException | JacksonException e) {
            out.println("status failed: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            out.println("status: " + e.getMessage() + "\n" + USAGE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            out.println("status failed: interrupted");
        }
        return 2;
    }

    private static JsonNode problems(URI base, String user) throws IOException, InterruptedException {
        HttpResponse<String> response = ask(new AdminClient(base, null));
        if (LOGIN_WANTED.contains(response.statusCode())) {
            response = ask(new AdminClient(base, AdminClient.authorization(user)));
        }
        if (response.statusCode() != 200) {
            throw AdminClient.refused(response.statusCode(), response.body());
        }
        return JsonMapper.shared().readTree(response.body()).path("data");
    }

    private static HttpResponse<String> ask(AdminClient client) throws IOException, InterruptedException {
        HttpRequest request = client.request("problems").timeout(ANSWER_MAX).build();
        return AdminClient.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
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

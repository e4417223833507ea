package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Durations;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Printable;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Call;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(
        description = {
            "Takes all entries of a namespace back to a point in time, as one change.",
            "Lists them and asks first. Deletes the entries that were created since."
        },
        footer = {
            "registry config rewind -n prod 30m --dry-run --diff",
            "registry config rewind -n prod \"2027-01-05 17:00:00\" --yes --wait"
        })
public final class RewindCommand extends ConfigCommand {

    private static final String PATH = Versions.PATH + "/rewind";
    private static final String NOTHING = "; nothing was changed";

    @Parameters(paramLabel = "TIME", description = "As config history prints it, in ISO 8601, or an age such as 30m.")
    private String time = "";

    @Option(names = "--dry-run", description = "Only lists the entries.")
    private boolean dryRun;

    @Option(names = "--diff", description = "Also prints their differences.")
    private boolean differences;

    @Option(names = "--yes", description = "Rewinds without asking.")
    private boolean confirmed;

    @Option(names = "--even-if-incomplete", description = "Takes back what the history still knows.")
    private boolean evenIfIncomplete;

    @Mixin
    ShowSecrets secrets = new ShowSecrets();

    @Mixin
    ChangeWait wait = new ChangeWait();

    @Mixin
    Format format = new Format();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        wait.check(dryRun);
        long at = millis(Instant.ofEpochMilli(terminal.wallMillis()));
        String within = namespace.get(terminal);
        EntryStore store = storeToChange(terminal, "");
        Map<String, String> params = Map.of("namespaceId", within, "atMillis", Long.toString(at));
        Call preview = Call.get(PATH).with(params).with("consistent", true).with("pageSize", Integer.MAX_VALUE);
        ObjectNode plan =
                EntryStore.retrying(() -> store.server().call(preview)).asObject();
        List<JsonNode> rows = plan.at("/entries/pageItems").valueStream().toList();
        List<Entry> steps = rows.stream()
                .map(Entry::new)
                .filter(row -> !row.field("action").equals("unknown"))
                .toList();
        if (rows.isEmpty()) {
            NamespaceCheck.requireExisting(store, within);
        }
        show(terminal, store, within, rows, steps);
        if (!plan.path("complete").asBoolean(false) && !evenIfIncomplete) {
            throw new CommandFailure("TIME: the history is incomplete at " + Table.time(at)
                    + " (expected: a later time, or --even-if-incomplete)" + NOTHING);
        }
        String what = "the namespace " + within + " to " + Table.time(at);
        if (!dryRun && !steps.isEmpty()) {
            confirm(terminal, what);
            wait.expect(steps.stream()
                    .map(step -> new ListenerWatch(
                            store, step.key(within), null, now -> step.md5().equals(now == null ? "" : now.md5())))
                    .toList());
            JsonNode done = rewind(store, Call.of("POST", PATH).with(params).with("token", Json.text(plan, "token")));
            if (done.has("changeSetId") && steps.size() <= ChangeSet.ENTRIES_MAX) {
                String undo = server.command(terminal, namespace, "config", "undo", Json.text(done, "changeSetId"));
                terminal.note("to undo the change: " + undo);
                plan.put("undo", undo);
                wait.goBackWith(undo);
            } else if (done.has("changeSetId")) {
                terminal.note("config undo takes back at most " + ChangeSet.ENTRIES_MAX
                        + " entries; to undo the change, rewind to a time just before it");
            }
        }
        if (plan.has("grayCount")) {
            terminal.note("gray releases that stay in force: " + plan.path("grayCount"));
        }
        String outcome = steps.isEmpty() ? "unchanged" : dryRun ? "would rewind" : "rewound";
        plan.put("result", outcome).putArray("entries").addAll(rows);
        String line = steps.isEmpty() ? "unchanged since " + Table.time(at) : outcome + " " + what;
        return wait.report(terminal, format, plan.without("token"), line, true);
    }

    private long millis(Instant now) throws UsageError {
        if (time.matches("\\d+[a-z]")) {
            return Math.max(0, now.minus(Durations.parse("TIME", time)).toEpochMilli());
        }
        String refusal = "TIME: " + UntrustedText.truncate(time, 40)
                + " (expected: a past time such as \"2027-01-05 17:00:00\", or an age such as 30m)";
        try {
            Instant at = DateTimeFormatter.ISO_DATE_TIME
                    .withZone(ZoneId.systemDefault())
                    .parse(time.replace(' ', 'T'), Instant::from);
            if (at.isAfter(now) || at.isBefore(Instant.EPOCH)) {
                throw new UsageError(refusal);
            }
            return at.toEpochMilli();
        } catch (DateTimeParseException e) {
            throw new UsageError(refusal);
        }
    }

    private void show(Terminal terminal, EntryStore store, String within, List<JsonNode> rows, List<Entry> steps)
            throws RemoteException, InterruptedException {
        Versions versions = new Versions(store, secrets.masks(terminal));
        for (Entry step : differences ? steps : List.<Entry>of()) {
            ConfigKey key = step.key(within);
            Entry then = step.field("nid").isEmpty()
                    ? null
                    : versions.held(key, step.json().path("nid").asLong(0));
            step.json().asObject().put("diff", versions.difference(key, store.read(key), then));
        }
        if (!format.isJson() && !rows.isEmpty()) {
            steps.forEach(step -> terminal.out().print(Printable.text(step.field("diff"))));
            Table table = new Table().column("ENTRY", row -> new Entry(row).name());
            format.print(terminal, rows, table.column("ACTION", "/action").column("VERSION", "/nid"));
        }
    }

    private void confirm(Terminal terminal, String what) throws IOException {
        if (!confirmed && !terminal.attached().contains(Terminal.Channel.IN)) {
            throw new CommandFailure("no terminal to ask at (expected: --yes)" + NOTHING);
        }
        if (!confirmed && !terminal.confirm("Rewind " + what + "?")) {
            throw new CommandFailure("not confirmed" + NOTHING);
        }
    }

    private JsonNode rewind(EntryStore store, Call call) throws CommandFailure, InterruptedException {
        try {
            JsonNode done = store.server().call(call.with("evenIfIncomplete", evenIfIncomplete));
            store.report("", done);
            return done;
        } catch (RemoteException e) {
            throw new CommandFailure(CommandFailure.ofCall(e)
                    + (e.isInDoubt() ? "; the change may have been made, which --dry-run shows" : NOTHING));
        }
    }
}

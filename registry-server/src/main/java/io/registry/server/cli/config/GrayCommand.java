package io.registry.server.cli.config;

import io.registry.server.cli.config.Listeners.Row;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Table;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.push.ListenerState;
import io.registry.server.core.query.Paging;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.syntax.Masks;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The commands about the gray releases of an entry. */
public abstract class GrayCommand extends EntryCommand {

    private static final String NONE = "Exits with 1 if there is no such release.";

    private static final String NAME = "The name of the release, such as canary.";

    static final class Rule {
        @Option(names = "--addresses", paramLabel = "IP,...", description = "Chooses these addresses and networks.")
        private String addresses = "";

        @Option(names = "--labels", paramLabel = "KEY=A,B", description = "Chooses by labels; && joins conditions.")
        private String labels = "";

        @Option(names = "--percent", paramLabel = "1-100", description = "Chooses this share of the addresses.")
        private String percent = "";

        @Option(names = "--dry-run", description = "Lists the listeners that would get it, and changes nothing.")
        boolean dryRun;

        /** Without an option, the rule of the present release stays. */
        GrayRule get(String name, @Nullable Entry present) throws UsageError {
            Map<GrayRule.Kind, String> given = new HashMap<>(Map.of(
                    GrayRule.Kind.ADDRESSES, addresses, GrayRule.Kind.LABELS, labels, GrayRule.Kind.PERCENT, percent));
            given.values().removeIf(String::isEmpty);
            if (given.isEmpty() && present != null) {
                return present.rule();
            }
            if (given.size() != 1) {
                throw new UsageError("--addresses, --labels or --percent: "
                        + (given.isEmpty() ? "missing" : "several are given") + " (expected: one of them)");
            }
            Map.Entry<GrayRule.Kind, String> only = given.entrySet().iterator().next();
            return GrayRules.of(name, only.getKey(), only.getValue());
        }
    }

    final int report(Terminal terminal, ConfigKey key, String release, String result, ChangeWait wait)
            throws IOException, InterruptedException {
        String line = result + " " + release + " of " + Entry.name(key);
        return wait.report(terminal, format, json(key, result).put("grayName", release), line, false);
    }

    private static int absent(Terminal terminal, ConfigKey key, String release) {
        terminal.note(Entry.name(key) + ": no gray release " + release + " in the namespace " + key.namespace());
        return 1;
    }

    /** Lists all listeners, or with a rule those that it would reach. */
    final int listeners(Terminal terminal, EntryStore store, ConfigKey key, @Nullable GrayRule planned)
            throws IOException, InterruptedException {
        JsonNode answer = store.server().envelope(Listeners.call(store, key, planned, Paging.SIZE_MAX));
        List<JsonNode> rows =
                answer.at("/data/listeners/pageItems").valueStream().toList();
        if (planned == null
                && Json.text(answer.path("data"), "md5").isEmpty()
                && !answer.path("data").has("releases")) {
            // Applications also listen to entries that are yet to be created.
            terminal.note(noSuchEntry(key));
            if (rows.isEmpty()) {
                CommandFailure.requireAllMembers(answer);
                return 1;
            }
        }
        Table table = new Table()
                .column("ADDRESS", "/clientIp")
                .column("APPLICATION", row -> Row.of(row).application());
        if (planned == null) {
            table.column("RELEASE", "/grayName")
                    .column("STATE", row -> row.path("current").asBoolean(false) ? "current" : "behind");
        }
        table.column("LABELS", GrayCommand::labels);
        if (planned == null) {
            table.column("OUTCOME", row -> Row.of(row).state().externalName())
                    .column("REASON", row -> Row.of(row).reason());
        }
        format.print(terminal, rows, table);
        int total = answer.at("/data/listeners/totalCount").asInt(0);
        if (planned != null) {
            terminal.note(share(answer) + " would get it; nothing was changed");
        } else if (!format.isJson() && rows.stream().anyMatch(row -> Row.of(row).state() == ListenerState.RECEIVED)) {
            terminal.note(Listeners.ONLY_RECEIVED);
        }
        if (total > rows.size()) {
            terminal.note("only " + rows.size() + " of " + total + " are listed");
        }
        CommandFailure.requireAllMembers(answer);
        return 0;
    }

    private static String share(JsonNode answer) {
        int all = answer.at("/data/shares")
                .valueStream()
                .mapToInt(share -> share.path("total").asInt(0))
                .sum();
        return answer.at("/data/listeners/totalCount").asInt(0) + " of " + all + " listeners";
    }

    /** Says how many listeners a rule chooses. Ask before the write, which ends the long polls of just those. */
    private static String reach(EntryStore store, ConfigKey key, GrayRule rule) throws InterruptedException {
        try {
            JsonNode answer = store.server().withoutPrompt().envelope(Listeners.call(store, key, rule, 1));
            return share(answer) + " get it"
                    + (answer.path("unreachable").isEmpty() ? "" : ", not counting members that do not answer");
        } catch (RemoteException e) {
            return "cannot tell how many listeners get it: " + CommandFailure.ofCall(e);
        }
    }

    private static String labels(JsonNode listener) {
        return Json.texts(listener.path("labels")).entrySet().stream()
                .map(Object::toString)
                .collect(Collectors.joining(","));
    }

    @Command(
            description = {
                "Lists the gray releases of a namespace, or of an entry.",
                "Exits with 1 if that does not exist."
            },
            footer = "registry config gray list -n prod")
    public static final class ListAll extends ConfigCommand {

        @Parameters(arity = "0..1", paramLabel = "ENTRY", description = "DATA-ID, or GROUP/DATA-ID.")
        private String name = "";

        @Mixin
        ShowSecrets secrets = new ShowSecrets();

        @Mixin
        Format format = new Format();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            String within = namespace.get(terminal);
            EntryStore store = store(terminal);
            ConfigKey key = name.isEmpty() ? null : parse(within, "", name);
            List<Entry> releases = key == null
                    ? store.client().releases(within)
                    : store.client().releases(key);
            if (releases.isEmpty() && key != null && store.read(key) == null) {
                terminal.note(noSuchEntry(key));
                return 1;
            }
            if (releases.isEmpty() && key == null && namespace.isAbsent(terminal, store.server())) {
                return 1;
            }
            for (Entry release : releases) {
                if (release.json().has("content") && !secrets.areShown()) {
                    ConfigKey of = release.key(within);
                    String masked = secrets.masks(terminal).content(of.dataId(), release.text());
                    release.json()
                            .asObject()
                            .put("content", release.isEncrypted() || Draft.isSecret(of) ? Masks.MASK : masked);
                }
            }
            format.print(
                    terminal,
                    releases.stream().map(Entry::json).toList(),
                    new Table()
                            .column("GROUP", "/groupName")
                            .column("DATA ID", "/dataId")
                            .column("NAME", "/grayName")
                            .timeColumn("STARTED", "/createTime")
                            .column("RULE", row -> {
                                GrayRule rule = new Entry(row).rule();
                                return rule.kind().parameter() + " " + rule.expression();
                            }));
            return 0;
        }
    }

    @Command(
            description = {"Prints the text of a gray release.", NONE},
            footer = "registry config gray get ORDERS/orders.yaml canary")
    public static final class Text extends GrayCommand {

        @Parameters(index = "1", paramLabel = "NAME", description = NAME)
        private String release = "";

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            ConfigKey key = key(terminal);
            Entry present = store(terminal).read(key, release);
            return present == null ? absent(terminal, key, release) : print(terminal, present);
        }
    }

    @Command(
            description = {
                "Lists the listeners of an entry, and what each made of the text that is due to it.",
                "Exits with 1 if there is neither such an entry nor a listener."
            },
            footer = "registry config listeners -n prod ORDERS/orders.yaml")
    public static final class ListListeners extends GrayCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            return listeners(terminal, store(terminal), key(terminal), null);
        }
    }

    @Command(
            description = {
                "Gives a text to the clients that a rule chooses.",
                "For a release that exists, the rule may be left out."
            },
            footer = "registry config gray start ORDERS/orders.yaml canary orders.yaml --percent 5 --wait")
    public static final class Start extends GrayCommand {

        @Parameters(index = "1", paramLabel = "NAME", description = NAME)
        private String release = "";

        @Parameters(index = "2", arity = "0..1", paramLabel = "FILE", description = "Default: standard input.")
        private Path file = Path.of("-");

        @Option(names = "--text", paramLabel = "TEXT", description = "The text, instead of a file.")
        private String text = "";

        @Mixin
        Rule options = new Rule();

        @Mixin
        Message message = new Message();

        @Mixin
        SyntaxCheck syntax = new SyntaxCheck();

        @Mixin
        ChangeWait wait = new ChangeWait();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            wait.check(options.dryRun);
            ConfigKey key = key(terminal);
            EntryStore store = storeToChange(terminal, message.text);
            Entry present = store.read(key, release);
            GrayRule rule = options.get(release, present);
            Entry before = present == null ? readForWrite(terminal, store, key) : present;
            if (before == null) {
                terminal.note(noSuchEntry(key) + "; a promotion would create it");
            }
            if (options.dryRun && text.isEmpty() && file.toString().equals("-")) {
                return listeners(terminal, store, key, rule);
            }
            Draft draft = new Draft(key, content(terminal, file, text), Map.of());
            draft.check(before, !syntax.off, terminal);
            if (options.dryRun) {
                return listeners(terminal, store, key, rule);
            }
            String reach = reach(store, key, rule);
            wait.expect(List.of(new ListenerWatch(store, key, rule, now -> now != null && draft.hasTextOf(now))));
            boolean written = store.putRelease(key, rule, draft.params(before), present, draft::matches);
            terminal.note(reach);
            return report(
                    terminal, key, release, !written ? "unchanged" : present == null ? "started" : "updated", wait);
        }
    }

    @Command(
            description = {"Gives a gray release another rule, wider or not. Its text stays.", NONE},
            footer = "registry config gray widen ORDERS/orders.yaml canary --percent 50 --wait")
    public static final class Widen extends GrayCommand {

        @Parameters(index = "1", paramLabel = "NAME", description = NAME)
        private String release = "";

        @Mixin
        Rule options = new Rule();

        @Mixin
        Message message = new Message();

        @Mixin
        ChangeWait wait = new ChangeWait();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            wait.check(options.dryRun);
            ConfigKey key = key(terminal);
            GrayRule rule = options.get(release, null);
            EntryStore store = storeToChange(terminal, message.text);
            Entry present = store.read(key, release);
            if (present == null) {
                return absent(terminal, key, release);
            }
            if (options.dryRun) {
                return listeners(terminal, store, key, rule);
            }
            String reach = reach(store, key, rule);
            Predicate<Entry> hasText = now -> now.md5().equals(present.md5());
            wait.expect(List.of(new ListenerWatch(store, key, rule, now -> now != null && hasText.test(now))));
            boolean written = store.putRelease(key, rule, Map.of(), present, hasText);
            terminal.note(reach);
            return report(terminal, key, release, written ? "updated" : "unchanged", wait);
        }
    }

    @Command(
            description = {"Makes the text of a gray release the base text, and ends the release.", NONE},
            footer = "registry config gray promote ORDERS/orders.yaml canary")
    public static final class Promote extends GrayCommand {

        @Parameters(index = "1", paramLabel = "NAME", description = NAME)
        private String release = "";

        @Option(names = "--cas", paramLabel = "MD5", description = "Only promotes the text that has this MD5.")
        private String md5 = "";

        @Option(names = "--yes", description = "Also replaces a change of the entry made after the release began.")
        private boolean confirmed;

        @Mixin
        Message message = new Message();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            ConfigKey key = key(terminal);
            EntryStore store = storeToChange(terminal, message.text);
            Entry present = store.read(key, release);
            if (present == null) {
                return absent(terminal, key, release);
            }
            if (!md5.isEmpty() && !present.md5().equalsIgnoreCase(md5)) {
                throw new CommandFailure("--cas: the release has the MD5 " + present.md5());
            }
            Entry plain = store.read(key);
            try {
                store.promote(key, present, plain == null ? "" : confirmed ? plain.md5() : null);
            } catch (RemoteException e) {
                if (confirmed || e.status() != HttpURLConnection.HTTP_CONFLICT) {
                    throw e;
                }
                throw new CommandFailure(Entry.name(key) + ": edited after the release began, so nothing was promoted"
                        + " (expected: --yes, once the text of the release includes every edit)");
            }
            GrayWarnings.of(terminal, store, key).unreached(key);
            return report(terminal, key, release, "promoted", new ChangeWait());
        }
    }

    @Command(
            description = {"Ends a gray release, so that its clients go back.", NONE},
            footer = "registry config gray stop ORDERS/orders.yaml canary")
    public static final class Stop extends GrayCommand {

        @Parameters(index = "1", paramLabel = "NAME", description = NAME)
        private String release = "";

        @Mixin
        Message message = new Message();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            ConfigKey key = key(terminal);
            EntryStore store = storeToChange(terminal, message.text);
            Entry present = store.read(key, release);
            return present == null
                    ? absent(terminal, key, release)
                    : report(
                            terminal,
                            key,
                            release,
                            store.stop(key, present) ? "stopped" : "unchanged",
                            new ChangeWait());
        }
    }
}

package io.registry.server.cli.config;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.push.ListenerState;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Entry;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The commands about one entry. */
public abstract class EntryCommand extends ConfigCommand {

    @Parameters(index = "0", paramLabel = "ENTRY", description = "DATA-ID, or GROUP/DATA-ID.")
    private String name = "";

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Default: DEFAULT_GROUP.")
    private String group = "";

    @Mixin
    Format format = new Format();

    final ConfigKey key(Terminal terminal) throws UsageError {
        return parse(namespace.get(terminal), group, name);
    }

    static ConfigKey parse(String namespace, String group, String name) throws UsageError {
        int slash = name.indexOf('/');
        if (slash >= 0 && !group.isEmpty()) {
            throw new UsageError("--group: has no effect (expected: only if ENTRY names no group)");
        }
        String named = slash >= 0 ? name.substring(0, slash) : group.isEmpty() ? ServiceKey.DEFAULT_GROUP : group;
        return ConfigNames.key(namespace, named, name.substring(slash + 1));
    }

    /** Reads an entry that the command would create if it is absent. */
    static @Nullable Entry readForWrite(Terminal terminal, EntryStore store, ConfigKey key)
            throws IOException, InterruptedException {
        Entry entry = store.read(key);
        if (entry == null) {
            NamespaceCheck.requireId(terminal, store, key.namespace());
        }
        return entry;
    }

    final int report(Terminal terminal, ConfigKey key, boolean written, String what) {
        String result = written ? what : "unchanged";
        format.print(terminal, json(key, result), result + " " + Entry.name(key));
        return 0;
    }

    /** Reports a write of the plain text, and the gray releases that it does not reach. */
    final int reportEdit(Terminal terminal, EntryStore store, ConfigKey key, boolean written, String what)
            throws InterruptedException {
        if (written) {
            GrayWarnings.of(terminal, store, key).unreached(key);
        }
        return report(terminal, key, written, what);
    }

    static ObjectNode json(ConfigKey key, String result) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("namespaceId", key.namespace())
                .put("groupName", key.group())
                .put("dataId", key.dataId())
                .put("result", result);
    }

    final int print(Terminal terminal, Entry entry) {
        if (format.isJson()) {
            terminal.printJson(entry.json());
        } else {
            terminal.printText(entry.text());
        }
        return 0;
    }

    static String content(Terminal terminal, Path file, String text) throws UsageError, IOException {
        if (file.toString().equals("-")) {
            return text.isEmpty() ? Draft.read(terminal.in(), Draft.BYTES_MAX) : text;
        }
        if (!text.isEmpty()) {
            throw new UsageError("--text: given with FILE (expected: one of them)");
        }
        // It may be a secret text that was meant for --text.
        if (!Files.exists(file)) {
            throw new UsageError("FILE: no such file (expected: a file, or the text in --text)");
        }
        return Draft.read(file, Draft.BYTES_MAX);
    }

    static String noSuchEntry(ConfigKey key) {
        return Entry.name(key) + ": no such entry in the namespace " + key.namespace();
    }

    private static int absent(Terminal terminal, ConfigKey key) {
        terminal.note(noSuchEntry(key));
        return 1;
    }

    @Command(
            description = {"Prints the text of an entry.", "Exits with 1 if there is none."},
            footer = "registry config get -n prod ORDERS/orders.yaml")
    public static final class Get extends EntryCommand {
        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            ConfigKey key = key(terminal);
            EntryStore store = store(terminal);
            Entry entry = store.find(store.client().about("GET", ConfigClient.V3, key));
            return entry == null ? absent(terminal, key) : print(terminal, entry);
        }
    }

    @Command(
            description = "Creates or replaces an entry.",
            footer = "registry config put -n prod ORDERS/orders.yaml orders.yaml --wait")
    public static final class Put extends EntryCommand {

        @Parameters(index = "1", arity = "0..1", paramLabel = "FILE", description = "Default: standard input.")
        private Path file = Path.of("-");

        @Option(names = "--text", paramLabel = "TEXT", description = "The text, instead of a file.")
        private String text = "";

        @Option(names = "--type", paramLabel = "TYPE", description = "Default: the present one, or by the extension.")
        private String type = "";

        @Option(names = "--cas", paramLabel = "MD5", description = "Only replaces the text that has this MD5.")
        private String md5 = "";

        @Mixin
        Message message = new Message();

        @Mixin
        SyntaxCheck syntax = new SyntaxCheck();

        @Mixin
        ChangeWait wait = new ChangeWait();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            wait.check(false);
            ConfigKey key = key(terminal);
            String known = ConfigOperator.type(type);
            if (known == null && !type.isEmpty()) {
                throw new UsageError(
                        "--type: " + type + " (expected: text, yaml, json, xml, properties, toml or html)");
            }
            EntryStore store = storeToChange(terminal, message.text);
            Draft draft =
                    new Draft(key, content(terminal, file, text), known == null ? Map.of() : Map.of("type", known));
            Entry before = readForWrite(terminal, store, key);
            if (!md5.isEmpty() && (before == null || !before.md5().equalsIgnoreCase(md5))) {
                throw new CommandFailure(
                        "--cas: the entry " + (before == null ? "is absent" : "has the MD5 " + before.md5()));
            }
            draft.check(before, !syntax.off, terminal);
            wait.expect(List.of(new ListenerWatch(store, key, null, now -> now != null && draft.hasTextOf(now))));
            boolean due = !draft.matches(before) || LostCommand.isLost(store.server(), key);
            boolean written = due && Commit.put(store, draft, before);
            if (written) {
                GrayWarnings.of(terminal, store, key).unreached(key);
            }
            String result = !written ? "unchanged" : before == null ? "created" : "updated";
            return wait.report(terminal, format, json(key, result), result + " " + Entry.name(key), false);
        }
    }

    @Command(
            description = {
                "Deletes an entry, and stops its gray releases. Its versions stay.",
                "Exits with 1 if there is none, and it is not lost."
            },
            footer = "registry config delete -n prod ORDERS/new-pool.yaml --heal")
    public static final class Delete extends EntryCommand {

        @Option(names = "--heal", description = "Also takes its values back from running Nacos clients.")
        private boolean heals;

        @Mixin
        Message message = new Message();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            ConfigKey key = key(terminal);
            EntryStore store = storeToChange(terminal, message.text);
            Entry before = store.read(key);
            if (before == null) {
                if (!LostCommand.isLost(store.server(), key)) {
                    return absent(terminal, key);
                }
                store.deleteLost(key);
                return report(terminal, key, true, "deleted");
            }
            GrayWarnings warnings = GrayWarnings.of(terminal, store, key);
            boolean unhealed = !heals && retries(store, key);
            boolean written = store.delete(key, before, heals);
            if (unhealed) {
                terminal.note(Entry.name(key) + ": a Nacos client whose refresh fails keeps its values; to take them"
                        + " back, roll the deletion back, and delete with --heal");
            }
            warnings.stopped(key);
            return report(terminal, key, written, "deleted");
        }

        private static boolean retries(EntryStore store, ConfigKey key) throws InterruptedException {
            try {
                return Listeners.of(store, key, "").has(ListenerState.RETRYING);
            } catch (RemoteException e) {
                // This only decides on a hint.
                return false;
            }
        }
    }
}

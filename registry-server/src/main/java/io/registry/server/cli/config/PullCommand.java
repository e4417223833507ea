package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = {
            "Writes the entries of a namespace into a folder, as private files.",
            "Replaces files that differ, and deletes none. Exits with 2 if an entry could not be written."
        },
        footer = "registry config pull -n prod entries")
public final class PullCommand extends ConfigCommand {

    @Parameters(paramLabel = "DIR", description = "Gets a file GROUP/dataId for each entry, and .metadata.yml.")
    private Path directory = Path.of("");

    @Mixin
    FolderGroup group = new FolderGroup();

    @Mixin
    Generated generated = new Generated();

    @Option(
            names = "--portable",
            description = "Spells names so that Windows takes them, and renames files for that. Always on there.")
    private boolean portable;

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        Collection<Entry> entries = read(terminal);
        Path root = Files.isDirectory(directory)
                ? directory.toRealPath()
                : Files.createDirectories(directory).toRealPath();
        SortedMap<String, Map<String, String>> items = new TreeMap<>(Folder.described(root, group.get()));
        FolderWriter writer = new FolderWriter(root, group.get() != null, portable || Terminal.WINDOWS);
        Map<String, String> folded = new HashMap<>();
        int written = 0;
        List<String> failed = new ArrayList<>();
        List<String> notPortable = new ArrayList<>();
        Progress progress = new Progress(terminal, "writing");
        for (Entry entry : entries) {
            progress.show(entry.name());
            try {
                FolderWriter.Written file = writer.write(entry.field("groupName"), entry.field("dataId"), entry.text());
                written += file.changed() ? 1 : 0;
                if (Stream.of(file.name().split("/", -1))
                        .anyMatch(part -> !PortableNames.encode(part).equals(part))) {
                    notPortable.add(file.name());
                }
                items.put(entry.name(), item(entry));
                warn(terminal, entry, file.name(), folded);
            } catch (IOException e) {
                terminal.note(entry.name() + ": not written: " + CommandFailure.describe(e));
                failed.add(entry.name());
            }
        }
        progress.close();
        writer.describe(List.copyOf(items.values()), failed);
        if (!notPortable.isEmpty()) {
            terminal.note(notPortable.get(0) + ": Windows cannot check out this name; files with such names: "
                    + notPortable.size() + " (pull with --portable to rename them)");
        }
        Set<String> left = new TreeSet<>(
                Folder.read(root, namespace.get(terminal), group.get()).drafts.keySet());
        entries.forEach(entry -> left.remove(entry.name()));
        left.removeIf(generated::skips);
        left.forEach(name -> terminal.note(name
                + (Folder.isGenerated(name) ? ": is named like what Dubbo writes, and is not pulled" : ": has no entry")
                + "; the file stays"));
        terminal.print(written + " written, " + (entries.size() - written - failed.size()) + " unchanged"
                + (failed.isEmpty() ? "" : ", " + failed.size() + " not written"));
        return failed.isEmpty() ? 0 : ERROR;
    }

    private Collection<Entry> read(Terminal terminal) throws UsageError, IOException, InterruptedException {
        String id = namespace.get(terminal);
        EntryStore store = store(terminal);
        Ownership ownership = Folder.ownership(directory, group.get());
        Collection<Entry> rows = store.list(id, group.get()).values();
        if (rows.isEmpty()) {
            NamespaceCheck.requireExisting(store, id);
        }
        List<ConfigKey> keys = rows.stream()
                .filter(row -> !ownership.excludes(row.name()))
                .map(row -> row.key(id))
                .toList();
        return store.read(keys, key -> terminal.note(Entry.name(key) + ": you may no longer read it"))
                .values();
    }

    private static Map<String, String> item(Entry entry) {
        Map<String, String> item =
                new HashMap<>(Map.of("group", entry.field("groupName"), "dataId", entry.field("dataId")));
        Entry.DETAILS.forEach(name -> item.put(name, entry.field(name)));
        item.put(Entry.DATA_KEY, entry.showsCiphertext() ? entry.field(Entry.DATA_KEY) : "");
        return item;
    }

    /** The folder is likely to go into a repository, and from there to other systems. */
    private static void warn(Terminal terminal, Entry entry, String file, Map<String, String> folded) {
        for (String name : List.of(file.replaceFirst("/.*", ""), file)) {
            String twin = folded.put(name.toLowerCase(Locale.ROOT).replaceFirst("\\.+$", ""), name);
            if (twin != null && !twin.equals(name)) {
                terminal.note(name + ": Windows or macOS cannot keep it apart from " + twin);
            }
        }
        if (entry.isEncrypted() && !entry.showsCiphertext()) {
            terminal.note(entry.name() + ": the file holds the decrypted text");
        }
    }
}

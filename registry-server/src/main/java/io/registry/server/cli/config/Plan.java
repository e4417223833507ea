package io.registry.server.cli.config;

import io.registry.api.error.RegistryException;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What would make a namespace equal to a folder. */
final class Plan {

    /** Null stands for an absent entry. */
    record Step(
            ConfigKey key, @Nullable Entry before, @Nullable Draft after) {
        String name() {
            return Entry.name(key);
        }

        String result() {
            return after == null ? "deleted" : before == null ? "created" : "updated";
        }
    }

    /** The deletions come last, so that a renamed entry goes only once its successor is there. */
    final List<Step> steps = new ArrayList<>();

    /** The files that need no step. */
    final List<Draft> equal = new ArrayList<>();

    /** With {@code --prune}, the entries of groups that have no files and that the folder does not claim. They stay. */
    final List<ConfigKey> strays = new ArrayList<>();

    /** The gray releases of what is compared. */
    final List<Entry> releases = new ArrayList<>();

    /** By file. */
    final SortedMap<String, String> errors;

    final String namespace;

    private final Folder folder;
    private final boolean prune;
    private final Set<String> groups = new HashSet<>();

    Plan(Folder folder, String namespace, boolean prune) {
        this.folder = folder;
        this.namespace = namespace;
        this.prune = prune;
        this.errors = new TreeMap<>(folder.errors);
        folder.drafts.values().forEach(draft -> groups.add(draft.key().group()));
    }

    /** Fills the plan. Without {@code withTexts}, the entries of the steps may lack their texts. */
    void compare(Terminal terminal, EntryStore store, boolean withTexts) throws IOException, InterruptedException {
        SortedMap<String, Entry> listed = store.list(namespace, folder.onlyGroup);
        if (listed.isEmpty()) {
            NamespaceCheck.requireExisting(store, namespace);
        }
        List<ConfigKey> unclear = new ArrayList<>();
        folder.drafts.forEach((name, draft) -> {
            Entry row = listed.get(name);
            // The list omits what the caller may not read, and what Dubbo has written.
            if (row == null
                    || !draft.matches(row)
                            && (withTexts || row.isEncrypted() || draft.text().indexOf(0) >= 0)) {
                unclear.add(draft.key());
            }
        });
        unclear.forEach(key -> listed.remove(Entry.name(key)));
        // A name that fits a pattern shows whether the list has all that the folder owns.
        Map<ConfigKey, String> claimed = folder.ownership.samples(namespace);
        claimed.keySet().stream().filter(key -> !unclear.contains(key)).forEach(unclear::add);
        store.read(unclear, key -> {
                    String what = claimed.containsKey(key) ? "all of " + claimed.get(key) : "it";
                    errors.putIfAbsent(
                            claimed.containsKey(key) ? Ownership.FILE : Entry.name(key),
                            "you may not read " + what + " (expected: the permission to read)");
                })
                .forEach((key, entry) -> listed.put(Entry.name(key), entry));
        folder.drafts.forEach((name, draft) -> {
            Entry before = listed.get(name);
            if (draft.matches(before)) {
                equal.add(draft);
            } else {
                steps.add(new Step(draft.key(), before, draft));
            }
        });
        listed.values().forEach(row -> addUnfiled(terminal, row));
        for (Entry release : EntryStore.retrying(() -> store.client().releases(namespace))) {
            if (folder.drafts.containsKey(release.name()) || prune && folder.lacks(release.key(namespace))) {
                releases.add(release);
            }
        }
    }

    private void addUnfiled(Terminal terminal, Entry row) {
        ConfigKey key = row.key(namespace);
        if (!folder.lacks(key)) {
            return;
        }
        if (!claims(key)) {
            if (prune) {
                strays.add(key);
            }
        } else if (folder.couldNotWrite(key)) {
            terminal.note(row.name() + ": has no file because that could not be written, and stays even with --prune");
        } else if (prune) {
            steps.add(new Step(key, row, null));
        } else {
            terminal.note(row.name() + ": has no file, and stays without --prune");
        }
    }

    private boolean claims(ConfigKey key) {
        return folder.ownership.isDeclared() || groups.contains(key.group());
    }

    /** Returns whether the folder wants an entry to be absent. */
    boolean prunes(ConfigKey key) {
        return prune && folder.lacks(key) && claims(key) && !folder.couldNotWrite(key);
    }

    /** Makes the checks that need no server. */
    void checkFiles(Terminal terminal, boolean syntaxToo) {
        try (Progress progress = new Progress(terminal, "checking")) {
            for (Step step : steps) {
                Draft after = step.after();
                if (after == null) {
                    continue;
                }
                progress.show(step.name());
                if (folder.notReplaced.contains(step.name())) {
                    errors.putIfAbsent(
                            step.name(),
                            "may be outdated, because the last pull could not replace it"
                                    + " (expected: a pull that writes it, or no comment on it in .metadata.yml)");
                }
                if (step.before() != null && Folder.isGenerated(step.name())) {
                    errors.putIfAbsent(
                            step.name(),
                            "would overwrite an entry that is named like those which Dubbo writes"
                                    + " (expected: no such file, or --skip-generated)");
                }
                try {
                    after.check(step.before(), syntaxToo, terminal);
                } catch (CommandFailure | RegistryException e) {
                    errors.putIfAbsent(step.name(), String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /** Returns the steps of the files that have no error. */
    List<Step> validSteps() {
        return steps.stream().filter(step -> !errors.containsKey(step.name())).toList();
    }

    /** Names each error, and fails if there is one. */
    void requireNoErrors(Terminal terminal, String consequence) throws CommandFailure {
        errors.forEach((name, reason) -> terminal.note(name + ": " + reason));
        if (!errors.isEmpty()) {
            throw new CommandFailure(errors.size() + (errors.size() == 1 ? " error" : " errors") + consequence);
        }
    }
}

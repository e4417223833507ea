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
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What would make a namespace equal to a folder.
 *
 * @param equal the files that need no step
 * @param errors by file; threads may add to it
 */
record Plan(List<Step> steps, List<Draft> equal, SortedMap<String, String> errors) {

    /** Null stands for an absent entry. */
    record Step(
            ConfigKey key, @Nullable Entry before, @Nullable Draft after) {
        String name() {
            return Entry.name(key);
        }
    }

    /** Reads only those entries whose row in the list does not prove them equal. */
    static Plan of(
            Terminal terminal,
            Folder folder,
            EntryStore store,
            String namespace,
            boolean prune,
            boolean syntaxToo,
            Predicate<String> leftAlone)
            throws IOException, InterruptedException {
        SortedMap<String, Entry> listed = store.list(namespace);
        if (listed.isEmpty()) {
            NamespaceCheck.requireId(terminal, store, namespace);
        }
        listed.keySet().removeIf(leftAlone);
        List<ConfigKey> suspects = new ArrayList<>();
        Set<String> groups = new HashSet<>();
        folder.drafts.forEach((name, draft) -> {
            groups.add(draft.key().group());
            if (!draft.matches(listed.get(name))) {
                suspects.add(draft.key());
            }
        });
        listed.forEach((name, row) -> {
            boolean hasFile =
                    folder.drafts.containsKey(name) || folder.skipped.contains(name) || folder.errors.containsKey(name);
            if (!hasFile && groups.contains(row.field("groupName"))) {
                if (folder.couldNotWrite(row.key(namespace))) {
                    terminal.note(
                            name + ": has no file because that could not be written, and stays even with --prune");
                } else if (prune) {
                    suspects.add(row.key(namespace));
                } else {
                    terminal.note(name + ": has no file, and stays without --prune");
                }
            }
        });
        if (prune && folder.onlyGroup == null) {
            listed.values().stream()
                    .map(row -> row.field("groupName"))
                    .filter(group -> !groups.contains(group))
                    .distinct()
                    .forEach(group -> terminal.note(group + ": the group has no files, so --prune leaves its entries"));
        }
        SortedMap<String, Step> steps = new ConcurrentSkipListMap<>();
        new Progress(terminal, "comparing").each(suspects, key -> {
            String name = Entry.name(key);
            Draft after = folder.drafts.get(name);
            Entry before = listed.containsKey(name) ? store.read(key) : null;
            if (after == null ? before != null : !after.matches(before)) {
                steps.put(name, new Step(key, before, after));
            }
        });
        SortedMap<String, String> errors = new ConcurrentSkipListMap<>(folder.errors);
        List<Draft> equal = folder.drafts.values().stream()
                .filter(draft -> !steps.containsKey(Entry.name(draft.key())))
                .toList();
        for (Step step : steps.values()) {
            if (step.after() != null) {
                if (folder.notReplaced.contains(step.name())) {
                    errors.putIfAbsent(
                            step.name(),
                            "may be outdated, because the last pull could not replace it"
                                    + " (expected: a pull that writes it, or no comment on it in .metadata.yml)");
                }
                try {
                    step.after().check(step.before(), syntaxToo, terminal);
                } catch (CommandFailure | RegistryException e) {
                    errors.put(step.name(), String.valueOf(e.getMessage()));
                }
            }
        }
        return new Plan(List.copyOf(steps.values()), equal, errors);
    }

    /** Names each error, and fails if there is one. */
    void requireNoErrors(Terminal terminal, String consequence) throws CommandFailure {
        errors.forEach((name, reason) -> terminal.note(name + ": " + reason));
        if (!errors.isEmpty()) {
            throw new CommandFailure(errors.size() + (errors.size() == 1 ? " error" : " errors") + consequence);
        }
    }
}

package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import io.registry.server.remote.RemoteException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Says what the change of an entry means for its gray releases. A failure to read them stops no command.
 *
 * @param names of the releases, by entry
 */
record GrayWarnings(Terminal terminal, Map<String, List<String>> names) {

    static GrayWarnings of(Terminal terminal, EntryStore store, ConfigKey key) throws InterruptedException {
        return of(terminal, () -> store.client().releases(key));
    }

    static GrayWarnings of(Terminal terminal, EntryStore.Read<List<Entry>> releases) throws InterruptedException {
        try {
            return new GrayWarnings(
                    terminal,
                    releases.get().stream()
                            .collect(Collectors.groupingBy(
                                    Entry::name,
                                    Collectors.mapping(row -> row.field("grayName"), Collectors.toList()))));
        } catch (RemoteException e) {
            terminal.note("cannot tell whether gray releases are in force: " + CommandFailure.ofCall(e));
            return new GrayWarnings(terminal, Map.of());
        }
    }

    void unreached(ConfigKey key) {
        warn(key, "the change does not reach the clients of");
    }

    void stopped(ConfigKey key) {
        warn(key, "the deletion stops");
    }

    private void warn(ConfigKey key, String effect) {
        List<String> releases = names.get(Entry.name(key));
        if (releases != null) {
            terminal.note(Entry.name(key) + ": " + effect + " the gray release" + (releases.size() == 1 ? " " : "s ")
                    + String.join(", ", releases));
        }
    }
}

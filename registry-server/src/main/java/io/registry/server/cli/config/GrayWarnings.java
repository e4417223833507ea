package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import io.registry.server.remote.RemoteException;
import java.util.List;

/**
 * Says what the change of an entry means for its gray releases. A failure to read them stops no command.
 *
 * @param releases their names
 */
record GrayWarnings(Terminal terminal, List<String> releases) {

    static GrayWarnings of(Terminal terminal, EntryStore store, ConfigKey key) throws InterruptedException {
        try {
            return new GrayWarnings(
                    terminal,
                    store.client().releases(key).stream()
                            .map(row -> row.field("grayName"))
                            .toList());
        } catch (RemoteException e) {
            terminal.note("cannot tell whether gray releases are in force: " + CommandFailure.ofCall(e));
            return new GrayWarnings(terminal, List.of());
        }
    }

    void unreached(ConfigKey key) {
        warn(key, "the change does not reach the clients of");
    }

    void stopped(ConfigKey key) {
        warn(key, "the deletion stops");
    }

    private void warn(ConfigKey key, String effect) {
        if (!releases.isEmpty()) {
            terminal.note(Entry.name(key) + ": " + effect + " the gray release" + (releases.size() == 1 ? " " : "s ")
                    + String.join(", ", releases));
        }
    }
}

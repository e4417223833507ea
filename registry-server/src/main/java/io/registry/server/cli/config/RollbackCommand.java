package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Printable;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

@Command(
        description = {
            "Takes an entry back to before an update or deletion, and prints the difference.",
            "With the version of its creation, it gets its first text."
        },
        footer = {
            "registry config rollback -n prod ORDERS/orders.yaml --wait",
            "registry config rollback -n prod ORDERS/orders.yaml 52 --dry-run"
        })
public final class RollbackCommand extends EntryCommand {

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VERSION",
            description = "The change to undo, with all later ones. Default: the latest.")
    private @Nullable Long version;

    @Option(names = "--dry-run", description = "Only prints the difference.")
    private boolean dryRun;

    @Mixin
    Message message = new Message();

    @Mixin
    ShowSecrets secrets = new ShowSecrets();

    @Mixin
    ChangeWait wait = new ChangeWait();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        wait.check(dryRun);
        ConfigKey key = key(terminal);
        EntryStore store = storeToChange(terminal, message.text);
        Versions versions = new Versions(store, secrets.masks(terminal));
        Entry before = store.read(key);
        Entry past = versions.held(key, version == null ? latest(terminal, store, key, before) : version);
        if (!past.field("grayName").isEmpty()) {
            throw new CommandFailure("VERSION: " + past.id() + " of the gray release " + past.field("grayName")
                    + " (expected: one of the base text)");
        }
        String difference = versions.difference(key, before, past);
        if (!format.isJson()) {
            terminal.out().print(Printable.text(difference));
        }
        String outcome = "would roll back";
        if (!dryRun) {
            wait.expect(List.of(new ListenerWatch(
                    store, key, null, now -> now != null && now.text().equals(past.text()))));
            outcome = store.rollBack(key, before, past) ? "rolled back" : "unchanged";
        }
        GrayWarnings.of(terminal, store, key).unreached(key);
        ObjectNode result = json(key, outcome).put("nid", past.field("id")).put("diff", difference);
        return wait.report(terminal, format, result, outcome + " " + Entry.name(key), false);
    }

    private long latest(Terminal terminal, EntryStore store, ConfigKey key, @Nullable Entry present)
            throws IOException, InterruptedException {
        String name = Entry.name(key);
        Entry latest = store.latestChange(key)
                .orElseThrow(() -> new CommandFailure(
                        present == null ? noSuchEntry(key) : name + ": the history has no change to undo"));
        if (latest.isCreation()) {
            throw new CommandFailure(name + ": the latest change has created it (expected: "
                    + server.command(terminal, namespace, "config", "delete", name, "--heal") + ")");
        }
        if (latest.json().path("changeSetEntries").asInt(0) > 1) {
            terminal.note(name + ": this undoes only a part of a change set; for all of it: "
                    + server.command(terminal, namespace, "config", "undo", latest.field("changeSetId")));
        }
        return latest.id();
    }
}

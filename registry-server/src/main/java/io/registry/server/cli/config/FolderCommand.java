package io.registry.server.cli.config;

import io.registry.api.text.SavedText;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Printable;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Entry;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that compare a folder with a namespace. */
public abstract class FolderCommand extends ConfigCommand {

    @Parameters(paramLabel = "DIR", description = "Holds a file GROUP/dataId for each entry.")
    private Path directory = Path.of("");

    @Option(names = "--prune", description = "Includes deleting entries without a file, in groups that have files.")
    boolean prune;

    @Mixin
    FolderGroup group = new FolderGroup();

    @Mixin
    Generated generated = new Generated();

    @Mixin
    SyntaxCheck syntax = new SyntaxCheck();

    final Plan plan(Terminal terminal, EntryStore store) throws IOException, InterruptedException {
        String within = namespace.get(terminal);
        Folder folder = Folder.read(directory, within, group.get());
        folder.drafts.keySet().removeIf(generated::skips);
        folder.errors.keySet().removeIf(generated::skips);
        folder.skipped.forEach(name -> terminal.note("skipped " + name));
        if (folder.drafts.isEmpty() && folder.errors.isEmpty()) {
            throw new CommandFailure(
                    directory + ": no entries (expected: at least one file " + Folder.layout(group.get()) + ")");
        }
        terminal.note("comparing " + directory + " with the namespace " + within);
        Plan plan = Plan.of(terminal, folder, store, within, prune, !syntax.off, generated::skips);
        if (!plan.steps().isEmpty()) {
            GrayWarnings warnings =
                    GrayWarnings.of(terminal, () -> store.client().releases(within));
            for (Plan.Step step : plan.steps()) {
                if (step.after() == null) {
                    warnings.stopped(step.key());
                } else if (step.before() == null || !step.after().hasTextOf(step.before())) {
                    warnings.unreached(step.key());
                }
            }
        }
        return plan;
    }

    @Command(
            description = {
                "Prints what apply would change, as a unified diff.",
                "Exits with 0 if equal, 1 if different and 2 on an error."
            })
    public static final class Diff extends FolderCommand {

        @Option(
                names = "--exit-zero",
                description = "Exits with 0 also if different, so that only errors fail a pipeline.")
        private boolean exitZero;

        @Mixin
        ShowSecrets secrets = new ShowSecrets();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            Plan plan = plan(terminal, storeToChange(terminal, ""));
            plan.steps().stream()
                    .filter(step -> !plan.errors().containsKey(step.name()))
                    .forEach(step -> show(terminal, step));
            plan.requireNoErrors(terminal, "");
            return exitZero || plan.steps().isEmpty() ? 0 : 1;
        }

        private void show(Terminal terminal, Plan.Step step) {
            Entry before = step.before();
            Draft after = step.after();
            if (before != null && after != null) {
                for (String detail : after.otherDetails(before)) {
                    terminal.print(step.name() + ": " + detail + " '" + before.field(detail) + "' becomes '"
                            + after.details().get(detail) + "'");
                }
                if (after.hasTextOf(before)) {
                    return;
                }
            }
            if (Draft.isSecret(step.key()) || before != null && before.isEncrypted()) {
                terminal.print(
                        step.name() + ": " + (before == null ? "is new" : after == null ? "has no file" : "differs")
                                + "; the text of an encrypted entry is not shown");
                return;
            }
            String from = before == null ? "" : before.text();
            String to = after == null ? "" : after.text();
            if (SavedText.stripBom(from)
                    .lines()
                    .toList()
                    .equals(SavedText.stripBom(to).lines().toList())) {
                terminal.print(step.name() + ": differs only in line endings or a byte-order mark");
            }
            // The log of a pipeline obeys control sequences too.
            terminal.out().print(Printable.text(UnifiedDiff.between(step.name(), from, to, secrets)));
        }
    }

    @Command(
            description = {
                "Makes the entries of a namespace equal to a folder.",
                "Checks every file first. Exits with 2 unless all is written."
            })
    public static final class Apply extends FolderCommand {

        private static final String NOTHING = "; nothing was changed";

        @Option(names = "--yes", description = "Prunes without asking.")
        private boolean confirmed;

        @Mixin
        Message message = new Message();

        @Mixin
        ChangeWait wait = new ChangeWait();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            wait.check(false);
            EntryStore store = storeToChange(terminal, message.text);
            Plan plan = plan(terminal, store);
            askServer(terminal, store, plan);
            plan.requireNoErrors(terminal, NOTHING);
            Map<Boolean, List<Plan.Step>> byRemoval =
                    plan.steps().stream().collect(Collectors.partitioningBy(step -> step.after() == null));
            List<Plan.Step> removals = byRemoval.getOrDefault(true, List.of());
            confirm(terminal, removals);
            Queue<String> done = new ConcurrentLinkedQueue<>();
            if (wait.isOn()) {
                wait.expect(watched(store, plan));
            }
            // A renamed entry goes only once its successor is there.
            write(new Progress(terminal, "writing"), store, plan, byRemoval.getOrDefault(false, List.of()), done);
            write(new Progress(terminal, "deleting"), store, plan, removals, done);
            terminal.print(Stream.of("created", "updated", "deleted")
                            .map(what -> Collections.frequency(done, what) + " " + what + ", ")
                            .collect(Collectors.joining())
                    + (plan.equal().size() + Collections.frequency(done, "unchanged")) + " unchanged");
            plan.requireNoErrors(
                    terminal,
                    "; stopped after " + done.size() + " of " + plan.steps().size()
                            + " changes. config diff shows the rest, and config apply makes them");
            return wait.await(terminal, true);
        }

        /** Includes the equal files that applications do not take, or else a failed pipeline would pass when run again. */
        private static List<ListenerWatch> watched(EntryStore store, Plan plan)
                throws IOException, InterruptedException {
            List<ListenerWatch> texts = new ArrayList<>();
            for (Plan.Step step : plan.steps()) {
                Draft after = step.after();
                texts.add(new ListenerWatch(
                        store,
                        step.key(),
                        null,
                        now -> after == null ? now == null : now != null && after.hasTextOf(now)));
            }
            for (Draft draft : plan.equal()) {
                if (EntryStore.retrying(() -> Listeners.of(store, draft.key(), ""))
                        .hasFailure()) {
                    texts.add(new ListenerWatch(store, draft.key(), null, now -> now != null && draft.hasTextOf(now)));
                }
            }
            return texts;
        }

        private static void askServer(Terminal terminal, EntryStore store, Plan plan)
                throws IOException, InterruptedException {
            long created =
                    plan.steps().stream().filter(step -> step.before() == null).count();
            try {
                new Progress(terminal, "checking").each(plan.steps(), step -> {
                    try {
                        store.check(
                                step.key(),
                                step.after() == null ? Map.of() : step.after().params(step.before()),
                                created);
                    } catch (RemoteException e) {
                        plan.errors().putIfAbsent(step.name(), CommandFailure.ofCall(e));
                        if (e.isTransient() || e.status() >= 500) {
                            throw e;
                        }
                    }
                });
            } catch (RemoteException e) {
                // All further files would fail alike. Those that did are among the errors.
                plan.requireNoErrors(terminal, NOTHING);
            }
        }

        private void confirm(Terminal terminal, List<Plan.Step> removals) throws IOException {
            if (confirmed || removals.isEmpty()) {
                return;
            }
            removals.forEach(step -> terminal.note(step.name() + ": has no file"));
            if (!terminal.attached().contains(Terminal.Channel.IN)) {
                throw new CommandFailure("--prune: no terminal to ask at (expected: --yes)" + NOTHING);
            }
            String what = removals.size() == 1 ? "this entry" : "these " + removals.size() + " entries";
            if (!terminal.confirm("Delete " + what + " from the namespace " + namespace.get(terminal) + "?")) {
                throw new CommandFailure("not confirmed" + NOTHING);
            }
        }

        /** Prints each change once it is acknowledged, and begins none after an error. */
        private static void write(
                Progress progress, EntryStore store, Plan plan, List<Plan.Step> steps, Queue<String> done)
                throws IOException, InterruptedException {
            progress.each(steps, step -> {
                if (!plan.errors().isEmpty()) {
                    return;
                }
                try {
                    boolean written = step.after() == null
                            ? store.delete(step.key(), Objects.requireNonNull(step.before()), false)
                            : store.put(step.after(), step.before());
                    String what = !written
                            ? "unchanged"
                            : step.after() == null ? "deleted" : step.before() == null ? "created" : "updated";
                    done.add(what);
                    progress.print(what + " " + step.name());
                } catch (IOException e) {
                    plan.errors().put(step.name(), CommandFailure.describe(e));
                }
            });
        }
    }
}

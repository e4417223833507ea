package io.registry.server.cli.config;

import io.registry.api.text.SavedText;
import io.registry.server.cli.config.Plan.Step;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Format;
import io.registry.server.cli.shell.Printable;
import io.registry.server.cli.shell.Progress;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import io.registry.server.syntax.Masks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The commands that compare a folder with a namespace. */
public abstract class FolderCommand extends ConfigCommand {

    @Parameters(paramLabel = "DIR", description = "Holds a file GROUP/dataId for each entry.")
    private Path directory = Path.of("");

    @Option(names = "--prune", description = "Includes deleting the folder's entries that have no file.")
    boolean prune;

    @Mixin
    FolderGroup group = new FolderGroup();

    @Mixin
    Generated generated = new Generated();

    @Mixin
    SyntaxCheck syntax = new SyntaxCheck();

    @Mixin
    Format format = new Format();

    /** What {@code --json} prints. */
    final ObjectNode result = JsonNodeFactory.instance.objectNode();

    final Plan plan(Terminal terminal, EntryStore store, boolean withTexts) throws IOException, InterruptedException {
        String within = namespace.get(terminal);
        Folder folder = Folder.read(directory, within, group.get());
        if (prune) {
            folder.requireClearOwnership();
        }
        folder.drafts.keySet().removeIf(generated::skips);
        folder.errors.keySet().removeIf(generated::skips);
        folder.skipped.forEach(name -> terminal.note("skipped " + name));
        if (folder.drafts.isEmpty() && folder.errors.isEmpty() && !folder.ownership.isDeclared()) {
            throw new CommandFailure(
                    directory + ": no entries (expected: at least one file " + Folder.layout(group.get()) + ")");
        }
        terminal.note("comparing " + directory + " with the namespace " + within);
        Plan plan = new Plan(folder, within, prune);
        plan.compare(terminal, store, withTexts);
        plan.checkFiles(terminal, !syntax.off);
        result.put("namespaceId", within);
        Stream.of("entries", "releases", "strays", "errors").forEach(result::putArray);
        plan.releases.forEach(each -> add("releases", each.key(within)).put("grayName", each.field("grayName")));
        plan.strays.forEach(key -> add("strays", key));
        return plan;
    }

    final ObjectNode add(String list, ConfigKey key) {
        return result.withArrayProperty(list)
                .addObject()
                .put("groupName", key.group())
                .put("dataId", key.dataId());
    }

    /** Names the differences that {@code apply} leaves. */
    static void describeDrift(Plan plan, Consumer<String> lines) {
        var deleted = plan.steps.stream()
                .filter(step -> step.after() == null)
                .map(Step::name)
                .collect(Collectors.toSet());
        for (Entry release : plan.releases) {
            String name = "the gray release " + release.field("grayName");
            lines.accept(release.name() + ": "
                    + (deleted.contains(release.name())
                            ? "the deletion stops " + name
                            : name + " is in force, and its clients get its text instead"));
        }
        plan.strays.stream()
                .map(ConfigKey::group)
                .distinct()
                .forEach(name -> lines.accept(name + ": the group has no files, so --prune leaves its entries unless "
                        + Ownership.FILE + " claims them"));
    }

    final void printJson(Terminal terminal, Plan plan) {
        if (format.isJson()) {
            plan.errors.forEach((file, error) -> result.withArrayProperty("errors")
                    .addObject()
                    .put("file", file)
                    .put("error", error));
            terminal.printJson(result);
        }
    }

    @Command(
            description = {
                "Prints what apply would change, as a unified diff with masked secrets.",
                "Exits with 0 if equal, 1 if different and 2 on an error. A gray release is a difference."
            },
            footer = "registry config diff -n prod --prune entries")
    public static final class Diff extends FolderCommand {

        @Option(
                names = "--exit-zero",
                description = "Exits with 0 also if different, so that only errors fail a pipeline.")
        private boolean exitZero;

        @Mixin
        ShowSecrets secrets = new ShowSecrets();

        @Override
        public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
            EntryStore store = storeToChange(terminal, "");
            Plan plan = plan(terminal, store, true);
            new Commit(store, plan.namespace, plan.errors).check(plan.validSteps(), true);
            for (Step step : plan.validSteps()) {
                String difference = difference(step, secrets.masks(terminal));
                if (format.isJson()) {
                    add("entries", step.key()).put("result", step.result()).put("diff", difference);
                } else {
                    // The log of a pipeline obeys control sequences too.
                    terminal.out().print(Printable.text(difference));
                }
            }
            describeDrift(plan, format.isJson() ? terminal::note : terminal::print);
            boolean equal = plan.steps.isEmpty() && plan.releases.isEmpty() && plan.strays.isEmpty();
            result.put("equal", equal && plan.errors.isEmpty());
            printJson(terminal, plan);
            plan.requireNoErrors(terminal, "");
            return exitZero || equal ? 0 : 1;
        }

        private static String difference(Step step, Masks masks) {
            Entry before = step.before();
            Draft after = step.after();
            // Masks go by names, and what has no file may have been kept out of the repository on purpose.
            if (after == null) {
                return line(step, "has no file, and would be deleted");
            }
            StringBuilder text = new StringBuilder();
            if (before != null) {
                for (String detail : after.otherDetails(before)) {
                    Masks ofDetail = detail.equals("desc") ? masks : Masks.NONE;
                    text.append(line(
                            step,
                            detail + " '" + ofDetail.value("", "", before.field(detail)) + "' becomes '"
                                    + ofDetail.value("", "", after.details().getOrDefault(detail, "")) + "'"));
                }
                if (after.hasTextOf(before)) {
                    return text.toString();
                }
            }
            if (Draft.isSecret(step.key()) || before != null && before.isEncrypted()) {
                return text
                        + line(
                                step,
                                (before == null ? "is new" : "differs")
                                        + "; the text of an encrypted entry is not shown");
            }
            String from = before == null ? "" : before.text();
            if (SavedText.stripBom(from)
                    .lines()
                    .toList()
                    .equals(SavedText.stripBom(after.text()).lines().toList())) {
                text.append(line(step, "differs only in line endings or a byte-order mark"));
            }
            return text + UnifiedDiff.between(step.key(), from, after.text(), masks);
        }

        private static String line(Step step, String what) {
            return Printable.line(step.name() + ": " + what) + "\n";
        }
    }

    @Command(
            description = {
                "Makes the entries of a namespace equal to a folder, in one change.",
                "Checks every file first. Exits with 2 unless all is written."
            },
            footer = "registry config apply -n prod --prune --yes --wait -m \"longer timeout\" entries")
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
            Plan plan = plan(terminal, store, false);
            describeDrift(plan, terminal::note);
            result.putArray("changeSets");
            try {
                Commit commit = new Commit(store, plan.namespace, plan.errors);
                List<List<Step>> sets = commit.sets(plan.steps);
                List<Step> toConfirm = plan.steps.stream()
                        .filter(step -> step.after() == null && !confirmed)
                        .toList();
                // The server checks a lone set as it writes it.
                if (sets.size() > 1 || !toConfirm.isEmpty() || !plan.errors.isEmpty()) {
                    commit.check(plan.validSteps(), false);
                }
                plan.requireNoErrors(terminal, NOTHING);
                if (sets.size() > 1) {
                    terminal.note("the " + plan.steps.size() + " changes are made in " + sets.size()
                            + " parts, and not as one: a change set has a limited size");
                }
                confirm(terminal, toConfirm);
                if (wait.isOn()) {
                    wait.expect(watched(store, plan));
                }
                write(terminal, plan, commit, sets);
                return wait.await(terminal, true, result);
            } catch (IOException e) {
                result.put("error", CommandFailure.describe(e));
                throw e;
            } finally {
                printJson(terminal, plan);
            }
        }

        /** Includes what is as the folder wants it but is not taken, or else a failed job would pass when run again. */
        private static List<ListenerWatch> watched(EntryStore store, Plan plan)
                throws IOException, InterruptedException {
            List<ListenerWatch> texts = new ArrayList<>();
            for (Step step : plan.steps) {
                Draft after = step.after();
                texts.add(new ListenerWatch(
                        store,
                        step.key(),
                        null,
                        now -> after == null ? now == null : now != null && after.hasTextOf(now)));
            }
            Map<ConfigKey, Draft> equal = plan.equal.stream().collect(Collectors.toMap(Draft::key, draft -> draft));
            Listeners.of(
                            store,
                            plan.namespace,
                            plan.equal.stream().map(Draft::key).toList(),
                            true)
                    .forEach((key, listeners) -> {
                        Draft draft = equal.get(key);
                        if (draft != null && (listeners.hasFailure() || listeners.unreached() > 0)) {
                            texts.add(new ListenerWatch(store, key, null, now -> now != null && draft.hasTextOf(now)));
                        } else if (draft == null && listeners.baseMd5().isEmpty() && plan.prunes(key)) {
                            texts.add(new ListenerWatch(store, key, null, Objects::isNull));
                        }
                    });
            return texts;
        }

        private void confirm(Terminal terminal, List<Step> removals) throws IOException {
            if (removals.isEmpty()) {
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

        /** Prints the changes of each set once it is acknowledged, and begins none after an error. */
        private void write(Terminal terminal, Plan plan, Commit commit, List<List<Step>> sets)
                throws IOException, InterruptedException {
            List<String> done = new ArrayList<>();
            List<String> ids = new ArrayList<>();
            try (Progress progress = new Progress(terminal, "writing")) {
                for (List<Step> set : sets) {
                    progress.show(done.size() + " of " + plan.steps.size());
                    Commit.Outcome outcome = commit.send(set);
                    plan.requireNoErrors(terminal, done.isEmpty() ? NOTHING : "");
                    for (Step step : set) {
                        String what = outcome.written() ? step.result() : "unchanged";
                        done.add(what);
                        add("entries", step.key()).put("result", what);
                        print(progress, what + " " + step.name());
                    }
                    if (!outcome.id().isEmpty()) {
                        result.withArrayProperty("changeSets").add(outcome.id());
                        ids.add(0, outcome.id());
                    }
                }
                print(
                        progress,
                        Stream.of("created", "updated", "deleted")
                                        .map(what -> Collections.frequency(done, what) + " " + what + ", ")
                                        .collect(Collectors.joining())
                                + (plan.equal.size() + Collections.frequency(done, "unchanged")) + " unchanged");
            } catch (CommandFailure e) {
                throw done.isEmpty()
                        ? e
                        : new CommandFailure(
                                e.getMessage() + "; stopped after " + done.size() + " of " + plan.steps.size()
                                        + " changes. config diff shows the rest, and config apply makes them");
            } finally {
                if (!ids.isEmpty()) {
                    String[] words = Stream.concat(Stream.of("config", "undo"), ids.stream())
                            .toArray(String[]::new);
                    String undo = server.command(terminal, namespace, words);
                    terminal.note("to undo the change: " + undo);
                    result.put("undo", undo);
                    wait.goBackWith(undo);
                }
            }
        }

        private void print(Progress progress, String line) {
            if (!format.isJson()) {
                progress.print(line);
            }
        }
    }
}

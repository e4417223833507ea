package io.registry.server.cli.config;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        description = "Opens an entry in $VISUAL or $EDITOR, and saves it unless somebody else has changed it.",
        footer = "registry config edit -n prod ORDERS/orders.yaml -m \"longer timeout\"")
public final class EditCommand extends EntryCommand {

    /** Of the data id, whose extension tells an editor the format. */
    private static final int SUFFIX_MAX = 100;

    private static final String DEFAULT_EDITOR = Terminal.WINDOWS ? "notepad" : "vi";

    @Mixin
    Message message = new Message();

    @Mixin
    SyntaxCheck syntax = new SyntaxCheck();

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        ConfigKey key = key(terminal);
        String editor = terminal.setting(
                terminal.variable("VISUAL"),
                "EDITOR",
                terminal.attached().contains(Terminal.Channel.IN) ? DEFAULT_EDITOR : "");
        if (editor.isEmpty()) {
            throw new CommandFailure("no terminal (expected: one, or a program in EDITOR; scripts use config put)");
        }
        EntryStore store = storeToChange(terminal, message.text);
        Entry before = readForWrite(terminal, store, key);
        String suffix = key.dataId()
                .substring(Math.max(0, key.dataId().length() - SUFFIX_MAX))
                .replace(':', '_');
        // Only its owner can read it.
        Path file = Files.createTempFile("registry-", "-" + suffix);
        Files.writeString(file, before == null ? "" : before.text());
        boolean written;
        try {
            Draft draft = edit(terminal, editor, file, key, before);
            written = draft != null && Commit.put(store, draft, before);
        } catch (IOException e) {
            throw new CommandFailure(CommandFailure.describe(e) + "; your text is in " + file);
        }
        Files.delete(file);
        return reportEdit(terminal, store, key, written, before == null ? "created" : "updated");
    }

    /** Returns null if the text was left as it is. */
    private @Nullable Draft edit(Terminal terminal, String editor, Path file, ConfigKey key, @Nullable Entry before)
            throws IOException, InterruptedException {
        while (true) {
            open(editor, file);
            try {
                Draft draft = new Draft(key, Draft.read(file, Draft.BYTES_MAX), Map.of());
                if (draft.text().equals(before == null ? "" : before.text())) {
                    return null;
                }
                boolean warned = draft.check(before, !syntax.off, terminal);
                if (!warned || !editAgain(terminal, "The text has warnings, but can be saved")) {
                    return draft;
                }
            } catch (CommandFailure e) {
                if (!editAgain(terminal, e.getMessage())) {
                    throw e;
                }
            }
        }
    }

    private static boolean editAgain(Terminal terminal, @Nullable String reason) throws IOException {
        return terminal.attached().contains(Terminal.Channel.IN) && terminal.confirm(reason + ". Edit again?");
    }

    /** The variable may hold options too, so a shell reads it, as in git. */
    private static void open(String editor, Path file) throws IOException, InterruptedException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", editor + " \"$1\"", "sh", file.toString());
        if (Terminal.WINDOWS) {
            // In a variable, because Java would add quotes to an argument that cmd does not expect.
            shell.command("cmd", "/d", "/c", "%EDIT_COMMAND%");
            shell.environment().put("EDIT_COMMAND", editor + " \"" + file + "\"");
        }
        int code = shell.inheritIO().start().waitFor();
        if (code != 0) {
            throw new CommandFailure("the editor ended with " + code + ", so nothing was saved");
        }
    }
}

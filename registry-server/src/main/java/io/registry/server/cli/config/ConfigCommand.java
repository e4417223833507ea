package io.registry.server.cli.config;

import io.registry.server.cli.shell.NamespaceOption;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.remote.ConfigClient;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that the {@code config} commands share. */
abstract class ConfigCommand implements Subcommand {

    @Mixin
    NamespaceOption namespace = new NamespaceOption();

    @Mixin
    ServerOptions server = new ServerOptions();

    static final class Message {
        @Option(
                names = {"-m", "--message"},
                paramLabel = "TEXT",
                description = "The reason, which the history shows.")
        String text = "";
    }

    static final class OnlyGroup {
        @Option(
                names = {"-g", "--group"},
                paramLabel = "GROUP",
                description = "Only this group.")
        String name = "";
    }

    static final class FolderGroup {
        @Option(
                names = {"-g", "--group"},
                paramLabel = "GROUP",
                description = "The folder is this one group, with a file dataId for each entry.")
        private @Nullable String name;

        /** Returns null for a folder of groups. */
        @Nullable
        String get() {
            return name == null ? null : ConfigNames.key("", name, "any").group();
        }
    }

    static final class Generated {
        @Option(
                names = "--skip-generated",
                description = "Also leaves alone the files that are named like the entries which Dubbo writes.")
        private boolean skipped;

        /** Returns whether to leave the file {@code GROUP/dataId} alone. */
        boolean skips(String name) {
            return skipped && Folder.isGenerated(name);
        }
    }

    static final class SyntaxCheck {
        @Option(names = "--no-syntax-check", description = "Also takes malformed YAML, JSON, XML and properties.")
        boolean off;
    }

    final EntryStore store(Terminal terminal) throws UsageError, IOException {
        return new EntryStore(new ConfigClient(server.connect(terminal)), terminal, "");
    }

    final EntryStore storeToChange(Terminal terminal, String message) throws UsageError, IOException {
        return new EntryStore(new ConfigClient(server.connectToChange(terminal, namespace)), terminal, message);
    }
}

package io.registry.server.cli;

import io.registry.distro.model.NodeId;
import io.registry.server.cli.shell.Subcommand;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.raft.ForcedCluster;
import io.registry.server.storage.NodeIdentity;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Recovers from a lost majority, on a stopped survivor. */
@Command(
        description = "Makes a stopped member the only one, after a majority was lost for good.",
        footer = "registry force-new-cluster ./data")
final class ForceNewClusterCommand implements Subcommand {

    @Option(names = "--yes", description = "Does it. Without this, it shows what it would do.")
    private boolean confirmed;

    @Parameters(paramLabel = "DATA-DIRECTORY", description = "That of the survivor.")
    private Path directory = Path.of("");

    @Override
    public boolean printsReport() {
        return true;
    }

    @Override
    public int failureCode() {
        return 1;
    }

    @Override
    public int run(Terminal terminal) throws IOException {
        recover(terminal.out(), terminal.wallMillis());
        return 0;
    }

    private void recover(PrintStream out, long wallMillis) throws IOException {
        Path log = directory.resolve("raft");
        if (!Files.isDirectory(log)) {
            throw new IOException(directory + ": has no Raft log (expected: the data directory of a surviving member)");
        }
        // A copy of a directory is fit for this, because it gets an id of its own.
        try (NodeIdentity identity = NodeIdentity.inspect(directory)) {
            ForcedCluster survivor = ForcedCluster.read(log, identity.id());
            describe(survivor, out);
            if (!confirmed) {
                out.println(
                        "Nothing was changed. Repeat with --yes on the survivor with the highest term, then index.");
                return;
            }
            NodeId id = NodeIdentity.newId();
            survivor.force(id, wallMillis);
            identity.replaceId(id);
            out.println(survivor.address() + " is now the only member, with the id " + id
                    + ". Start it; then start the others with new data directories, and add each.");
        }
    }

    private static void describe(ForcedCluster survivor, PrintStream out) {
        PersistentState state = survivor.state();
        out.println("survivor " + survivor.address() + ": term " + survivor.term() + ", index " + survivor.index());
        out.println("kept: " + state.services().size() + " services, "
                + state.configuration().size() + " configuration entries, "
                + state.namespaces().size() + " namespaces, "
                + state.accounts().users().size() + " users");
        state.configuration().entrySet().stream()
                .max(Comparator.comparingLong(each -> each.getValue().changedMillis()))
                .ifPresent(latest -> out.println("latest configuration change: " + latest.getKey() + " at "
                        + Instant.ofEpochMilli(latest.getValue().changedMillis())));
        out.println("also kept: " + survivor.unconfirmed() + " changes whose callers may have received an error");
        out.println("removed members: "
                + survivor.others().stream().map(ClusterMember::http).toList());
        out.println("MAY BE LOST: every change that those members acknowledged and this one had not received.");
    }
}

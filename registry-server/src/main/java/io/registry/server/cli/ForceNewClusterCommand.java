package io.registry.server.cli;

import io.registry.distro.model.NodeId;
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
import java.util.List;

/** Recovers from a lost majority, on a stopped survivor. Exits with 0 on success, 1 on failure and 2 on a usage error. */
public final class ForceNewClusterCommand {

    static final String USAGE = """
            usage: java -jar registry-server.jar force-new-cluster [--yes] DATA-DIRECTORY
            Makes a stopped member the only one, after a majority was lost for good. Without --yes it shows what it would do.""";

    private static final String NAME = "force-new-cluster";

    private final PrintStream out;

    private ForceNewClusterCommand(PrintStream out) {
        this.out = out;
    }

    public static boolean isMeant(String[] args) {
        return args.length > 0 && args[0].equals(NAME);
    }

    /** Runs the command, prints to standard output, and returns the exit status. */
    public static int run(String[] args) {
        return run(args, System.out);
    }

    static int run(String[] args, PrintStream out) {
        try {
            Arguments arguments = new Arguments(args, List.of(), List.of("--yes"));
            new ForceNewClusterCommand(out).recover(arguments.path("DATA-DIRECTORY"), arguments.has("--yes"));
            return 0;
        } catch (UsageError e) {
            out.println(NAME + ": " + e.getMessage() + "\n" + USAGE);
            return 2;
        } catch (IOException e) {
            out.println(NAME + " failed: " + CommandFailure.describe(e));
            return 1;
        }
    }

    private void recover(Path directory, boolean confirmed) throws IOException {
        Path log = directory.resolve("raft");
        if (!Files.isDirectory(log)) {
            throw new IOException(directory + ": has no Raft log (expected: the data directory of a surviving member)");
        }
        // A copy of a directory is fit for this, because it gets an id of its own.
        try (NodeIdentity identity = NodeIdentity.inspect(directory)) {
            ForcedCluster survivor = ForcedCluster.read(log, identity.id());
            describe(survivor);
            if (!confirmed) {
                out.println(
                        "Nothing was changed. Repeat with --yes on the survivor with the highest term, then index.");
                return;
            }
            NodeId id = NodeIdentity.newId();
            survivor.force(id);
            identity.replaceId(id);
            out.println(survivor.address() + " is now the only member, with the id " + id
                    + ". Start it; then start the others with empty data directories, and add each.");
        }
    }

    private void describe(ForcedCluster survivor) {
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

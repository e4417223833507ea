package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.remote.Call;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs of {@code config apply} on three members: the history holds exactly the changes that they report. */
@Tag("configuration")
@Tag("long")
class ApplyFaultIT {

    private static final int FILES = 200;

    @TempDir
    private Path directory;

    @Test
    void aKilledLeaderAndARivalRunLoseNoWrite() throws Exception {
        try (TestCluster cluster = TestCluster.fork(3)) {
            Shell shell = Shell.at(cluster.addresses());
            shell.ok("config put G/other --text=x");
            shell.ok("config apply -m first", folder("first"));
            String row = shell.ok("members")
                    .lines()
                    .filter(line -> line.contains("leader"))
                    .findFirst()
                    .orElseThrow();
            TestServer leader = cluster.nodes().stream()
                    .filter(node -> row.startsWith(node.address() + " "))
                    .findFirst()
                    .orElseThrow();
            List<TestServer> others = cluster.nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .toList();

            Side toLeader = Side.of(leader);
            try (Stub dying = new Stub(exchange -> Stub.forward(exchange, toLeader, answer -> {
                if (exchange.getRequestURI().getPath().endsWith("/changes")) {
                    leader.kill();
                    throw new IllegalStateException("the answer dies with the leader");
                }
                return answer;
            }))) {
                assertThat(shell.ok(
                                "config apply -m second --server",
                                dying.address() + "," + cluster.addresses(),
                                folder("second")))
                        .contains(FILES + " updated");
            }

            Path red = folder("red");
            Path blue = folder("blue");
            var rival = shell.begin(
                    new ByteArrayOutputStream(),
                    "config apply -m red --server",
                    others.get(0).address(),
                    red);
            Map<String, Shell.Ended> runs = Map.of(
                    "blue",
                    shell.run("config apply -m blue --server", others.get(1).address(), blue),
                    "red",
                    rival.get());

            Shell reader = shell.with(ServerOptions.SERVER, others.get(0).address());
            reader.ok("config apply -m last", folder("last"));
            Side side = Side.of(others.get(0));
            for (int i = 0; i < FILES; i++) {
                String line = "updated G/e" + i + "\n";
                List<String> reported = new ArrayList<>(List.of("first", "second", "last"));
                runs.forEach((name, run) -> reported.addAll(run.out().contains(line) ? List.of(name) : List.of()));
                Call history = Call.get("v3/admin/cs/history/list")
                        .with(side.entry("GET", shell.namespace(), "e" + i).params());
                assertThat(side.call(history).findValuesAsString("message"))
                        .as(line)
                        .containsExactlyInAnyOrderElementsOf(reported);
            }
        }
    }

    private Path folder(String text) throws IOException {
        Path group = Files.createDirectories(directory.resolve(text).resolve("G"));
        for (int i = 0; i < FILES; i++) {
            Files.writeString(group.resolve("e" + i), text);
        }
        return directory.resolve(text);
    }
}

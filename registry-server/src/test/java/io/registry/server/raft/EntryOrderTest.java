package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.BoundedLog;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller that does not wait for its responses, with a real log. */
@Tag("slow")
@Tag("raft")
class EntryOrderTest {

    private static final ConfigKey KEY = new ConfigKey("public", "G", "shop.yaml");
    private static final WriteContext CALLER =
            new WriteContext("", "127.0.0.66", 1, 1, 30, 1 << 20, HistoryRules.LEVEL_5);

    @Test
    void theLastWriteStaysAlsoIfOneRepeatsThePresentContent(@TempDir Path directory) throws IOException {
        try (LogFixture fixture = LogFixture.launch(LogFixture.config(directory))) {
            fixture.started.join();
            PersistentLog log = new BoundedLog(fixture.log, fixture.store, 1 << 24, () -> false);

            for (int round = 0; round < 20; round++) {
                for (String burst : List.of("a", "b a", "a b", "b c", "d c d", "d e d")) {
                    List<CompletableFuture<CommandResult>> writes = Stream.of(burst.split(" "))
                            .map(content -> publish(log, content))
                            .toList();

                    assertThat(writes).map(CompletableFuture::join).containsOnly(CommandResult.DONE);
                    assertThat(fixture.store.state().configuration().values())
                            .as(burst)
                            .extracting(ConfigEntry::text)
                            .containsExactly(burst.substring(burst.length() - 1));
                }
            }
        }
    }

    private static CompletableFuture<CommandResult> publish(PersistentLog log, String content) {
        ConfigEdit edit = new ConfigEdit(content, content, null, "", null, "", null, null);
        return log.propose(new ConfigCommand.PublishConfig(KEY, edit, Precondition.ANY, CALLER))
                .toCompletableFuture();
    }
}

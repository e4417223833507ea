package io.registry.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceCheckTest {

    @Test
    void versionsCanBeDroppedWhileWritesAreRefused(@TempDir Path directory) {
        DiskSpaceCheck admission =
                new DiskSpaceCheck(new DiskBudget(directory, Long.MAX_VALUE / 2, () -> 0), new PersistentStore());

        assertThatThrownBy(() -> admission.check(CommandCodec.encode(new AdminCommand.SetSwitch("a", "b"))))
                .hasMessageContaining("bytes left");
        assertThatCode(() ->
                        admission.check(CommandCodec.encode(new ConfigCommand.TrimHistory(0, 0, HistoryRules.LEVEL_3))))
                .doesNotThrowAnyException();
    }
}

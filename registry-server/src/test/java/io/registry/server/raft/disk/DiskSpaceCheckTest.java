package io.registry.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.ConfigStep;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

    @Test
    void aChangeSetOfDeletionsPassesLikeOne(@TempDir Path directory) {
        PersistentStore store = new PersistentStore();
        DiskSpaceCheck admission = new DiskSpaceCheck(new DiskBudget(directory, Long.MAX_VALUE / 2, () -> 0), store);
        ConfigEdit edit = new ConfigEdit("a", "md5", null, "", null, "", null, null);
        WriteContext context = new WriteContext("", "", 1, 1, 10, 1 << 20);
        List<ConfigStep> steps = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            ConfigKey key = new ConfigKey("", "G", "entry-" + i);
            store.apply(new ConfigCommand.PublishConfig(key, edit, Precondition.ANY, context));
            steps.add(new ConfigStep(key, context.writeId(), null, i, 0));
        }
        Runnable check = () -> admission.check(CommandCodec.encode(new ConfigCommand.ChangeConfigs(steps, context)));

        assertThatCode(check::run).doesNotThrowAnyException();
        steps.add(new ConfigStep(new ConfigKey("", "G", "new"), null, edit, 500, 0));
        assertThatThrownBy(check::run).hasMessageContaining("bytes left");
    }
}
